package interp

import (
	"path"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// This file has what a Go role needs of its play in order to stand in for the YAML that it was converted from.

// startsAt returns [Arrival.StartsAt].
func startsAt(w *walker, sc *scope) func(name string) bool {
	first := w.run.options.StartAt
	if w.started || first == "" {
		return nil
	}
	return func(name string) bool { return isFirstTask(first, name, sc) }
}

// isFirstTask reports whether the name of a task matches [Options.StartAt].
func isFirstTask(pattern, name string, sc *scope) bool {
	for _, name := range []string{name, sc.qualified(name)} {
		matches, _ := path.Match(pattern, name) // a name need not be a valid pattern
		if matches || name == pattern {
			return true
		}
	}
	return false
}

// moduleDefaults returns [Arrival.Defaults], which leaves out the arguments that change nothing.
func moduleDefaults(w *walker, sc *scope, view func(vars.Ranked) *vars.View) func(module string) (*jinja.Dict, error) {
	if len(sc.keywords.ModuleDefaults) == 0 {
		return nil
	}
	return func(module string) (*jinja.Dict, error) {
		c := &call{walker: w, scope: sc, task: &project.Task{Action: module, Module: module}}
		k := &keyword.Evaluator{View: view(vars.Ranked{})}
		all := &jinja.Dict{}
		for _, n := range c.defaults(k, w.run.modules[module]) {
			for name, v := range k.Mapping(&n).All {
				all.Set(name, v)
				if param, _ := name.(string); isOwnDefault(w.run.modules[module], param, v) {
					all.Delete(param)
				}
			}
		}
		return all, k.Err
	}
}

// noteFailedBuild prepares the play for the failure of a role's code. A rescue is written for the
// failures of the original's tasks, and for the variables that these have set by then.
func noteFailedBuild(c *call, work *GoWork) {
	if work.Refused {
		c.scope.rescuable = false
	} else if len(vars.Record(nil, work.Assigned.Assign)) > 0 {
		c.changeVars(work.Assigned.Assign)
	}
}

// isOwnDefault reports whether an argument only says what the module does without it.
func isOwnDefault(m module.Module, name string, v any) bool {
	p, _ := m.Param(name)
	switch usual := p.Default.(type) {
	case bool:
		given, ok := module.Bool(v)
		return ok && given == usual
	case string:
		return v == usual
	case int:
		return v == int64(usual)
	}
	return false
}
