package hapx

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/leftover"
)

// leftovers adds the stage that removes former VIPs: once pacemaker has restarted, it
// stops a changed resource with the new parameters. The stage ends on all nodes before
// any waits for the service, because an old IPv6 address keeps the same address with a
// new prefix length from starting.
func (r Recipe) leftovers(p *recipes.Play, nodes []inventory.Host, prefix string) {
	history := leftover.Pacemaker(prefix, append([]string{r.Pacemaker.Address.ID}, r.Pacemaker.Absent...)...)
	p.Stage("former VIPs", nodes, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(leftover.Gone{VIPs: r.VIPs(), Own: h.Address.Addr(), History: history})
		return nil
	}))
}
