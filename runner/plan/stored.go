package plan

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/redact/outlet"
)

// stored returns the task as a file has it, without private content and what looks like a secret. Its
// digest still covers those.
func (t Task) stored() Task {
	policy := outlet.Plan.Policy(outlet.Request{})
	t.Why, t.Task = policy.Error(t.Why, t.Task), policy.Title(t.Task, t.playbook)
	t.Steps, t.Path = slices.Clone(t.Steps), policy.Name(t.Path)
	for i, s := range t.Steps {
		t.Steps[i].Field = policy.Message(s.Field)
		t.Steps[i].Was, t.Steps[i].Want = policy.Sides(s.Was, s.Want)
		if slices.Contains(t.private, i) && outlet.IsContent(s.Field, s.Was, s.Want) {
			t.Steps[i].Was, t.Steps[i].Want = outlet.WithoutContent(s.Was, s.Want)
		}
	}
	if t.KeyedDigest != "" {
		t.Digest = ""
	}
	return t
}

// leavesOut reports whether a step of a plan is the one found now, without its content.
func (s Step) leavesOut(now Step) bool {
	was, want := outlet.WithoutContent(now.Was, now.Want)
	return s.Was == was && s.Want == want
}

// covers reports whether a step of a plan can be the one found now, given that either may hide a part.
func (s Step) covers(now Step) bool {
	withheld := now.Was == outlet.NotShown && now.Want == outlet.Changed
	return agree(s.Field, now.Field) && (withheld || s.leavesOut(now) || agree(s.Was, now.Was) && agree(s.Want, now.Want))
}

// stored returns the plan as a file has it.
func (p Plan) stored() Plan {
	if p.Format != 5 && p.Format != 6 { // their digests and pins are of other kinds
		p.Format = Format
	}
	p.Tasks = slices.Clone(p.Tasks)
	p.Pins.Inputs = planinput.Without(p.Pins.Inputs, p.Withheld)
	p.Pins.Deferred = planinput.Without(p.Pins.Deferred, p.Withheld)
	for i, t := range p.Tasks {
		p.Tasks[i] = t.stored()
	}
	return p
}
