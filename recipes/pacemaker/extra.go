package pacemaker

import (
	"strings"

	"github.com/hrun-dev/hrun/tasks/cib"
)

// extraPrefix starts the ids of additional VIPs and their constraints. It tells
// them from foreign resources once they are no longer declared.
const extraPrefix = "hrun-vip-"

// VirtualIPs returns the resources of all VIPs with their defaults, the main one
// first. The others are named after their address, so their order does not matter.
func (s Service) VirtualIPs() []VirtualIP {
	all := []VirtualIP{s.Address.withDefaults()}
	for _, a := range s.Extra {
		v := all[0]
		v.ID, v.Address, v.NIC = extraPrefix+strings.ReplaceAll(a.VIP.Addr().String(), ":", "_"), a.VIP, a.NIC
		all = append(all, v)
	}
	return all
}

// addExtra adds the additional VIPs. They follow the proxy without an order
// constraint, which would restart it whenever one is added.
//
// They share the main VIP's grace period by starting after it. Delays of their own would add up
// on a busy node, where pacemaker runs one action at a time.
func (s Service) addExtra(c *cib.Configuration) error {
	for _, v := range s.VirtualIPs()[1:] {
		p, err := v.Primitive()
		if err != nil {
			return err
		}
		c.Primitives = append(c.Primitives, p)
		c.Colocations = append(c.Colocations, cib.Colocation{ID: v.ID + "-with-proxy", Score: "INFINITY", Resource: v.ID, With: s.Proxy.ID})
		if s.grace() > 0 {
			c.Orders = append(c.Orders, cib.Order{ID: v.ID + "-after-main", Kind: cib.Optional, First: s.Address.ID, Then: v.ID})
		}
	}
	return nil
}
