// Package vip describes the virtual IPs of a cluster, for the recipes hapx and
// vrrp.
package vip

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
)

// Address is a VIP and its interface.
type Address struct {
	VIP netip.Prefix // IPv4 or IPv6 address, with its network's prefix length; required
	NIC string       // interface for this VIP, the same on every node; default: that of the main VIP
}

// All returns the main address followed by the others, whose interface defaults to
// that of the main one.
func All(main Address, others []Address) []Address {
	all := []Address{main}
	for _, a := range others {
		all = append(all, Address{a.VIP, cmp.Or(a.NIC, main.NIC)})
	}
	return all
}

// Within reports whether a VIP is in one of the networks. Its prefix may be longer
// than the network's, but a shorter one would make remote hosts appear to be on
// the link.
func Within(vip netip.Prefix, networks ...netip.Prefix) bool {
	return slices.ContainsFunc(networks, func(n netip.Prefix) bool { return n.Contains(vip.Addr()) && n.Bits() <= vip.Bits() })
}

// Broadcast returns the last address of an IPv4 network. IPv6 has none, nor do
// point-to-point networks (RFC 3021) and single addresses.
func Broadcast(network netip.Prefix) (address netip.Addr, ok bool) {
	if !network.Addr().Is4() || network.Bits() > 30 {
		return netip.Addr{}, false
	}
	b := network.Addr().As4()
	for bit := network.Bits(); bit < 32; bit++ {
		b[bit/8] |= 0x80 >> (bit % 8)
	}
	return netip.AddrFrom4(b), true
}

// Check rejects a missing or repeated VIP.
func Check(all []Address) error {
	for i, a := range all {
		switch {
		case !a.VIP.IsValid() && i == 0:
			return errors.New("vip is not set: a named instance has no default")
		case !a.VIP.IsValid():
			return fmt.Errorf("addresses: item %d has no vip", i)
		case slices.ContainsFunc(all[:i], func(b Address) bool { return b.VIP.Addr() == a.VIP.Addr() }):
			return fmt.Errorf("addresses: the VIP %v is listed twice", a.VIP.Addr())
		}
	}
	return nil
}
