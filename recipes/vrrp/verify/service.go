package verify

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/expect"
)

// service is the role that sends client requests to the VIPs, and to each node that
// should accept them directly.
func (r Recipe) service(nodes []inventory.Host) recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		for _, a := range r.VIPs() {
			if err := (health.Client{VIP: a.VIP.Addr(), Proxy: r.Proxy, Nodes: nodes, Firewall: r.Firewall}).On(h); err != nil {
				return err
			}
		}
		for _, n := range nodes {
			if !n.Address.Contains(r.VIP.Addr()) {
				continue // clients need not reach the nodes' network
			}
			for _, port := range health.Ports(n.Address.Addr(), r.Proxy) {
				h.Do(expect.That{Condition: condition.Port{Host: n.Address.Addr().String(), Number: port}})
			}
		}
		return nil
	})
}
