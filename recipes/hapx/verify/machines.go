package verify

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/link"
)

// configuration is the path of haproxy.cfg.
const configuration = "/etc/haproxy/haproxy.cfg"

// machines checks each node's disk space, and that its haproxy works or is ready
// to start.
func (r Recipe) machines(p *recipes.Play, nodes []inventory.Host) error {
	proxy := r.Proxy.WithDefaults()
	p.Stage("machines", nodes, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(
			link.Up{Host: h.Name, NICs: link.Of(r.VIPs())},
			health.Space{Most: r.Verify.Full},
			health.Accepted(configuration),
			health.Follows(r.VIP.Addr()),
			health.Duplicates(r.Pacemaker.Proxy.ID, r.Pacemaker.Proxy.Agent, r.VIP.Addr()),
			health.Resumed(),
		)
		h.Do(health.ServersOf(proxy, r.Verify.Backends)...)
		return nil
	}))
	return nil
}
