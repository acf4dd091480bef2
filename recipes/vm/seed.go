package vm

import (
	"errors"
	"net/netip"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/cloudinit"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
)

// seeder makes the seeds of a lab's machines.
type seeder struct {
	Parameters
	machines   []inventory.Host
	particular map[string]Machine
	access     access
	from       *inventory.Inventory // resolves the paths of the user's files
	vlans      bool                 // the machines create their own VLAN interfaces
}

// seed returns a machine's cloud-init seed, generated or from the user's files.
// It always includes the host key.
func (s seeder) seed(host inventory.Host, is Machine, links []lab.Link, given cloudinit.Files, names []cloudinit.Name) (cloudinit.Seed, error) {
	key := s.access.hostKeys[host.Name]
	instance := cloudinit.Instance{
		Name: host.Name, Domain: s.Domain, Given: given, Key: s.access.key,
		UserData: s.config(host, is, names), Settings: s.logins(),
		Network: cloudinit.Network{Interfaces: s.interfaces(links, is)},
		VendorData: cloudinit.Config{
			HostKeys: []cloudinit.HostKey{{Type: "ed25519", Private: key.Private, Public: key.Public}},
		},
	}
	if is.UserData != "" {
		instance.VendorFiles = s.trust(host)
	}
	return instance.Seed()
}

// config returns the default user-data.
func (s seeder) config(host inventory.Host, is Machine, names []cloudinit.Name) cloudinit.Config {
	c := cloudinit.Config{
		Hostname: host.Name, FQDN: host.Name + "." + s.Domain, EtcHosts: cloudinit.HostsUnmanaged,
		Timezone: s.Timezone, Locale: "C.UTF-8", // needs nothing generated
		Users:        []cloudinit.User{s.administrator(host)},
		SSHPasswords: cloudinit.Off,
		WriteFiles:   append([]cloudinit.File{cloudinit.HostsFile(names...)}, s.trust(host)...),
		Packages:     is.Packages,
	}
	if len(is.Nameservers) > 0 {
		c.WriteFiles = append(c.WriteFiles, s.resolver(is.Nameservers))
	}
	if is.Reboot {
		c.PowerState = cloudinit.PowerState{Mode: "reboot"}
	}
	return c
}

// resolver returns resolv.conf(5). The image has no resolvconf(8), and would ignore
// name servers in the network-config.
func (s seeder) resolver(servers []netip.Addr) cloudinit.File {
	content := "search " + s.Domain + "\n"
	for _, server := range servers {
		content += "nameserver " + server.String() + "\n"
	}
	return cloudinit.File{Path: "/etc/resolv.conf", Content: content}
}

// trust returns the files that make sshd trust the SSH CA.
func (s seeder) trust(host inventory.Host) []cloudinit.File {
	if ca := s.access.authorities[host.Connection.Authority]; ca != "" {
		return cloudinit.TrustedUserCA(ca)
	}
	return nil
}

// interfaces returns a machine's interfaces. If the machine creates its own
// VLANs, each parent interface precedes them.
func (s seeder) interfaces(links []lab.Link, is Machine) []cloudinit.Interface {
	var all []cloudinit.Interface
	carriers := map[string]bool{}
	for at, k := range links {
		i := cloudinit.Interface{Name: k.Network.NIC, DHCP: !k.Address.IsValid() && !k.Unaddressed}
		if k.Address.IsValid() {
			i.Addresses = []netip.Prefix{k.Address}
		}
		for _, alias := range is.Aliases {
			if linkTo(links, alias.Addr()) == at {
				i.Addresses = append(i.Addresses, alias)
			}
		}
		if linkTo(links, is.Gateway) == at {
			i.Gateway = is.Gateway
		}
		if carrier, number, isVLAN := vlan(i.Name); s.vlans && isVLAN {
			i.Link, i.VLAN = carrier, number
			if !carriers[carrier] {
				all = append(all, cloudinit.Interface{Name: carrier})
			}
			carriers[carrier] = true
		}
		all = append(all, i)
	}
	return all
}

// vlan splits an interface name into parent and VLAN ID. An invalid ID becomes
// 0, which [cloudinit.Network] rejects.
func vlan(nic string) (carrier string, number int, isVLAN bool) {
	carrier, after, isVLAN := strings.Cut(nic, ".")
	number, _ = strconv.Atoi(after)
	return carrier, number, isVLAN
}

// names returns the /etc/hosts entries: MACHINE for its hrun_address, and
// MACHINE-NETWORK for its other addresses.
func (s seeder) names() []cloudinit.Name {
	var names []cloudinit.Name
	for _, n := range s.networks() {
		for _, m := range s.machines {
			address, called := n.Addresses[m.Name], []string{m.Name + "-" + n.Name}
			if n.Name == s.particular[m.Name].network() {
				address, called = m.Address, s.hostNames(m)
			}
			if !address.IsValid() {
				continue
			}
			names = append(names, cloudinit.Name{Address: address.Addr(), Names: called})
		}
	}
	return names
}

func (s seeder) hostNames(m inventory.Host) []string {
	return []string{m.Name + "." + s.Domain, m.Name}
}

// given reads the user's files, which replace the generated ones.
func (s seeder) given(is Machine) (cloudinit.Files, error) {
	var faults []error
	read := func(file string) cloudinit.Text {
		if file == "" {
			return cloudinit.Text{}
		}
		if !filepath.IsAbs(file) {
			file = filepath.Join(s.from.Dir(), file)
		}
		body, err := s.from.ReadFile(file)
		faults = append(faults, err)
		return cloudinit.Text{Name: file, Text: string(input.Value(body))}
	}
	files := cloudinit.Files{UserData: read(is.UserData), MetaData: read(is.MetaData), NetworkConfig: read(is.NetworkConfig)}
	return files, errors.Join(faults...)
}
