// Package availability answers the first two questions about a pacemaker cluster in
// trouble: is the service up, and can it fail over? If not, it names the one step that
// restores it.
package availability

import (
	"errors"
	"net/netip"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/backends"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/crmmon"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/maintenance"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Task is the name of the check in a run's output.
const Task = "service availability"

// Check looks at a cluster from all its nodes.
type Check struct {
	VIP      maintenance.VIP
	Upgrades bool // the run is an upgrade, which ends the standby that an earlier one has left

	nodes    []inventory.Host
	proxy    string // its resource id
	servers  backends.Servers
	instance string // "" or "@NAME", as after a recipe on the command line
}

// Of returns the check for a hapx cluster with that main VIP; instance is empty unless
// the cluster has a name.
func Of(nodes []inventory.Host, address netip.Addr, s pacemaker.Service, proxy haproxy.Proxy, instance string) Check {
	const enough = 3
	s = s.WithDefaults()
	ports := health.Ports(address, proxy)
	return Check{
		VIP:   maintenance.VIP{Resource: s.Address.ID, Ports: ports[:min(len(ports), enough)]},
		nodes: nodes, proxy: s.Proxy.ID, servers: backends.Of(proxy), instance: strings.TrimSuffix("@"+instance, "@"),
	}
}

// Verify returns the check for a health report. It fails unless the service is up and
// can fail over.
func (c Check) Verify() recipes.Deferred {
	check := c.deferred(func(cl cluster) health.Verdict { return health.Verdict{Faults: cl.report(), Warning: cl.mixed()} })
	check.Source = c.reach() + check.Source
	return check
}

// Before adds a read-only stage for a run that changes the cluster. It fails only if the
// run cannot restore the service unaided, and warns of an administrator's overrides,
// which the run keeps. On a healthy cluster it needs no round trip of its own.
func (c Check) Before(p *recipes.Play) {
	check := c.deferred(func(cl cluster) health.Verdict {
		warnings, faults := cl.beforeChange()
		name := warning.ClusterOverride
		for _, f := range cl.rejected() {
			name = warning.MixedVersions
			warnings = append(warnings, f.What+"; "+f.Remedy)
		}
		return health.Verdict{Faults: faults, Warning: name.Label(strings.Join(warnings, ". "))}
	})
	check.Unless = ordinary{}
	s := p.StageOnce("availability", c.nodes, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(check)
		return nil
	}))
	s.SetReadOnly(true)
	s.MaxFail, s.Unreachable = recipes.Hosts(0), recipes.PassUnreachable()
	s.Tags = []string{recipes.Always}
}

func (c Check) deferred(judge func(cluster) health.Verdict) recipes.Deferred {
	return recipes.Deferred{Name: Task, From: c.nodes, Source: source(c.VIP), Make: func(answers []recipes.Answer) (recipes.Resolved, error) {
		v := judge(c.assemble(answers))
		v.Name = Task
		return recipes.Resolved{Task: v}, nil
	}}
}

// ordinary is in sync if all nodes are online and nothing is overridden.
type ordinary struct{}

func (ordinary) String() string { return "all nodes are in service" }

const classify sh.Script = `case $status in
*' maintenance-mode="true"'*|*' online="false"'*|*' pending="true"'*|*' standby="true"'*|*' maintenance="true"'*|*' managed="false"'*|*'<ban id="cli-'*) echo unusual ;;
*'<current_dc present="true"'*) echo ordinary ;;
*) echo unusual ;;
esac`

// Probe prints "ordinary" or "unusual".
func (ordinary) Probe() sh.Script { return crmmon.Snapshot + " || exit\n" + classify }

// Question implements [tasks.Questioner].
func (o ordinary) Question() tasks.Question {
	return tasks.Question{Probe: o.Probe(), Query: crmmon.Snapshot, Answer: classify}
}

// Plan fails unless the cluster is ordinary.
func (ordinary) Plan(got string) (c tasks.Change, err error) {
	if got != "ordinary\n" {
		err = errors.New("the cluster needs a closer look")
	}
	return c, err
}

// Sample simulates a healthy cluster.
func (ordinary) Sample() (before, after string) { return "ordinary\n", "ordinary\n" }
