// Package verify checks the health of vrrp nodes. It is read-only.
//
// It first says whether the service is up and can fail over, and checks for drift: any
// vrrp task that would make a change fails. It then checks that only the expected node
// holds the VIP, that the others receive its advertisements, that no other virtual router
// conflicts, that keepalived and haproxy are healthy, and that clients get a response.
//
// All findings are reported: a dead node does not hide problems on the others.
package verify

import (
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/link"
	"github.com/hrun-dev/hrun/recipes/keepalived"
	"github.com/hrun-dev/hrun/recipes/vrrp"
)

// Recipe checks the nodes built by vrrp.Recipe. It takes the same parameters;
// Verify holds its own settings.
type Recipe struct{ vrrp.Recipe }

// WithDefaults returns a copy with defaults in place of zero fields.
func (r Recipe) WithDefaults() Recipe {
	r.Recipe = r.Recipe.WithDefaults()
	return r
}

// Build adds the stages of vrrp and of [Recipe.Health] as read-only stages.
func (r Recipe) Build(p *recipes.Play) error {
	from := len(p.Stages)
	r.availability(p)
	preflight := len(p.Stages)
	if err := r.Recipe.Build(p); err != nil {
		return err
	}
	p.Stages = p.Stages[:len(p.Stages)-2] // Health checks holders and daemons in more detail
	for _, h := range p.Stages[preflight].Hosts {
		h.Work = slices.DeleteFunc(h.Work, func(w recipes.Work) bool { return w.Task.String() == link.SomewhereTask })
	}
	health.Survey(p.Stages[from:])
	return r.Health(p)
}

// Health adds the read-only stages that check health, without those that check for
// drift. Other recipes use it between their own stages.
func (r Recipe) Health(p *recipes.Play) error {
	nodes, _, err := r.Nodes(p.Inventory)
	if err != nil {
		return err
	}
	r.Proxy, err = r.Proxy.Load(p.Inventory)
	if err != nil {
		return err
	}
	r.Recipe = r.Settled()
	routers, err := r.Routers(nodes)
	if err != nil {
		return err
	}
	prober, err := health.Prober(p.Inventory, nodes, r.Verify.From)
	if err != nil {
		return err
	}
	from := len(p.Stages)
	p.Stage("machines", nodes, r.machine(routers))
	p.Stage("router", []inventory.Host{recipes.ControlNode(p.Inventory)}, r.router(nodes, routers))
	p.Stage("service", []inventory.Host{prober}, r.service(nodes))
	health.Survey(p.Stages[from:])
	return nil
}

// router queries all nodes and compares the results on the control node, which is
// available whichever node is down.
func (r Recipe) router(nodes []inventory.Host, routers []keepalived.Named) recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(r.holder(nodes, routers))
		for _, a := range r.Addresses {
			h.Do(health.Holders{
				Address: a.VIP,
				Nowhere: "fix the other findings first; if there are none, restart keepalived on the node that holds " + r.VIP.Addr().String(),
				Twice:   "fix the other findings first; if there are none, restart keepalived on the node that does not hold " + r.VIP.Addr().String(),
			}.Of(nodes))
		}
		h.Do(health.Clocks(nodes, r.Verify.Clocks))
		return nil
	})
}
