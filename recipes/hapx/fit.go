package hapx

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/recipes/preflight"
)

// fit is a node's preflight role. The nodes include departing ones, which may hold
// the VIP.
func (r Recipe) fit(nodes []inventory.Host) recipes.Role {
	return preflight.Layout{Nodes: nodes, VIPs: r.VIPs(), Networks: r.VIPNetworks, Decided: pacemaker.Decides, Clock: r.Clock}
}
