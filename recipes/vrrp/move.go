package vrrp

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/manager"
	"github.com/hrun-dev/hrun/recipes/keepalived"
)

// sole is the role that refuses the nodes of a hapx cluster.
func (r Recipe) sole(all []inventory.Host, routers []keepalived.Named) manager.Sole {
	return manager.Sole{
		Manager: manager.Keepalived, Instance: r.Instance, Group: r.GroupName(), Nodes: all, VIPs: r.VIPs(),
		Trials: func(h inventory.Host) []manager.Trial {
			own := routers[slices.IndexFunc(routers, func(n keepalived.Named) bool { return n.Host == h.Name })]
			return []manager.Trial{r.routerTrial(own), manager.ProxyTrial(r.Proxy)}
		},
	}
}

// successor describes what precedes the retirement of another cluster in the same run.
func (r Recipe) successor(sole manager.Sole, nodes []inventory.Host, routers []keepalived.Named, admitted, trust recipes.Role) manager.Successor {
	return manager.Successor{
		Sole: sole, Members: nodes, Firewall: r.Firewall,
		Fit: func(holders []inventory.Host) []recipes.Role {
			return []recipes.Role{of(routers, func(n keepalived.Named) recipes.Role { return r.fit(n, holders) }), r.Proxy.Bindable(r.kernel()), admitted}
		},
		Prepare: []recipes.Role{r.gateway(), haproxy.RHEL{}, r.kernel(), trust},
	}
}

// routerTrial runs keepalived's check, once the packages of its scripts are installed.
func (r Recipe) routerTrial(n keepalived.Named) manager.Trial {
	scripts := slices.Clone(r.Router.Scripts)
	if r.Gateway.IsValid() {
		scripts = append(scripts, keepalived.Reaches(r.Gateway))
	}
	var packaged []string
	for _, s := range scripts {
		if s.Package != "" {
			program, _, _ := strings.Cut(s.Command, " ")
			packaged = append(packaged, program)
		}
	}
	text, _ := n.Text(n.Host) // the task that writes the file reports an error
	return manager.KeepalivedTrial(text, packaged...)
}
