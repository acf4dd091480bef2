package interp

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
)

// foundTask is a task that a play may run, as it is known before the run.
type foundTask struct {
	task     *project.Task
	scope    *scope // with the task's own keywords
	selected bool   // by the run's tags
	opaque   bool   // it includes something that cannot be read yet
}

// visitor is the state of [Play.forEachTask].
type visitor struct {
	play   *Play
	loader *project.Loader
	visit  func(foundTask)
	visits int
}

// forEachTask visits the play's tasks and handlers, and those of the includes with constant names.
func (p *Play) forEachTask(loader *project.Loader, visit func(foundTask)) {
	s := &visitor{play: p, loader: loader, visit: visit}
	t := p.tree
	s.tasks(slices.Concat(t.PreTasks, t.Roles, t.Tasks, t.PostTasks), p.scope(), true)
	s.handlers(t.Handlers, p.scope(), true)
}

func (s *visitor) handlers(tasks []*project.Task, outer *scope, selected bool) {
	sc := *outer
	sc.handler = true
	s.tasks(tasks, &sc, selected)
}

func (s *visitor) tasks(tasks []*project.Task, outer *scope, selected bool) {
	for _, t := range tasks {
		s.visits++
		if s.visits > project.MaxTasks { // includes can multiply
			return
		}
		sc := outer.enterBlock(t)
		v := foundTask{task: t, scope: sc, selected: selected && s.selects(sc)}
		if t.Block != nil {
			s.visit(v)
			s.tasks(slices.Concat(t.Block.Tasks, t.Block.Rescue, t.Block.Always), sc, selected)
		} else if s.play.includes(t) {
			s.include(v, outer)
		} else {
			s.visit(v)
		}
	}
}

func (s *visitor) selects(sc *scope) bool {
	if sc.handler || s.play.selects == nil {
		return true
	}
	var tags []string
	for _, tag := range sc.keywords.Tags {
		if tag.IsTemplate() {
			return true
		}
		tags = append(tags, tag.Text)
	}
	return s.play.selects(tags)
}

func (s *visitor) include(v foundTask, outer *scope) {
	t := v.task
	if slices.Contains(outer.followedIncludes, t.Place) { // a recursion adds nothing
		return
	}
	from := (&call{walker: &walker{Play: s.play}, task: t, scope: v.scope}).origin()
	options, constant := t.RoleOptions()
	var included *project.Included
	switch name := t.Target(); { // an earlier task may yet write what fails to load
	case !constant || name.IsTemplate() || s.play.isGoInclude(t):
	case t.Module == "include_role":
		included, _ = s.loader.Role(name.Text, options, from)
	default:
		included, _ = s.loader.Tasks(name.Text, from)
	}
	v.opaque = included == nil
	s.visit(v)
	if v.opaque {
		return
	}
	sc := outer.below()
	if t.Apply != nil {
		sc = sc.enter(t.Apply)
	}
	sc.params = extendBy(sc.params, t.Vars)
	sc.followedIncludes = extend(sc.followedIncludes, t.Place)
	s.tasks(included.Tasks, sc, v.selected)
	s.handlers(included.Handlers, sc, v.selected)
}
