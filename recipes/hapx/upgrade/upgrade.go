// Package upgrade performs a rolling update of a hapx cluster to the newest
// packages in the nodes' repositories.
//
// Passive nodes go first and the active node last. Each is put in standby so that
// its resources move gracefully, then upgraded and brought back. The next node
// starts only once the cluster is healthy and serves clients. The outage is
// measured throughout; only the failover from the active node should cause one.
//
// If anything was upgraded, corosync and pacemaker restart to load the new
// programs and libraries; haproxy does so when its node next becomes active. An
// arbiter must be voting, since the remaining nodes need its vote. Its own
// packages are not upgraded.
//
// If an upgrade fails or the run is killed, that node stays in standby and the
// others are untouched. The next run starts with that node and brings it back. A
// node that an administrator put in standby is upgraded and stays in standby.
package upgrade

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/hapx"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/availability"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/failover"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/partition"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/recipes/preflight"
	"github.com/hrun-dev/hrun/tasks/outage"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Recipe upgrades the nodes of a cluster. It takes the parameters of hapx;
// Upgrade holds its own settings.
type Recipe struct{ hapx.Recipe }

// WithDefaults returns a copy with defaults in place of zero fields. Its outage limit
// is that of two nodes; leave it zero to have Build fit it to the cluster.
func (r Recipe) WithDefaults() Recipe {
	r.Recipe = r.Recipe.WithDefaults()
	return r
}

// Build adds the stages that refuse a split cluster, refresh the package lists, and
// perform a rolling update of the nodes that have upgrades available.
func (r Recipe) Build(p *recipes.Play) error {
	p.RefuseUndo()
	nodes, _, err := r.Nodes(p.Inventory)
	if err != nil {
		return err
	}
	r.Proxy, err = r.Proxy.Load(p.Inventory)
	if err != nil {
		return err
	}
	r.Upgrade.Outage = cmp.Or(r.Upgrade.Outage, hapx.Upgrade{}.WithDefaults().Outage+r.Grace(len(nodes)))
	r = r.WithDefaults()
	t, err := r.turns(p.Inventory, nodes)
	if err != nil {
		return err
	}
	available := availability.Of(nodes, r.VIP.Addr(), r.Pacemaker, r.Proxy, r.Instance)
	available.Upgrades = true
	available.Before(p)
	preflight.First(p, nodes, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(health.Resumed())
		return nil
	})).Unreachable = recipes.Unreachable{} // every node is needed
	partition.Check{Nodes: nodes, VIPs: r.VIPs(), Tries: 2}.Stage(p, "preflight of the cluster")
	lists := p.Stage("lists", nodes, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(packages.Lists{CacheAge: r.Upgrade.Lists})
		return nil
	}))
	lists.MaxFail = recipes.Hosts(0)
	p.Stage("upgrade", nodes, recipes.RoleFunc(func(h *recipes.Host) error {
		h.RollingUpdate(t.of(h.Name))
		// Packages restart their own services, but not after a library upgrade.
		restarts := []*recipes.Handler{restartCorosync(h), pacemaker.Restart(h)}
		h.DoThen(newSoftware(r.Upgrade, h.Name), restarts...)
		h.Do(systemd.Running("corosync"), systemd.Running("pacemaker"))
		return nil
	}))
	return nil
}

func (r Recipe) turns(inv *inventory.Inventory, nodes []inventory.Host) (t turns, err error) {
	if len(nodes) < 2 {
		return t, fmt.Errorf("upgrade: a rolling update needs at least two nodes, but the group %s has %d", r.GroupName(), len(nodes))
	}
	if r.Upgrade.Outage < 0 {
		return t, fmt.Errorf("upgrade: outage: %v is negative", r.Upgrade.Outage)
	}
	t = turns{
		cluster: r.Cluster, bound: r.Upgrade.Outage, arbiter: r.Arbiter != "",
		asking: outage.Asking{Name: failover.Prefix(r.Variable()) + "-upgrade", Request: r.Failover.Request(r.VIP.Addr(), r.Proxy), Within: time.Hour},
	}
	if t.asking.Request.String() == "" {
		return t, fmt.Errorf("upgrade: haproxy does not listen at %v", r.VIP.Addr())
	}
	for _, n := range nodes {
		t.nodes = append(t.nodes, n.Name)
	}
	t.client, err = health.Prober(inv, nodes, r.Upgrade.From)
	if err != nil {
		return t, fmt.Errorf("upgrade: %w", err)
	}
	if slices.Contains(t.nodes, t.client.Name) {
		return t, fmt.Errorf("upgrade: from: %s is a node itself; name a host that is a client", t.client.Name)
	}
	return t, nil
}
