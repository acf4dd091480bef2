// Package secondrun finds the tasks of a host that undo each other's files, so that a second run changes the host again.
//
// It needs no host. It applies the model of each task to a blank machine, as check mode does to a real one, and plans
// the tasks from the result. Of a task without a model, it only knows whether that creates its path. It ignores scripts.
package secondrun

import (
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/tasks"
)

// Result is what the tasks leave for a second run. It refers to them by their positions in the list.
type Result struct {
	Conflicts []Conflict // in the order of their later tasks

	// Outputs has what the probe prints in the second run, for each task that then has work to do or fails.
	Outputs map[int]string
}

// Conflict is a task that is in sync once it has run, but not at the end of the run.
type Conflict struct {
	Earlier int
	Later   int // the first task after which the earlier one differs

	// These say that the task's own path is absent once it has run.
	EarlierRemoves, LaterRemoves bool
}

// Predictor remembers its last result, since most hosts have the same tasks. The zero value is ready to use.
type Predictor struct {
	steps  []*step
	result Result
}

// Predict returns the result for tasks that all run, in that order, on one host. It skips those that are nil.
// The caller must not change the result.
func (p *Predictor) Predict(list []tasks.Task) Result {
	defer func() { _ = recover() }() // the run reports a panic for its task
	steps := overlapping(stepsOf(list))
	if len(steps) == 0 {
		return Result{}
	}
	if !reflect.DeepEqual(steps, p.steps) {
		p.result = predict(steps)
		p.steps = steps
	}
	return p.result
}

func predict(steps []*step) Result {
	m := newMachine(steps)
	var applied []*step
	for _, s := range steps {
		m.apply(s)
		if _, state := m.test(s); state == inSync {
			applied = append(applied, s)
		}
	}
	undone := slices.DeleteFunc(slices.Clone(applied), func(s *step) bool { return !m.differs(s) })
	if len(undone) == 0 {
		return Result{}
	}
	r := Result{Conflicts: conflicts(steps, undone), Outputs: map[int]string{}}
	for _, s := range steps {
		if output, state := m.test(s); state == different && slices.Contains(applied, s) {
			r.Outputs[s.position] = output
		}
		m.apply(s)
	}
	return r
}

// conflicts repeats the first run, to see which step undoes each of those that end up undone.
func conflicts(steps, undone []*step) (all []Conflict) {
	m := newMachine(steps)
	removes := map[*step]bool{}
	var watched []*step
	for _, later := range steps {
		m.apply(later)
		removes[later] = m.lacks(later)
		var left []*step
		for _, earlier := range watched {
			if m.differs(earlier) {
				all = append(all, Conflict{earlier.position, later.position, removes[earlier], removes[later]})
			} else {
				left = append(left, earlier)
			}
		}
		watched = left
		if slices.Contains(undone, later) {
			watched = append(watched, later)
		}
	}
	return all
}
