// Package busybox sets up a lab's bastion: the machine that users log in to,
// and from which they reach the others by name. It serves DNS, and can also serve
// DHCP, route between networks, and run mock API servers.
package busybox

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/tasks/hosts"
	"github.com/hrun-dev/hrun/tasks/packages"
)

// Parameters configures the bastion. A zero field selects the default.
type Parameters struct {
	Domain string // DNS domain of the machines; default: vm.domain
	NIC    string // the bastion's interface for its hrun_address; default: vm.nic

	// Names maps additional DNS names, such as kube-mast01, to addresses. Every
	// host with an hrun_address gets a record automatically. Default: none.
	Names map[string]netip.Addr

	// Upstream lists the name servers to forward all other queries to. Without any, the
	// bastion refuses such queries. Default: none.
	Upstream []netip.Addr

	DHCP DHCP // DHCP server settings; default: disabled

	Forward  bool     // enable IPv4 forwarding on the router; default false
	Packages []string // packages to install on the bastion; an empty list means none; default curl
	Home     string   // home directory of the login user, for the key; default: /home/USER, or /root for root

	// NoKey leaves the bastion without a key for the hosts behind it, and removes a key
	// from an earlier run. Otherwise the bastion gets a key if it has an hrun_ssh_ca, and
	// an intruder there can use it too.
	NoKey bool

	// Valid is the validity period of the bastion's certificate, at least 1h; default: 7
	// days. A run renews it once less than a third is left.
	Valid time.Duration

	// Sources lists the networks that the bastion's key can be used from, as seen
	// by the hosts behind it. Default: the bastion's addresses if it shares a
	// network with each of those hosts, and otherwise any.
	Sources []netip.Prefix

	// Lab names the lab whose host keys the bastion trusts; default: vm.lab.
	Lab string

	// Routes lists routes into the lab to add on the control node, which must run
	// Linux. busybox/down removes them. They are not needed if the bastion is reached
	// through a forwarded port. Default: none.
	Routes []Route

	// APIServers maps DNS names to unused IPv4 addresses in the bastion's networks.
	// At each, the bastion runs a mock Kubernetes API server that answers /healthz,
	// /livez and /readyz over HTTPS on port 6443. An empty mapping removes them
	// all. Default: none.
	APIServers map[string]netip.Addr `yaml:"api_servers"`

	AptSources []AptSource // additional package repositories of the bastion; default: none

	// Gate names the router: the inventory host that dhcp, networks, forward, nat and filter
	// apply to. It also serves DNS. Default: the bastion.
	Gate string

	Networks []Network // networks to serve besides that of the router's hrun_address; default: none
	Filter   Filter    // the router's packet filter; default: everything passes

	// NAT lists the router's interfaces on which outgoing traffic is masqueraded. It
	// requires forward. An empty list removes earlier rules. Default: none.
	NAT []string
}

// DHCP configures the DHCP server for one network. The zero value disables it.
type DHCP struct {
	From, To netip.Addr    // first and last address of the dynamic range; default: static leases only
	Lease    time.Duration // lease time, at least 2m; default 12h
	Router   netip.Addr    // default gateway to announce to clients; default: none

	Leases []Lease // static leases; default: none

	Authoritative bool // act as the only DHCP server in all of the router's networks; default false

	Nameservers []netip.Addr // DNS servers to announce to clients; default: the router
}

// Lease is a static DHCP lease.
type Lease struct {
	MAC     string     // the client's MAC address, e.g. 08:00:27:00:41:15; required
	Name    string     // host name, a single DNS label; default: the name that the client sends
	Address netip.Addr // address to assign; default: the address that the name has in the inventory or in busybox.names
}

// Recipe sets up the hosts in the group "bastions". Each needs an hrun_address.
//
// If the inventory names an SSH CA, the bastion trusts it, and its user gets a
// key and a certificate to log in to the other hosts. Runs renew the
// certificate before it expires, and every run warns about the key. The host
// keys of the lab's machines are recorded before the first login.
type Recipe struct{ Parameters }

// WithDefaults returns the recipe with defaults for all unset parameters.
func (r Recipe) WithDefaults() Recipe {
	r.Parameters = r.withDefaults()
	return r
}

func (p Parameters) withDefaults() Parameters {
	p.Valid = cmp.Or(p.Valid, 7*24*time.Hour)
	if p.Packages == nil {
		p.Packages = []string{"curl"}
	}
	return p
}

// madeBy returns the vm recipe as the inventory configures it.
func madeBy(inv *inventory.Inventory) (vm.Recipe, error) {
	made := vm.Recipe{}
	err := inv.Parameters("vm", &made)
	return made.WithDefaults(), err
}

// within fills in unset parameters from the vm recipe.
func (p Parameters) within(made vm.Recipe) Parameters {
	p.Domain = cmp.Or(p.Domain, made.Domain)
	p.Lab = cmp.Or(p.Lab, made.Lab)
	return p
}

// Build adds a stage on the control node if there are Routes, one on the gate if
// it is a separate host, and one on the bastions.
func (r Recipe) Build(p *recipes.Play) error {
	made, err := madeBy(p.Inventory)
	if err != nil {
		return err
	}
	bastions, err := p.Inventory.Group("bastions")
	if err != nil {
		return err
	}
	parameters := r.withDefaults().within(made)
	if err := parameters.check(p.Inventory, bastions); err != nil {
		return err
	}
	records := parameters.records(p.Inventory)
	known, err := parameters.knownHosts(p, made, records)
	if err != nil {
		return err
	}
	sources, err := parameters.aptSources(p.Inventory)
	if err != nil {
		return err
	}
	if len(parameters.Routes) > 0 {
		parameters.routes(p, false)
	}
	if gate, set := p.Inventory.Host(parameters.Gate); set && !slices.Contains(gate.Groups, "bastions") {
		p.Stage("gate", []inventory.Host{gate}, recipes.RoleFunc(func(h *recipes.Host) error {
			parameters.router(h)
			return parameters.serve(h, made, records)
		}))
	}
	p.Stage("bastion", bastions, recipes.RoleFunc(func(h *recipes.Host) error {
		if err := parameters.login(p, h, made); err != nil {
			return err
		}
		h.Do(known...)
		for _, record := range records {
			h.Do(hosts.Entry{Address: record.Address, Names: parameters.full(record.Names), Exclusive: true})
		}
		if parameters.isGate(h.Host) {
			parameters.router(h)
		}
		h.Do(sources...)
		if len(parameters.Packages) > 0 {
			h.Do(packages.Set{Names: parameters.Packages})
		}
		if err := parameters.serve(h, made, records); err != nil {
			return err
		}
		return parameters.apiServers(h, made)
	}))
	return nil
}

func (d DHCP) given() bool { return d.From.IsValid() || d.To.IsValid() || len(d.Leases) > 0 }
