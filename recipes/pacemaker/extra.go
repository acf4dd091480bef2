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
func (s Service) addExtra(c *cib.Configuration) error {
	for _, v := range s.VirtualIPs()[1:] {
		p, err := s.delayed(v)
		if err != nil {
			return err
		}
		c.Primitives = append(c.Primitives, p)
		c.Colocations = append(c.Colocations, cib.Colocation{ID: v.ID + "-with-proxy", Score: "INFINITY", Resource: v.ID, With: s.Proxy.ID})
	}
	return nil
}
