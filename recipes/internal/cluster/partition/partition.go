// Package partition stops a run if a corosync cluster is split. When partitions
// merge, pacemaker keeps the configuration of only one of them, so a change made
// during a split may be lost, or may undo another.
package partition

import (
	"net/netip"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/vip"
)

// Task is the name of the check in a run's output.
const Task = "the cluster is not split"

// Check compares the nodes' views of the membership. A node that does not run
// corosync is in no partition, and does not block a run. One on which it hangs does.
type Check struct {
	Nodes []inventory.Host
	VIPs  []vip.Address // to tell which nodes serve
	Tries int           // see [recipes.Limits]; a node that has just started is briefly alone

	// Repairs tolerates a split that corosync's configuration explains, because the
	// run is about to correct that. Addresses are the nodes' desired corosync
	// addresses, by name.
	Repairs   bool
	Addresses map[string]netip.Addr
}

// Stage adds the check as a read-only stage. If the first reachable node sees all
// others, it needs no round trip of its own.
func (c Check) Stage(p *recipes.Play, name string) {
	once(p, name, c.Nodes, recipes.Deferred{
		Name: Task, Unless: allOf(c.Nodes), From: c.Nodes, Source: source,
		Make: func(answers []recipes.Answer) (recipes.Resolved, error) {
			doubt, faults := c.judge(answers)
			return recipes.Resolved{Task: health.Verdict{Name: Task, Faults: faults, Warning: warning.PartialCluster.Label(doubt)}}, nil
		},
	}, c.Tries)
}

// once adds a read-only stage in which the first reachable node runs the check.
func once(p *recipes.Play, name string, nodes []inventory.Host, check recipes.Deferred, tries int) {
	s := p.StageOnce(name, nodes, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Task(check).Retry(tries, 0)
		return nil
	}))
	s.SetReadOnly(true)
	s.MaxFail, s.Unreachable = recipes.Hosts(0), recipes.PassUnreachable()
	s.Tags = []string{recipes.Always}
}
