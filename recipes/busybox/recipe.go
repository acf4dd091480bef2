// Package busybox sets up a lab's bastion: the machine that users log in to,
// and from which they reach the others by name. It serves DNS and, optionally,
// DHCP.
package busybox

import (
	"cmp"
	"net/netip"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/dnsmasq"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/tasks/hosts"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sysctl"
)

// Parameters configures the bastion. A zero field selects the default.
type Parameters struct {
	Domain string // DNS domain of the machines; default: vm.domain
	NIC    string // the bastion's interface for its hrun_address; default: vm.nic

	// Names maps additional DNS names, such as kube-mast01, to addresses. Every
	// host with an hrun_address gets a record automatically. Default: none.
	Names map[string]netip.Addr

	// Upstream lists the name servers to forward all other queries to. By default
	// there are none, and the bastion refuses such queries.
	Upstream []netip.Addr

	DHCP DHCP // DHCP server settings; default: disabled

	Forward  bool     // enable IPv4 forwarding on the bastion; default false
	Packages []string // packages to install on the bastion; an empty list means none; default curl
	Home     string   // home directory of the login user, for the key; default /home/USER, or /root for root

	// NoKey leaves the bastion without a key for the hosts behind it, and removes a
	// key from an earlier run. By default the bastion gets a key if it has an
	// hrun_ssh_ca; an intruder on the bastion can use that key too.
	NoKey bool

	// Valid is the validity period of the bastion's certificate; default 7 days, at
	// least 1h. A run renews it once less than a third is left.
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
}

// DHCP configures the bastion's DHCP server. The zero value disables it.
type DHCP struct {
	From, To netip.Addr    // first and last address of the dynamic range; default: static leases only
	Lease    time.Duration // lease time; default 12h, at least 2m
	Router   netip.Addr    // default gateway to announce to clients; default: none

	Leases []Lease // static leases; default: none

	Authoritative bool // act as the only DHCP server in the network; default false
}

// Lease is a static DHCP lease.
type Lease struct {
	MAC     string     // the client's MAC address, e.g. 08:00:27:00:41:15; required
	Name    string     // host name, a single DNS label; default: the name that the client sends
	Address netip.Addr // address to assign; default: the address of Name in the inventory or in Names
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
	p.NIC = cmp.Or(p.NIC, made.NIC)
	p.Lab = cmp.Or(p.Lab, made.Lab)
	return p
}

// Build adds a stage on the control node if there are Routes, and one on the
// bastions.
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
	if len(parameters.Routes) > 0 {
		parameters.routes(p, false)
	}
	p.Stage("bastion", bastions, recipes.RoleFunc(func(h *recipes.Host) error {
		if err := parameters.login(p, h, made); err != nil {
			return err
		}
		h.Do(known...)
		for _, record := range records {
			h.Do(hosts.Entry{Address: record.Address, Names: parameters.full(record.Names), Exclusive: true})
		}
		if parameters.Forward {
			h.Do(sysctl.Value{Key: "net.ipv4.ip_forward", Value: "1"})
		}
		if len(parameters.Packages) > 0 {
			h.Do(packages.Set{Names: parameters.Packages})
		}
		return parameters.server(h.Host, records).On(h)
	}))
	return nil
}

// server returns the DNS and DHCP role of a bastion.
func (p Parameters) server(bastion inventory.Host, records []dnsmasq.Record) dnsmasq.Server {
	s := dnsmasq.Server{
		Interfaces: []string{p.NIC}, Domain: p.Domain, Records: records, Upstream: p.Upstream,
		Authoritative: p.DHCP.Authoritative,
	}
	if p.DHCP.given() {
		s.Ranges = []dnsmasq.Range{{
			Network: bastion.Address.Masked(), From: p.DHCP.From, To: p.DHCP.To,
			Lease: p.DHCP.Lease, Router: p.DHCP.Router,
		}}
	}
	for _, l := range p.DHCP.Leases {
		if !l.Address.IsValid() {
			l.Address = addressOf(records, l.Name)
		}
		s.Leases = append(s.Leases, dnsmasq.Lease{MAC: l.MAC, Address: l.Address, Name: l.Name})
	}
	return s
}

func (d DHCP) given() bool { return d.From.IsValid() || d.To.IsValid() || len(d.Leases) > 0 }
