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
	case r.Pacemaker.Fences(): // who is cut off is shot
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
