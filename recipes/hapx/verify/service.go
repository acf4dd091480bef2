package verify

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
)

// service sends client requests to each VIP.
func (r Recipe) service(p *recipes.Play, nodes []inventory.Host) error {
	prober, err := health.Prober(p.Inventory, nodes, r.Verify.From)
	if err != nil {
		return err
	}
	var clients []recipes.Role
	for _, v := range r.VIPs() {
		clients = append(clients, health.Client{VIP: v.VIP.Addr(), Proxy: r.Proxy, Nodes: nodes, Firewall: r.Firewall})
	}
	p.Stage("service", []inventory.Host{prober}, clients...)
	return nil
}
