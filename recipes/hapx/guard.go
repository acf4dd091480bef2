package hapx

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/respawn"
)

// guard is the role that restarts corosync. With fencing, pacemaker deals with such a node.
func (r Recipe) guard() recipes.Role {
	if r.NoSupervision || r.Pacemaker.Fences() {
		return respawn.Gone{}
	}
	return respawn.Guard{Token: r.Corosync.Token, VIPs: r.VIPs()}
}

// awake adds the stage that resumes frozen daemons. It precedes even the preflight,
// which cannot judge a cluster that does not answer.
func (r Recipe) awake(p *recipes.Play, nodes []inventory.Host) {
	s := p.Stage("cluster daemons", nodes, only(respawn.Awake{}))
	s.MaxFail, s.Unreachable = recipes.Hosts(0), recipes.PassUnreachable()
	s.Tags = []string{recipes.Always}
}
