// Package failover is a recipe that tests the failover of vrrp nodes. It stops keepalived on the
// active node, then crashes the active machine, and measures each outage.
package failover

import (
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/failover"
	"github.com/hrun-dev/hrun/recipes/keepalived"
	"github.com/hrun-dev/hrun/recipes/vrrp"
	"github.com/hrun-dev/hrun/recipes/vrrp/verify"
)

// Recipe tests the nodes. It takes the parameters of vrrp; Failover holds the
// limits. It starts only if vrrp/verify finds the nodes healthy, and fails if an
// outage exceeds its limit, two nodes hold the VIP at once, or the service does
// not return.
//
// Even if the run is interrupted, keepalived and a crashed machine are restarted.
// If one node is preferred, the VIP moves back to it, which may cause another
// brief outage.
type Recipe struct{ vrrp.Recipe }

// WithDefaults returns a copy with defaults in place of zero fields.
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
	r.Recipe = r.Settled()
	routers, err := r.Routers(nodes)
	if err != nil {
		return err
	}
	return failover.Trial{
		Parameters: r.Failover,
		Name:       r.Variable(),
		Nodes:      nodes,
		Address:    r.VIP.Addr(),
		Request:    r.Failover.Request(r.VIP.Addr(), r.Proxy.WithDefaults()),
		Leaving:    failover.Leaving{Title: "stop", Do: "systemctl stop keepalived", Undo: "systemctl start keepalived"},
		Well:       verify.Recipe{Recipe: r.Recipe}.Build,
		Back:       back(routers),
	}.Build(p)
}

// back waits until the address is where it belongs.
func back(routers []keepalived.Named) recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		for _, n := range routers {
			if n.Host == h.Name {
				h.Do(n.Gate()...)
			}
		}
		return nil
	})
}
