// Package retire takes a vrrp cluster off its nodes, so that they can be used for hapx or
// for something else.
package retire

import (
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/manager"
	"github.com/hrun-dev/hrun/recipes/vrrp"
)

// Recipe stops keepalived and haproxy, releases the VIPs, and deletes the cluster's
// configuration and hrun's units and scripts. It takes the parameters of vrrp, and asks
// for confirmation. Packages, haproxy's configuration and the firewall stay.
//
// It changes nothing if a node is unreachable, because that node could claim the VIPs
// later. A node that hapx manages keeps haproxy and its addresses.
type Recipe struct{ vrrp.Recipe }

// WithDefaults returns a copy with defaults in place of zero fields.
func (r Recipe) WithDefaults() Recipe {
	r.Recipe = r.Recipe.WithDefaults()
	return r
}

// Build adds a read-only preflight, and the stages that stop and clean up the nodes.
func (r Recipe) Build(p *recipes.Play) error {
	nodes, removed, err := r.Nodes(p.Inventory)
	if err != nil {
		return err
	}
	return manager.Retirement{Manager: manager.Keepalived, Nodes: nodes, Removed: removed, VIPs: r.VIPs()}.Build(p)
}
