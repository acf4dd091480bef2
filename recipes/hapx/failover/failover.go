// Package failover is a recipe that tests the failover of a hapx cluster. It puts the active node
// in standby, then crashes the active machine, and measures each outage.
package failover

import (
	"cmp"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/hapx"
	"github.com/hrun-dev/hrun/recipes/hapx/verify"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/failover"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/partition"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
)

// Recipe tests a cluster. It takes the parameters of hapx; Failover holds the
// limits. It starts only if the cluster is healthy, and fails if an outage exceeds
// its limit, two nodes hold the VIP at once, or the service does not return.
//
// The standby is not stored in the cluster configuration, and ends when pacemaker
// stops at the latest. Even if the run is interrupted, the node leaves standby and
// a crashed machine is restarted.
type Recipe struct{ hapx.Recipe }

// WithDefaults returns a copy with defaults in place of zero fields. Its outage limits
// are those of two nodes; leave them zero to have Build fit them to the cluster.
func (r Recipe) WithDefaults() Recipe {
	r.Recipe = r.Recipe.WithDefaults()
	return r
}

// Build adds the stages of the graceful failover and of the crash test.
func (r Recipe) Build(p *recipes.Play) error {
	nodes, _, err := r.Nodes(p.Inventory)
	if err != nil {
		return err
	}
	r.Proxy, err = r.Proxy.Load(p.Inventory)
	if err != nil {
		return err
	}
	r.Failover = r.limits(len(nodes))
	r = r.WithDefaults()
	partition.Check{Nodes: nodes, VIPs: r.VIPs()}.Stage(p, "before: membership")
	var names []string
	for _, n := range nodes {
		names = append(names, n.Name)
	}
	return failover.Trial{
		Parameters: r.Failover,
		Name:       r.Variable(),
		Nodes:      nodes,
		Address:    r.VIP.Addr(),
		Request:    r.Failover.Request(r.VIP.Addr(), r.Proxy),
		Leaving:    failover.Leaving{Title: "standby", Do: pacemaker.Leave(), Undo: pacemaker.Return()},
		Well:       verify.Recipe{Recipe: r.Recipe}.Build,
		Back: recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(pacemaker.Healthy(names, r.Failover.Return))
			return nil
		}),
	}.Build(p)
}

// vote is how much longer a crash takes if an arbiter has to choose the survivor.
const vote = 3 * time.Second

// limits returns the parameters with default limits that allow for the cluster's
// deliberate delays.
func (r Recipe) limits(nodes int) failover.Parameters {
	p, base := r.Failover, failover.Parameters{}.WithDefaults()
	if r.Arbiter != "" {
		base.Crash += vote
	}
	p.Standby = cmp.Or(p.Standby, base.Standby+r.Grace(nodes))
	p.Crash = cmp.Or(p.Crash, base.Crash+r.Grace(nodes))
	return p
}
