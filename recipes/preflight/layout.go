package preflight

import (
	"net/netip"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/link"
	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Layout is like [Node], for VIPs that may be on several interfaces, or outside the
// network of the host's hrun_address.
type Layout struct {
	Nodes []inventory.Host // all hosts that may hold the VIPs
	VIPs  []vip.Address    // at least one

	// PeerNIC is the interface with the host's hrun_address. If empty, it is that of a
	// VIP in the same network, or else any interface.
	PeerNIC string

	Networks []netip.Prefix             // networks in which the host needs no address of its own
	Decided  func(netip.Addr) sh.Script // see [Node]
	Clock    time.Duration              // see [Clock]; negative disables the check
}

// On checks the interfaces first, because the other checks depend on them.
func (l Layout) On(h *recipes.Host) error {
	for _, i := range l.interfaces(h.Address) {
		h.Do(i)
	}
	h.Do(link.Somewhere(h.Name, link.Of(l.VIPs), l.Nodes))
	for _, a := range l.VIPs {
		u := Unclaimed{Address: a.VIP.Addr(), Interface: a.NIC, Unrouted: !h.Address.Contains(a.VIP.Addr())}
		if l.Decided != nil {
			u.Decided = l.Decided(u.Address)
		}
		if u.Unrouted {
			h.Do(u.unlessHeldBy(l.Nodes))
			continue
		}
		for _, n := range l.Nodes {
			if peer := n.Address.Addr(); n.Name != h.Name && peer.Is4() == u.Address.Is4() {
				u.Peers = append(u.Peers, peer)
			}
		}
		h.Do(u)
	}
	if l.Clock >= 0 {
		h.Do(Clock{Within: l.Clock})
	}
	return nil
}

// interfaces returns one check for each interface.
func (l Layout) interfaces(own netip.Prefix) (all []Interface) {
	named := func(name string) *Interface {
		i := slices.IndexFunc(all, func(i Interface) bool { return i.Name == name })
		if i < 0 {
			i, all = len(all), append(all, Interface{Name: name})
		}
		return &all[i]
	}
	peerNIC := l.PeerNIC
	for _, a := range l.VIPs {
		i, local := named(a.NIC), own.Contains(a.VIP.Addr())
		if !local && vip.Within(a.VIP, l.Networks...) {
			i.Foreign = append(i.Foreign, a.VIP)
			continue
		}
		i.VIPs = append(i.VIPs, a.VIP)
		if local && peerNIC == "" {
			peerNIC = a.NIC
		}
	}
	if peerNIC == "" {
		all[0].Anywhere = own.Addr()
	} else {
		named(peerNIC).Own = own.Addr()
	}
	return all
}
