package interp

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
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
// is not known may be that of any.
func (d describer) unreached(t *project.Task, outer *scope) {
	w := d.walker
	d.leaveOut(t, outer, true)
	w.forEachWithin(t, outer, func(found foundTask) {
		t := found.task
		onlyReads := len(t.ChangedWhen) == 0 && w.run.neverChanges(t)
		if onlyReads || onlyRemoves(t) || t.Block != nil || w.run.actions[t.Module].run != nil {
			return
		}
		for _, e := range namingArguments(t) {
			if isPathOf(t, e.Key) && isUnknownPath(inertVariables(w, found.scope, nil), t, e.Value) {
				d.to.MayManage(effects.Wildcard)
			}
		}
	})
}

func onlyRemoves(t *project.Task) bool {
	return t.Module == "file" && argumentOf(t, "state").Text == "absent"
}

// isPathOf reports whether a parameter may name a file on the host. An empty one is a template of several.
func isPathOf(t *project.Task, param string) bool {
	switch param {
	case "name":
		return slices.Contains([]string{"file", "lineinfile", "blockinfile", "replace"}, t.Module)
	case "src":
		return t.Module == "file" || hasKey(t.Args, "remote_src")
	}
	return slices.Contains([]string{"", "dest", "path", "destfile", "sysctl_file"}, param)
}

// isUnknownPath is also true where a default takes the place of a loop's item, or of a variable that has not been set.
func isUnknownPath(view *vars.View, t *project.Task, path value.Node) bool {
	_, err := view.Value(path)
	if err != nil {
		return patternOf(view, path) == nil
	}
	item := "item"
	if t.Loop != nil && t.Loop.Var != nil {
		item = t.Loop.Var.Text
	}
	readsItem := t.Loop != nil && jinja.IsTemplate(path.Text) && strings.Contains(path.Text, item)
	return readsItem || view.Marks().Has(unstable)
}
