package hapx

import (
	"slices"
	"strings"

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
		p.Warn("split-brain risk: if %s and %s lose contact, both claim %v. To prevent it, set arbiter: HOST under all: vars: %s:", names[0], names[1], vip, r.Variable())
	case goesOn:
		p.Warn("split-brain risk: quorum_policy %s keeps isolated nodes running, so two may claim %v. Remove it to make them stop", r.Pacemaker.QuorumPolicy, vip)
	}
	if unfenced := r.Pacemaker.Unfenced(); len(unfenced) > 0 {
		p.Warn("no device fences %s: if it dies, %v does not move to another node. Add a device to fencing, or set stonith if you manage one yourself, under all: vars: %s: pacemaker:", strings.Join(unfenced, ", "), vip, r.Variable())
	}
	r.Proxy.Warn(p)
}

// warnOfFenceRace warns if a node that has lost its link may fence the healthy ones.
// It cannot serve then, and they cannot either.
func (r Recipe) warnOfFenceRace(p *recipes.Play) {
	switch {
	case len(r.Corosync.Links) > 0:
	case !r.Pacemaker.Majority:
		p.Warn("outage risk: a node that loses its link can fence the healthy one, and then nothing serves %v. To prevent it, set arbiter: HOST or corosync: {links: ...} under all: vars: %s:", r.VIP.Addr(), r.Variable())
	case r.Pacemaker.QuorumPolicy == "ignore":
		p.Warn("outage risk: quorum_policy ignore lets a node that loses its link fence the healthy ones, and then nothing serves %v. Remove it to make that node stop", r.VIP.Addr())
	}
}
