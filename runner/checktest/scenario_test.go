package checktest_test

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
)

// scenario is one generated case: the hosts' state, and the work to do on them.
type scenario struct {
	start     []string // shell commands, run in each host's directory
	converged bool     // the work has been applied once
	drift     []string // shell commands that follow that
	stateOnly bool     // all tasks describe the state of files
	unmodeled bool     // tasks have effects that no forecast knows, so a provisional result may not hold

	stages   []stage
	handlers []step
}

// stage is a play of a playbook, or a stage of a recipe.
type stage struct {
	hosts   []string
	steps   []step
	options []option // of a play
}

// step is a task, or a block of steps.
type step struct {
	name    string
	action  string                       // in a playbook: the module and its arguments
	task    func(host string) tasks.Task // in a recipe
	options []option

	block, rescue, always []step
}

// option is a keyword of a playbook, or its equivalent in a recipe.
type option struct{ key, value string }

func (s *step) set(key, value string) { s.options = append(s.options, option{key, value}) }

// rescuersBefore returns the names of a playbook's tasks that are in a rescue, up to the task with a title.
// In a play with batches, that is all of them.
func (s scenario) rescuersBefore(title string) (names []string) {
	reached, batches := false, false
	var walk func(steps []step, rescuing bool)
	walk = func(steps []step, rescuing bool) {
		for _, st := range steps {
			reached = reached || strings.HasPrefix(title, st.name)
			if rescuing && (!reached || batches) && st.action != "" {
				names = append(names, st.name)
			}
			walk(st.block, rescuing)
			walk(st.rescue, true)
			walk(st.always, rescuing)
		}
	}
	for _, st := range s.stages {
		batches = !reached && slices.ContainsFunc(st.options, func(o option) bool { return o.key == "serial" })
		walk(st.steps, false)
	}
	return names
}

// shrink returns a scenario that still fails, and from which no single part can be removed.
func shrink(s scenario, fails func(scenario) bool) scenario {
	// Each pass goes on where it has removed something, instead of trying the same parts again.
	for progress := true; progress; {
		progress = false
		for i := 0; ; {
			candidates := s.smaller()
			if i >= len(candidates) {
				break
			}
			if fails(candidates[i]) {
				s, progress = candidates[i], true
			} else {
				i++
			}
		}
	}
	return s
}

// smaller returns the scenarios that lack one part of this one.
func (s scenario) smaller() (all []scenario) {
	add := func(edit func(*scenario)) {
		c := s
		edit(&c)
		all = append(all, c)
	}
	if s.converged {
		add(func(c *scenario) { c.converged, c.drift = false, nil })
	}
	for i, st := range s.stages {
		if len(s.stages) > 1 {
			add(func(c *scenario) { c.stages = splice(s.stages, i) })
		}
		if len(st.hosts) > 1 {
			add(func(c *scenario) { c.stages = splice(s.stages, i, stage{st.hosts[:1], st.steps, st.options}) })
		}
		for _, steps := range smallerSteps(st.steps) {
			add(func(c *scenario) { c.stages = splice(s.stages, i, stage{st.hosts, steps, st.options}) })
		}
	}
	for i := range s.drift {
		add(func(c *scenario) { c.drift = splice(s.drift, i) })
	}
	for i := range s.start {
		add(func(c *scenario) { c.start = splice(s.start, i) })
	}
	return all
}

// smallerSteps returns the lists that lack one part of this one. None is empty.
func smallerSteps(steps []step) (all [][]step) {
	if len(steps) > 1 {
		for i := range slices.Backward(steps) {
			all = append(all, splice(steps, i))
		}
	}
	for i, s := range steps {
		add := func(edit func(*step)) {
			c := s
			edit(&c)
			all = append(all, splice(steps, i, c))
		}
		if s.block != nil {
			all = append(all, splice(steps, i, slices.Concat(s.block, s.rescue, s.always)...))
		}
		if s.rescue != nil {
			add(func(c *step) { c.rescue = nil })
		}
		if s.always != nil {
			add(func(c *step) { c.always = nil })
		}
		for _, less := range smallerSteps(s.block) {
			add(func(c *step) { c.block = less })
		}
		for _, less := range smallerSteps(s.rescue) {
			add(func(c *step) { c.rescue = less })
		}
		for _, less := range smallerSteps(s.always) {
			add(func(c *step) { c.always = less })
		}
		for j := range s.options {
			add(func(c *step) { c.options = splice(s.options, j) })
		}
	}
	return all
}

// splice returns a copy of the list with other elements, or none, in the place of one.
func splice[T any](list []T, i int, with ...T) []T {
	return slices.Concat(list[:i], with, list[i+1:])
}
