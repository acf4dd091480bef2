package vrrp

import (
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/duplicate"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/liveness"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/rollback"
	"github.com/hrun-dev/hrun/recipes/vip"
)

// proxyRole installs haproxy and the firewall.
func (r Recipe) proxyRole(nodes []inventory.Host, firewall recipes.Role) recipes.Role {
	proxy := recipes.RoleFunc(func(h *recipes.Host) error {
		err := r.Proxy.Behind(firewall).On(h)
		// The last stage has this check, where it cannot hold up a repair of keepalived.
		h.Work = slices.DeleteFunc(h.Work, func(w recipes.Work) bool { return w.Task.String() == duplicate.Task })
		return err
	})
	return liveness.Watched{Proxy: r.rollback(nodes).Around(proxy), NoWatchdog: r.NoSupervision}
}

func (r Recipe) rollback(nodes []inventory.Host) rollback.Guard {
	return rollback.Guard{Proxy: r.Proxy, Nodes: nodes, Revive: "systemctl reset-failed haproxy; systemctl start haproxy"}
}

// kernel describes the addresses that haproxy can bind to. It runs without the VIPs too.
func (r Recipe) kernel() vip.Kernel {
	return vip.Kernel{VIPs: r.VIPs(), Bound: health.Bound(r.VIPs(), r.Proxy)}
}
