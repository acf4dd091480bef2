package vars

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// Ranked holds the variables of a Go role, by their precedence. The nodes are mappings, and may
// have templates. Any field may be zero.
type Ranked struct {
	Defaults, Vars value.Node  // as in a role's directories of those names
	Included       value.Node  // as by include_vars
	Set            *jinja.Dict // as by set_fact
	Locals         *jinja.Dict // above all others

	Secrets []string // what the role holds as a secret, wherever the variable is set
}

// Assign returns a state with what the role has assigned.
func (r Ranked) Assign(s State) State {
	if len(r.Included.Pairs) > 0 {
		s = s.WithIncluded(r.Included)
	}
	for name, v := range r.Set.All {
		s = s.WithSet(name.(string), v)
	}
	return s
}

// Over returns a scope that also has the role's defaults, variables and locals.
func (r Ranked) Over(sc Scope) Scope {
	sc.Defaults, sc.Play = append(slices.Clip(sc.Defaults), r.Defaults), append(slices.Clip(sc.Play), r.Vars)
	both := &jinja.Dict{}
	for _, locals := range []*jinja.Dict{sc.Locals, r.Locals} {
		for name, v := range locals.All {
			both.Set(name, v)
		}
	}
	sc.Locals = both
	return sc
}

// Mask masks the secrets of a Go role, and whatever filters make of them.
func (r *Run) Mask(role Ranked) {
	for _, text := range role.Secrets {
		r.secrets.add(text)
	}
}
