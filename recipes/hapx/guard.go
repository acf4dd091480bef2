package hapx

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/guard"
)

// guard is the role that watches corosync and pacemaker.
func (r Recipe) guard() guard.Guard {
	service, _ := r.service().Configuration() // the stage that writes it reports the error
	g := guard.Guard{
		Address: r.Pacemaker.Address.ID, Proxy: r.Pacemaker.Proxy.ID, Extra: service.Prune,
		Unit: r.Pacemaker.Proxy.Agent == systemdAgent, Token: r.Corosync.Token,
	}
	for _, v := range r.VIPs() {
		g.VIPs = append(g.VIPs, v.VIP.Addr())
	}
	return g
}

// awake adds the stage that replaces frozen daemons. It precedes even the preflight,
// which cannot judge a cluster that does not answer.
func (r Recipe) awake(p *recipes.Play, nodes []inventory.Host) {
	s := p.Stage("cluster daemons", nodes, only(guard.Awake{Guard: r.guard()}))
	s.MaxFail, s.Unreachable = recipes.Hosts(0), recipes.PassUnreachable()
	s.Tags = []string{recipes.Always}
}
