package verify

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/availability"
)

// availability says whether the service is up and can fail over. It comes first,
// because one cause can have a dozen findings.
func (r Recipe) availability(p *recipes.Play) error {
	nodes, _, err := r.Nodes(p.Inventory)
	if err != nil || len(nodes) == 0 {
		return nil // the other stages report it
	}
	r.Proxy, err = r.Proxy.Load(p.Inventory)
	if err != nil {
		return nil // likewise
	}
	r = r.WithDefaults()
	check := availability.Of(nodes, r.VIP.Addr(), r.Pacemaker, r.Proxy, r.Instance).Verify()
	p.Stage("availability", []inventory.Host{recipes.ControlNode(p.Inventory)}, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(check)
		return nil
	}))
	return nil
}
