package interp

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord/prune"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

// LeaveOut keeps what a flow of the play would manage, for a host that has not started it. A flow of a [Frame]
// that has no task stands for the frame's handlers.
func (p *Play) LeaveOut(host string, step *program.Step, to *prune.Description) {
	w := &walker{Play: p, host: host, roles: roleSet{public: p.tree.Public}, state: p.run.vars.State(host)}
	d := describer{walker: w, to: to}
	call := step.Flow.Call
	switch {
	case call == nil:
		_ = w.readVarsFiles(p.scope()) // without them, more paths are unknown
		for _, t := range slices.Concat(p.tree.PreTasks, p.tree.Roles, p.tree.Tasks, p.tree.PostTasks, p.tree.Handlers) {
			d.unreached(t, p.scope())
		}
	case p.single != nil:
		t := *p.tree.Tasks[0]
		if !jinja.IsTemplate(step.Title) { // as in [Play.Call]
			t.Name = step.Title
		}
		d.unreached(&t, p.scope())
	default:
		d.unreachedInFrame(call)
	}
}

func (d describer) unreachedInFrame(call *program.Call) {
	w := d.walker
	f := call.Frame.(*Frame)
	w.inRecipe = &recipePosition{frame: f, around: &program.Surroundings{}}
	if s, isTask := call.Source.(*Single); isTask {
		w.roles.publish(s.public)
		for _, t := range append([]*project.Task{s.Task}, s.handlers...) {
			d.unreached(t, s.handlerScope(w)) // it has what the role has assigned
		}
		return
	}
	for _, s := range f.declared {
		d.unreached(s.Task, s.handlerScope(w))
	}
}

// unreached is like [describer.leaveOut]. A task in Go has no key in common with one in YAML, so a path that
// cannot be evaluated may be that of any.
func (d describer) unreached(t *project.Task, outer *scope) {
	w := d.walker
	d.leaveOut(t, outer, false)
	w.forEachWithin(t, outer, func(found foundTask) {
		onlyReads := len(found.task.ChangedWhen) == 0 && w.run.neverChanges(found.task)
		if onlyReads || found.task.Block != nil || w.run.actions[found.task.Module].run != nil {
			return
		}
		view := inertVariables(w, found.scope, nil)
		isUnknownPath := func(e value.Entry) bool {
			if !slices.Contains([]string{"", "dest", "path", "destfile"}, e.Key) {
				return false
			}
			_, err := view.Value(e.Value)
			return err != nil && patternOf(view, e.Value) == nil
		}
		if slices.ContainsFunc(namingArguments(found.task), isUnknownPath) {
			d.to.MayManage(effects.Wildcard)
		}
	})
}
