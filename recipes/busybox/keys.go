package busybox

import (
	"net/netip"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/dnsmasq"
	"github.com/hrun-dev/hrun/recipes/sshca"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/openssh"
)

// login makes the bastion trust its SSH CAs, and gives its user a key with a
// certificate from the current one.
func (p Parameters) login(play *recipes.Play, h *recipes.Host, made vm.Recipe) error {
	name, user := h.Connection.Authority, h.Connection.User
	if name == "" {
		return nil
	}
	authority, err := sshca.Kept(play.Secrets, name)
	if err != nil {
		return err
	}
	trusted, err := sshca.Trusted(play.Secrets, h.Connection)
	if err != nil {
		return err
	}
	keys, err := play.Secrets.Secret(sshca.MachineKeys, 32)
	if err != nil {
		return err
	}
	is, err := made.Particular(h.Host)
	if err != nil {
		return err
	}
	pair, err := sshca.DeriveKey(keys, "login key "+p.Lab+"/"+sshca.Renewed(h.Name, is.Keys))
	if err != nil {
		return err
	}
	if err := (sshca.Trust{CA: trusted}).On(h); err != nil {
		return err
	}
	hosts, err := behind(play, h)
	if err != nil {
		return err
	}
	users, err := principals(append(hosts, h.Host))
	if err != nil {
		return err
	}
	if !p.NoKey {
		play.Warn("%s", warning.BastionKey.Labelf("%s has a key that lets an intruder log in as %s to every machine that trusts the SSH CA %s. To remove it, set busybox.no_key", h.Name, strings.Join(users, ", "), name))
	}
	return sshca.Login{
		Directory: path.Join(p.home(user), ".ssh"), Owner: user + ":" + user,
		Key: pair, Authority: authority, Identity: user + "@" + h.Name,
		Users: users, Valid: p.Valid, Sources: p.sources(h.Host, hosts, made), Absent: p.NoKey,
	}.On(h)
}

// sources returns the networks that the key of a bastion can be used from. A host
// behind it sees one of its addresses if they share a network. Otherwise there may be
// a router in between that translates it.
func (p Parameters) sources(bastion inventory.Host, hosts []inventory.Host, made vm.Recipe) []netip.Prefix {
	if len(p.Sources) > 0 {
		return p.Sources
	}
	own := []netip.Prefix{bastion.Address}
	for _, network := range made.Networks {
		if address := network.Addresses[bastion.Name]; address.IsValid() {
			own = append(own, address)
		}
	}
	for _, h := range hosts {
		if !slices.ContainsFunc(own, func(at netip.Prefix) bool { return at.Masked().Contains(h.Address.Addr()) }) {
			return nil
		}
	}
	for i, address := range own {
		own[i] = netip.PrefixFrom(address.Addr(), address.Addr().BitLen())
	}
	return own
}

func (p Parameters) home(user string) string {
	switch {
	case p.Home != "":
		return p.Home
	case user == "root":
		return "/root"
	}
	return "/home/" + user
}

// behind returns the hosts that are reached through the bastion and use its SSH
// CA.
func behind(play *recipes.Play, h *recipes.Host) ([]inventory.Host, error) {
	var all []inventory.Host
	for _, other := range play.Inventory.Hosts() {
		c := other.Connection
		if slices.Contains(c.Via, h.Name) && c.Authority == h.Connection.Authority {
			if err := other.Supported(); err != nil { // the user may be a template
				return nil, err
			}
			all = append(all, other)
		}
	}
	return all, nil
}

// principals returns the distinct principals needed to log in to the hosts.
func principals(hosts []inventory.Host) ([]string, error) {
	var all []string
	for _, h := range hosts {
		access, err := sshca.AccessOf(h)
		if err != nil {
			return nil, err
		}
		if user := h.Connection.User; user != "" {
			all = append(all, access.Principal(user))
		}
	}
	slices.Sort(all)
	return slices.Compact(all), nil
}

// knownHosts returns the tasks that record the host keys of the machines that
// the vm recipe creates. The keys of pre-existing machines are unknown.
func (p Parameters) knownHosts(play *recipes.Play, made vm.Recipe, records []dnsmasq.Record) ([]tasks.Task, error) {
	var all []tasks.Task
	for _, h := range play.Inventory.Hosts() {
		if made.Provider == "existing" || !slices.Contains(h.Groups, "machines") {
			continue
		}
		is, err := made.Particular(h)
		if err != nil {
			return nil, err
		}
		key, err := sshca.HostKey(play.Secrets, p.Lab, sshca.Renewed(h.Name, is.Keys))
		if err != nil {
			return nil, err
		}
		names := []string{h.Name}
		for _, r := range records {
			if r.Names[0] == h.Name {
				names = append(p.full(r.Names), r.Address.String())
			}
		}
		all = append(all, openssh.KnownHost{Names: names, Keys: []string{key.Public}})
	}
	return all, nil
}
