package vrrp

import (
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/keepalived"
)

// unhurried is the role of a router that does not wait for the VIPs. Until all routers
// have reloaded, another may still advertise a higher priority.
func unhurried(n keepalived.Named) recipes.Role {
	n.Preferred = false
	return n.Router
}

// preferred adds the stage that waits until the preferred router, if any, has the VIPs.
func preferred(p *recipes.Play, nodes []inventory.Host, routers []keepalived.Named) {
	i := slices.IndexFunc(routers, func(n keepalived.Named) bool { return n.Preferred })
	if i < 0 {
		return
	}
	p.Stage("preferred router", nodes[i:i+1], recipes.RoleFunc(func(h *recipes.Host) error {
		gate := routers[i].Gate()
		h.Do(gate[len(gate)-1])
		return nil
	}))
}
