package secondrun

import (
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/tasks"
)

// AfterChange takes the tasks of one host before and after an edit of its recipe. It returns what the probe prints for
// each new or edited task that has work to do or fails, by its position among the later ones. It leaves out those
// whose files no earlier task has, and those without a model.
func AfterChange(earlier, later []tasks.Task) map[int]string {
	defer func() { _ = recover() }() // the run reports a panic for its task
	steps := stepsOf(slices.Concat(earlier, later))
	isLater := func(s *step) bool { return s.position >= len(earlier) }
	byPath := map[string][]*step{}
	for _, s := range steps {
		if !isLater(s) {
			byPath[s.path()] = append(byPath[s.path()], s)
		}
	}
	isEdited := func(s *step) bool {
		others := byPath[s.path()]
		return isLater(s) && len(others) > 0 && !slices.ContainsFunc(others, func(o *step) bool { return reflect.DeepEqual(o.task, s.task) })
	}
	if !slices.ContainsFunc(steps, isEdited) {
		return nil
	}
	outputs := map[int]string{}
	m := newMachine(steps, new(int))
	for _, s := range steps {
		if isEdited(s) {
			output, state := m.test(s)
			if state == different {
				outputs[s.position-len(earlier)] = output
			}
		}
		m.apply(s)
	}
	return outputs
}
