package hapx

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/liveness"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/relay"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/rollback"
	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func (r Recipe) proxy() haproxy.Proxy {
	proxy := r.Proxy
	proxy.ManagedBy, proxy.Backup = haproxy.Pacemaker, true
	if r.Pacemaker.Proxy.Agent == systemdAgent {
		proxy.ManagedBy = haproxy.PacemakerUnit
	}
	return proxy
}

// proxyRole installs haproxy and the firewall.
func (r Recipe) proxyRole(nodes []inventory.Host) recipes.Role {
	proxy := r.proxy()
	return liveness.Watched{
		Proxy: r.rollback(nodes).Around(proxy.Behind(r.firewall(nodes))),
		Agent: proxy.ManagedBy == haproxy.Pacemaker, NoWatchdog: r.NoSupervision,
	}
}

// relay adds the stage that lets systemctl reload the resource agent's haproxy.
func (r Recipe) relay(p *recipes.Play, nodes []inventory.Host) {
	if r.proxy().ManagedBy == haproxy.Pacemaker {
		p.Stage("reloads", nodes, relay.Unit{Agent: haproxy.AgentPath})
	}
}

func (r Recipe) rollback(nodes []inventory.Host) rollback.Guard {
	return rollback.Guard{Proxy: r.proxy(), Nodes: nodes, Revive: sh.Cmd("timeout", "70", "crm_resource", "--refresh", "--resource", r.Pacemaker.Proxy.ID)}
}

// kernel describes the addresses that haproxy can bind to. It does not wait for the
// additional VIPs, and is reloaded before a new main VIP is up.
func (r Recipe) kernel() vip.Kernel {
	vips := r.VIPs()
	return vip.Kernel{VIPs: vips, Bound: health.Bound(vips, r.Proxy)}
}
