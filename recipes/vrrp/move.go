package vrrp

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/internal/manager"
	"github.com/hrun-dev/hrun/recipes/keepalived"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// sole is the role that refuses the nodes of a hapx cluster.
func (r Recipe) sole(all []inventory.Host, routers []keepalived.Named) manager.Sole {
	return manager.Sole{
		Manager: manager.Keepalived, Instance: r.Instance, Group: r.GroupName(), Nodes: all, VIPs: r.VIPs(),
		Trials: func(h inventory.Host) []manager.Trial {
			own := routers[slices.IndexFunc(routers, func(n keepalived.Named) bool { return n.Host == h.Name })]
			return append(r.routerTrials(own), manager.ProxyTrial(r.Proxy))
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

// routerTrials tries the configuration. It also looks for the user's scripts, which takes
// no keepalived and so works in check mode.
func (r Recipe) routerTrials(n keepalived.Named) []manager.Trial {
	var packaged []string
	user := r.Router.WithDefaults().ScriptUser
	present := sh.Cmd("id", "--", user) + " >/dev/null 2>&1 || { " + sh.Cmd("echo", "there is no user "+user) + "; exit 1; }\n"
	scripts := slices.Clone(r.Router.Scripts)
	if r.Gateway.IsValid() {
		scripts = append(scripts, keepalived.Reaches(r.Gateway))
	}
	for _, s := range scripts {
		if program, _, _ := strings.Cut(s.Command, " "); s.Package != "" {
			packaged = append(packaged, program)
		} else {
			present += "[ -x " + sh.Word(program) + " ] || { " + sh.Cmd("echo", "there is no program "+program) + "; exit 1; }\n"
		}
	}
	text, _ := n.Text(n.Host) // the task that writes the file reports an error
	return []manager.Trial{
		{Subject: "keepalived's scripts", Script: present, Remedy: "correct router.scripts or router.script_user; if a package has the program, name it in the script's package"},
		manager.KeepalivedTrial(text, packaged...),
	}
}
