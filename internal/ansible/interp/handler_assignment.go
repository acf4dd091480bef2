package interp

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// If a run fails while a handler is pending, the next one may have two values for a variable: the one
// in the handler's record, and the one that it has set itself.
//
//	- {set_fact: {port: 8080}}
//	- {command: ./migrate, register: migration, notify: restart}
//
// The new port is the right one, since an edit may be the fix. The new result of the command is not:
// it no longer tells what was changed. The walker keeps its assignments to tell the two kinds apart.

// assignment is a task that has set variables, by set_fact or register. The assignments of a play
// form an immutable list, the latest first, which lookaheads share.
type assignment struct {
	task    *project.Task
	scope   *scope
	earlier *assignment
}

func (a *assignment) registers(name string) bool {
	if a.task.Register == nil {
		return false
	}
	_, projected := a.task.Register.Get(name)
	return projected || a.task.Register.Text == name
}

func (a *assignment) sets(name string) bool {
	return a.registers(name) || a.task.Module == "set_fact" && hasKey(a.task.Args, name)
}

// names returns the variables that it sets.
func (a *assignment) names() (all []string) {
	var mappings []value.Node
	if a.task.Module == "set_fact" {
		mappings = slices.Clip(a.task.Args)
	}
	if a.task.Register != nil {
		all = append(all, a.task.Register.Text)
		mappings = append(mappings, *a.task.Register)
	}
	for _, m := range mappings {
		for _, e := range m.Pairs {
			all = append(all, e.Key)
		}
	}
	return all
}

// find returns the latest assignment of a variable, or nil.
func (a *assignment) find(name string) *assignment {
	for a != nil && !a.sets(name) {
		a = a.earlier
	}
	return a
}

func hasKey(mappings []value.Node, key string) bool {
	return slices.ContainsFunc(mappings, func(n value.Node) bool {
		_, has := n.Get(key)
		return has
	})
}

// noteAssignment follows a task that has run. What it has set replaces the values that notified
// handlers have inherited from a failed run.
func (w *walker) noteAssignment(t *project.Task, sc *scope) {
	if t.Register == nil && t.Module != "set_fact" {
		return
	}
	w.assignments = &assignment{task: t, scope: sc, earlier: w.assignments}
	if w.ahead == nil {
		w.run.assigned.add(w.assignments)
	}
	for i, h := range w.handlers {
		if h.inherited == nil {
			continue
		}
		rest := &jinja.Dict{}
		for name, v := range h.inherited.All {
			if !w.assignments.sets(name.(string)) {
				rest.Set(name, v)
			}
		}
		w.handlers[i].inherited = rest
	}
}

// isRepeatable reports whether a later run sets a variable to the same effect, so that its value can
// replace this run's. That is not so if the value tells what this run has changed, or which use of a
// role it is in. Only this assignment and the earlier ones count.
func (a *assignment) isRepeatable(w *walker, name string) bool {
	a = a.find(name)
	if a == nil {
		return false
	}
	if a.registers(name) && !w.run.neverChanges(a.task) {
		return false
	}
	if a.task.Loop != nil || a.earlier.find(name) != nil {
		return false
	}
	view := w.quietVariables(a.scope, nil)
	read := map[string]bool{}
	for _, n := range a.task.Args {
		view.Mention(read, n, false)
	}
	for _, n := range a.scope.keywords.When {
		view.Mention(read, n, true)
	}
	for other := range read {
		_, local := a.scope.locals.Lookup(other)
		if local || view.Extra(other) || hasKey(a.scope.params, other) {
			return false
		}
		_, set := w.state.Set(other)
		if set && other != name && !a.earlier.isRepeatable(w, other) {
			return false
		}
	}
	return true
}
