package plan

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/outlet"
)

// stored returns the task as a file has it, without what looks like a secret. Its digest still
// covers that.
func (t Task) stored() Task {
	policy := outlet.Plan.Policy(outlet.Request{})
	t.Why, t.Task = policy.Error(t.Why, t.Task), policy.Title(t.Task, t.playbook)
	t.Steps = slices.Clone(t.Steps)
	for i, s := range t.Steps {
		t.Steps[i].Field = policy.Message(s.Field)
		t.Steps[i].Was, t.Steps[i].Want = policy.Sides(s.Was, s.Want)
	}
	return t
}

// covers reports whether a step of a plan can be the one found now, given that either may hide a part.
func (s Step) covers(now Step) bool {
	withheld := now.Was == outlet.NotShown && now.Want == outlet.Changed
	return shows(s.Field, now.Field) && (withheld || shows(s.Was, now.Was) && shows(s.Want, now.Want))
}

// stored returns the plan as a file has it.
func (p Plan) stored() Plan {
	p.Format, p.Tasks, p.Pins = Format, slices.Clone(p.Tasks), p.Pins.without(p.Withheld)
	for i, t := range p.Tasks {
		p.Tasks[i] = t.stored()
	}
	return p
}
