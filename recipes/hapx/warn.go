package hapx

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/recipes"
)

// warn adds warnings for risky settings.
func (r Recipe) warn(p *recipes.Play, names []string) {
	vip := r.VIP.Addr()
	goesOn := slices.Contains([]string{"ignore", "freeze"}, r.Pacemaker.QuorumPolicy)
	switch {
	case r.Pacemaker.Fences():
		r.warnOfFenceRace(p)
	case !r.Pacemaker.Majority:
		p.Warn("%s", warning.SplitBrain.Labelf("split-brain risk: if %s and %s lose contact, both claim %v. To prevent it, set %s.arbiter to a third host", names[0], names[1], vip, r.Variable()))
	case goesOn:
		p.Warn("%s", warning.SplitBrain.Labelf("split-brain risk: %s.pacemaker.quorum_policy %s keeps isolated nodes running, so two may claim %v. Remove it to make them stop", r.Variable(), r.Pacemaker.QuorumPolicy, vip))
	}
	if unfenced := r.Pacemaker.Unfenced(); len(unfenced) > 0 {
		p.Warn("%s", warning.UnfencedNode.Labelf("no device fences %s: if it dies, %v does not move to another node. Add a device to %s.pacemaker.fencing, or set %[3]s.pacemaker.stonith to true if you manage one yourself", strings.Join(unfenced, ", "), vip, r.Variable()))
	}
	r.Proxy.WarnUnder(p, r.Variable()+".proxy")
}

// warnOfFenceRace warns if a node that has lost its link may fence the healthy ones.
// It cannot serve then, and they cannot either.
func (r Recipe) warnOfFenceRace(p *recipes.Play) {
	switch {
	case len(r.Corosync.Links) > 0:
	case !r.Pacemaker.Majority:
		p.Warn("%s", warning.FenceRace.Labelf("outage risk: a node that loses its link can fence the healthy one, and then nothing serves %v. To prevent it, set %s.arbiter or %[2]s.corosync.links", r.VIP.Addr(), r.Variable()))
	case r.Pacemaker.QuorumPolicy == "ignore":
		p.Warn("%s", warning.FenceRace.Labelf("outage risk: %s.pacemaker.quorum_policy ignore lets a node that loses its link fence the healthy ones, and then nothing serves %v. Remove it to make that node stop", r.Variable(), r.VIP.Addr()))
	}
}
