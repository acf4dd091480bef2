// Package preflight checks that hosts are ready to share VIPs, before any of them
// is changed. Its tasks are read-only.
package preflight

import (
	"net/netip"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Node is the role that checks one host. Run it in a separate first stage; see
// [First].
type Node struct {
	Interface string         // interface for the VIPs
	Own       netip.Addr     // the node's own address on that interface
	VIPs      []netip.Prefix // addresses that the nodes share
	Peers     []netip.Addr   // the other nodes' addresses on that interface

	// Decided returns the Decided script of [Unclaimed] for a VIP. Nil means that
	// nothing manages the VIPs yet.
	Decided func(netip.Addr) sh.Script

	Clock time.Duration // see [Clock]; negative disables the check
}

// On checks the interface first, because the other checks depend on it.
func (n Node) On(h *recipes.Host) error {
	h.Do(Interface{Name: n.Interface, Own: n.Own, VIPs: n.VIPs})
	for _, v := range n.VIPs {
		u := Unclaimed{Address: v.Addr(), Interface: n.Interface, Peers: n.Peers}
		if n.Decided != nil {
			u.Decided = n.Decided(v.Addr())
		}
		h.Do(u)
	}
	if n.Clock >= 0 {
		h.Do(Clock{Within: n.Clock})
	}
	return nil
}

// First adds the read-only stage "preflight". If any host fails it, no host is
// changed. An unreachable host does not stop the others.
func First(p *recipes.Play, hosts []inventory.Host, roles ...recipes.Role) *recipes.Stage {
	s := p.Stage("preflight", hosts, roles...)
	s.SetReadOnly(true)
	s.MaxFail, s.Unreachable = recipes.Hosts(0), recipes.PassUnreachable()
	s.Tags = []string{recipes.Always}
	return s
}
