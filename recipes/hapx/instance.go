package hapx

import (
	"cmp"
	"fmt"
	"net/netip"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/instance"
)

var _ recipes.Instance = Recipe{}

// InstanceName returns Instance.
func (r Recipe) InstanceName() string { return r.Instance }

// SetInstance turns r into the defaults of another cluster. It sets Instance, and
// clears what two clusters cannot share: Group, Cluster, VIP and Addresses.
func (r *Recipe) SetInstance(name string) {
	r.Instance = name
	r.Group, r.Cluster, r.VIP, r.Addresses = "", "", netip.Prefix{}, nil
}

// Variable returns the inventory variable with the cluster's parameters: "hapx", or
// "hapx_NAME" for a named instance.
func (r Recipe) Variable() string { return instance.Qualify("hapx", r.Instance) }

// GroupName returns Group or its default.
func (r Recipe) GroupName() string { return cmp.Or(r.Group, r.Instance, "hapx") }

// checkOthers rejects conflicts with the other clusters.
func (r Recipe) checkOthers(p *recipes.Play, nodes []inventory.Host) error {
	if arbiter, known := p.Inventory.Host(r.Arbiter); known {
		for _, o := range instance.Others(arbiter, "hapx", r.Instance) {
			if o.Arbiter == r.Arbiter && (Recipe{Instance: o.Instance, Cluster: o.Cluster}).WithDefaults().Cluster == r.Cluster {
				return fmt.Errorf("%s has the same arbiter and the same cluster name, %s: the arbiter tells clusters apart by name", o.Variable(), r.Cluster)
			}
		}
	}
	return cmp.Or(instance.CheckApart(p, "hapx", r.Instance, nodes), instance.CheckVIPs(p, r.Variable(), nodes, r.VIPs()))
}
