package interp

import (
	"cmp"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
)

// GoYAML is a task or a handler that a Go role has in YAML. It runs like one in the role's files.
type GoYAML struct {
	*project.Included // Tasks has only that one
	Vars              vars.Ranked
	Output            bool // its step prints what it would register
}

// HandlerName returns the name by which the host's records know a handler.
func (y *GoYAML) HandlerName() string { return handlerName(y.Tasks[0]) }

// written makes a block of a task that stands for YAML, so that this inherits the step's options.
func (t *translator) written(task *project.Task, s *program.Step) *project.Task {
	y := t.work.YAML(s)
	task.Block = (&project.Block{})
	if y == nil {
		t.refuse(s, "in a role that a playbook calls, use playbook.Task with import_role instead")
		return task
	}
	inner := y.Tasks[0]
	code := task.Code.(*goStep)
	code.own = &y.Vars
	code.output = y.Output
	if s.Timeout > 0 {
		task.Timeout = new(vars.Written(int64((s.Timeout + time.Second - 1) / time.Second)))
	}
	if s.Attempts > 1 && (inner.Block != nil || t.run.actions[inner.Module].includes) {
		t.refuse(s, "a block, an import or an include cannot be retried")
	} else if s.Attempts > 1 {
		inner = new(*inner)
		inner.Retries = new(vars.Written(s.Attempts - 1))
		inner.Delay = new(vars.Written(cmp.Or(s.Delay, time.Second).Seconds()))
	}
	task.Block.Tasks = []*project.Task{inner}
	t.imported.Handlers = slices.Concat(t.imported.Handlers, y.Handlers)
	t.imported.Public = slices.Concat(t.imported.Public, y.Public)
	return task
}

// including returns some of the translated tasks with what they import.
func (t *translator) including(list []*project.Task) *project.Included {
	return &project.Included{Tasks: list, Handlers: t.imported.Handlers, Public: t.imported.Public}
}

// writtenHandler returns a handler in YAML, given the task that stands for it.
func writtenHandler(task *project.Task, y *GoYAML) *project.Task {
	h := *y.Tasks[0]
	own := y.Vars
	own.Locals = withLocals(own.Set, own.Locals)
	own.Set = nil // a flush may come before the role has assigned them
	own.Vars.Pairs = slices.Concat(own.Vars.Pairs, own.Included.Pairs)
	own.Included.Pairs = nil
	code := task.Code.(*goStep)
	code.own = &own
	h.Code = code
	h.Become = cmp.Or(h.Become, task.Become)
	if h.Name == "" || jinja.IsTemplate(h.Name) { // steps notify it as it is written
		h.Listen = extend(h.Listen, vars.Written(task.Name))
	}
	if h.Name == "" {
		h.Name = task.Name
	}
	return &h
}

// assignFor gives the host the variables that the role had assigned when it added a step.
func (w *walker) assignFor(code *goStep) {
	for _, assigned := range []*vars.Ranked{code.assigned, code.own} {
		if assigned != nil && len(vars.Record(nil, assigned.Assign)) > 0 {
			w.changeVars(assigned.Assign)
		}
	}
}
