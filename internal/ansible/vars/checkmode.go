package vars

import "github.com/hrun-dev/hrun/internal/jinja"

// CheckMode is the variable by which a playbook tells a check from a run.
const CheckMode = "ansible_check_mode"

// WithInRun adds what a change does to the variables in a run, but not in this check. See [View.InRun].
func (s State) WithInRun(change func(State) State) State {
	if s.edits == nil {
		s.variants.inRun = s.variants.inRun.with(change)
	}
	return s
}

// UnknownMode stands for [CheckMode], and for the variables that depend on it.
func UnknownMode() jinja.Unknown { return jinja.Unknown{Cause: CheckMode} }

// InRun returns a view of a check's variables as a run would have them.
func (v *View) InRun() *View {
	return v.varied(func(s State) State { return s.variants.inRun.over(s, nil) }).withMode(false)
}

// InUnknownMode returns a view in which all that may differ in a run is [UnknownMode]. With direct, that
// is only the variable itself.
func (v *View) InUnknownMode(direct bool) *View {
	if direct {
		return v.fresh().withMode(UnknownMode())
	}
	return v.varied(func(s State) State { return s.variants.inRun.over(s, UnknownMode()) }).withMode(UnknownMode())
}

// withMode modifies a fresh view.
func (v *View) withMode(mode any) *View {
	locals := jinja.DictOf(CheckMode, mode)
	for name, local := range v.scope.Locals.All {
		locals.Set(name, local)
	}
	v.scope.Locals = locals
	return v
}
