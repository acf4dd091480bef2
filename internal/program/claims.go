package program

import "github.com/hrun-dev/hrun/internal/effect"

// Claims returns the files that a step of a flow may write, and whether it may run at the same time as
// any step of its machine whose claims do not conflict. Steps for which that is false run one at a time.
func (s *Step) Claims() (claims []effect.Claim, overlaps bool) {
	o := s.Ordering()
	if o.Overlaps || len(o.Claims) > 0 {
		return o.Claims, o.Overlaps
	}
	declared, complete := effect.Of(s.Task, "")
	if !complete {
		return effect.AnyFile(), false
	}
	for _, r := range declared.Alters {
		if r.Name == "" || r.Kind != effect.Path && r.Kind != effect.Tree {
			return effect.AnyFile(), false
		}
		claims = append(claims, effect.Claim{Resource: r})
	}
	return claims, len(claims) == 0
}
