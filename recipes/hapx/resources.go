package hapx

import (
	"slices"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/link"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/partition"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
)

// resources adds the stages that configure the VIPs and haproxy in pacemaker. A
// split that the preflight has tolerated must be over by now.
func (r Recipe) resources(p *recipes.Play, nodes []inventory.Host) error {
	service, err := r.service().Configuration()
	if err != nil {
		return err
	}
	partition.Check{Nodes: nodes, VIPs: r.VIPs(), Tries: 6}.Stage(p, "membership")
	service.NeedsQuorum = true
	if !r.NoSupervision {
		service.Locations = slices.Concat(service.Locations, r.linkScores(service.Prune), r.backendScores(service.Prune))
	}
	p.StageOnce("resources", nodes, pacemaker.Resources{Nodes: names(nodes), Forgotten: r.Removed, Configuration: r.withAlert(service)})
	r.leftovers(p, nodes, service.Prune)
	return nil
}

// serving adds the last stages, which succeed only if the service runs, each VIP has one
// holder, and their interfaces are up. Fencing devices are optional, because a degraded
// cluster may have no node to run them.
func (r Recipe) serving(p *recipes.Play, nodes, removed []inventory.Host) {
	served := []pacemaker.Served{{ID: r.Pacemaker.Proxy.ID, Process: "haproxy"}}
	for _, v := range r.VirtualIPs() {
		served = append(served, pacemaker.Served{ID: v.ID, Address: v.Address.Addr(), Bits: v.Address.Bits(), NIC: v.NIC})
	}
	for _, f := range r.Pacemaker.Fencing {
		served = append(served, pacemaker.Served{ID: f.ID, Optional: true})
	}
	p.Stage("service", nodes, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(pacemaker.Serving{Node: h.Name, Resources: served}, health.Duplicates(r.Pacemaker.Proxy.ID, r.Pacemaker.Proxy.Agent, r.VIP.Addr()))
		return nil
	})).Tags = []string{recipes.Always}
	partition.Holders{Nodes: nodes, Removed: removed, VIPs: r.VIPs()}.Stage(p)
	// If the last stage were read-only, the nodes would be unlocked and probed again.
	p.Stage("interfaces", nodes, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(link.Up{Host: h.Name, NICs: link.Of(r.VIPs())})
		return nil
	})).Tags = []string{recipes.Always}
}

// Grace returns how long a node waits before it takes the VIPs in a cluster of that
// many nodes; see [pacemaker.Service.Grace].
func (r Recipe) Grace(nodes int) time.Duration {
	r.Pacemaker.Majority = r.majority(nodes)
	return r.Pacemaker.StartDelay()
}
