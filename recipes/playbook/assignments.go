package playbook

import (
	"reflect"
	"slices"

	ansible "github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/program"
)

// assignments records what a Go role has assigned by the time that it adds each step. The play gets
// the values in that order, so a rescue sees those from before the step that has failed.
type assignments struct {
	added []assignment
	last  []ansible.Edit
}

type assignment struct {
	step   program.Caller
	values *ansible.Ranked // nil if they are those of the previous step
}

func (a *assignments) add(step program.Caller, values ansible.Ranked) {
	next := assignment{step: step}
	edits := ansible.Record(nil, values.Assign)
	if !reflect.DeepEqual(edits, a.last) {
		next.values = &values
		a.last = edits
	}
	a.added = append(a.added, next)
}

// before returns the values to assign before each step at which they have changed.
func (a *assignments) before(steps []*program.Step) map[*program.Step]*ansible.Ranked {
	all := map[*program.Step]*ansible.Ranked{}
	rest := a.added
	for s := range program.Walk(steps...) {
		n := 1 + slices.IndexFunc(rest, func(next assignment) bool { return next.step == s.Caller })
		if s.Kind == program.Try {
			continue
		}
		for _, next := range rest[:n] {
			if next.values != nil {
				all[s] = next.values
			}
		}
		rest = rest[n:]
	}
	return all
}
