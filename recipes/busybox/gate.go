package busybox

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/dnsmasq"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
)

// Network is an additional network in which the gate serves DNS and, optionally,
// DHCP.
type Network struct {
	NIC    string       // the router's interface in this network; required
	Subnet netip.Prefix // the network's addresses, e.g. 192.168.1.0/24; default: from the router's address in vm.networks
	DHCP   DHCP         // DHCP server settings; default: disabled
}

// isGate reports whether a host serves DHCP and routes.
func (p Parameters) isGate(host inventory.Host) bool { return p.Gate == "" || p.Gate == host.Name }

// links returns a host's interfaces, starting with the one for its hrun_address.
func (p Parameters) links(host inventory.Host, made vm.Recipe) ([]lab.Link, error) {
	links, err := made.Links(host)
	if err != nil {
		return nil, err
	}
	links[0].Network.NIC = cmp.Or(p.NIC, links[0].Network.NIC)
	return links, nil
}

// networks returns all networks that the gate serves.
func (p Parameters) networks() []Network { return append([]Network{{DHCP: p.DHCP}}, p.Networks...) }

// serve sets up the DNS and DHCP server of a bastion or the gate.
func (p Parameters) serve(h *recipes.Host, made vm.Recipe, records []dnsmasq.Record) error {
	links, err := p.links(h.Host, made)
	if err != nil {
		return err
	}
	s := dnsmasq.Server{Domain: p.Domain, Records: records, Upstream: p.Upstream}
	networks := []Network{{}}
	if p.isGate(h.Host) {
		networks = p.networks()
	}
	networks[0].NIC = links[0].Network.NIC
	for _, n := range networks {
		s.Interfaces = append(s.Interfaces, n.NIC)
		s.Authoritative = s.Authoritative || n.DHCP.Authoritative
		if i := slices.IndexFunc(links, func(k lab.Link) bool { return k.Network.NIC == n.NIC }); i >= 0 {
			n.Subnet = cmp.Or(n.Subnet, links[i].Address.Masked())
		}
		if !n.Subnet.IsValid() {
			return fmt.Errorf("networks: vm.networks gives %s no address on the interface %q; correct nic, or set subnet", h.Name, n.NIC)
		}
		if n.DHCP.given() {
			s.Ranges = append(s.Ranges, dnsmasq.Range{
				Network: n.Subnet, From: n.DHCP.From, To: n.DHCP.To,
				Lease: n.DHCP.Lease, Router: n.DHCP.Router, NameServers: n.DHCP.Nameservers,
			})
		}
		for _, l := range n.DHCP.Leases {
			s.Leases = append(s.Leases, dnsmasq.Lease{MAC: l.MAC, Address: cmp.Or(l.Address, addressOf(records, l.Name)), Name: l.Name})
		}
	}
	return s.On(h)
}
