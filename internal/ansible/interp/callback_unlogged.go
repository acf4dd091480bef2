package interp

import (
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/value"
)

// unloggedVariables returns the variables that only tasks with no_log mention. No output shows them, so callbacks
// must not find them in a play either.
func unloggedVariables(plays []*Play) map[string]bool {
	names := map[string]bool{}
	shown := map[string]bool{}
	for _, p := range plays {
		hidden, others := p.mentionedByTasks()
		maps.Copy(names, hidden)
		maps.Copy(shown, others)
	}
	maps.DeleteFunc(names, func(name string, _ bool) bool { return shown[name] })
	return names
}

// mentionedByTasks returns the variables that the play's tasks with no_log may pass on, and those of its other tasks.
func (p *Play) mentionedByTasks() (hidden, others map[string]bool) {
	hidden = map[string]bool{}
	others = map[string]bool{}
	view := p.view()
	p.forEachTask(p.run.quietLoader(nil), func(v foundTask) {
		if v.task.Block != nil {
			return
		}
		names := others
		if observe.MayHide(&v.scope.keywords) {
			names = hidden
		}
		passed := slices.Concat(v.task.Args, v.scope.keywords.Environment, v.scope.vars, v.scope.params)
		if v.task.Loop != nil {
			passed = append(passed, v.task.Loop.Items)
		}
		view.Mention(names, value.Node{Kind: value.List, Items: passed}, false)
	})
	return hidden, others
}
