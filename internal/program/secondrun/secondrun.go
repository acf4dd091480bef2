// Package secondrun finds the tasks of a host that undo each other's files, so that a second run changes the host again.
// It also tells what a second run finds once the recipe has been edited.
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

	// Outputs has what the probe prints in each later run, for each task that then has work to do or fails.
	Outputs map[int]string
}

// Conflict is a task that is in sync once it has run, but not at the end of any run.
type Conflict struct {
	Earlier int
	Later   int // the first task after which the earlier one differs

	// These say that the task's own path is absent once it has run.
	EarlierRemoves, LaterRemoves bool
}

// budget limits the work of a [Predictor], in predictions and kibibytes of their output. It is a few tenths of a second.
const budget = 5000

// maxConflicts limits those of one host, since each takes a test after every later task.
const maxConflicts = 5

// Predictor is for the hosts of one build. It remembers its last result, since most have the same tasks, and finds
// nothing more once it has used up its budget. The zero value is ready to use.
type Predictor struct {
	steps  []*step
	result Result
	spent  int
}

// Predict returns the result for tasks that all run, in that order, on one host. It skips those that are nil.
// The caller must not change the result.
func (p *Predictor) Predict(list []tasks.Task) Result {
	defer func() { _ = recover() }() // the run reports a panic for its task
	if p.spent > budget {
		return Result{}
	}
	steps := overlapping(stepsOf(list))
	if len(steps) == 0 {
		return Result{}
	}
	if !reflect.DeepEqual(steps, p.steps) {
		p.result = predict(newMachine(steps, &p.spent), steps)
		p.steps = steps
	}
	return p.result
}

func predict(m machine, steps []*step) Result {
	understood := map[*step]bool{} // they are in sync once they have run
	for _, s := range steps {
		m.apply(s)
		_, state := m.test(s)
		understood[s] = state == inSync
	}
	undone := func() []*step {
		return slices.DeleteFunc(slices.Clone(steps), func(s *step) bool { return !understood[s] || !m.differs(s) })
	}
	if len(undone()) == 0 {
		return Result{}
	}
	m.run(steps) // some tasks only need a second run, such as one that gives new files an owner
	lasting := undone()
	if len(lasting) == 0 {
		return Result{}
	}
	r := Result{Outputs: map[int]string{}}
	for _, s := range steps {
		if output, state := m.test(s); state == different && understood[s] {
			r.Outputs[s.position] = output
		}
		m.apply(s)
	}
	r.Conflicts = conflicts(newMachine(steps, m.spent), steps, lasting[:min(len(lasting), maxConflicts)])
	return r
}

// conflicts repeats the first run, to see which step undoes each of those that end up undone.
func conflicts(m machine, steps, undone []*step) (all []Conflict) {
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
