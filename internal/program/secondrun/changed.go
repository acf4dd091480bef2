package secondrun

import (
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// AfterChange takes the tasks of one host before and after an edit of its recipe. It returns what the probe prints for
// each new or edited task, by its position among the later ones. It leaves out those without a model, and those whose
// path no earlier task has. If the file is a guess, or if a script may have changed it, a task must have work to do.
func AfterChange(earlier, later []tasks.Task) map[int]string {
	defer func() { _ = recover() }() // the run reports a panic for its task
	all := slices.Concat(earlier, later)
	steps := stepsOf(all)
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
			since := all[byPath[s.path()][0].position:s.position]
			isInDoubt := m.madeUp[s.path()] || slices.ContainsFunc(since, isScript)
			output, state := m.test(s)
			hasWork := state == different && !(isInDoubt && s.fails(output))
			isDone := state == inSync && s.modeled && !isInDoubt && !m.lacks(s)
			if hasWork || isDone {
				outputs[s.position-len(earlier)] = output
			}
		}
		m.apply(s)
	}
	return outputs
}

func (s *step) fails(output string) bool {
	_, err := s.task.Plan(output)
	return err != nil
}

func isScript(t tasks.Task) bool {
	e, _ := effect.Of(t, "")
	return effect.Altering(e, false) == effect.Network
}
