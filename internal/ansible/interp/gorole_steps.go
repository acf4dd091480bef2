package interp

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// The modules of a typed task, and of Host.After.
const (
	goTask  = "Go task"
	goAfter = "Go branch"
)

// goStep is the [project.Keywords.Code] of a task that stands for a step of a Go role.
type goStep struct {
	*program.Step
	of        *translator
	assigned  *vars.Ranked // see [GoWork.AssignedBefore]; may be nil
	section   section
	endsChain bool // see [limitChain]

	notify []value.Node // besides the handlers that its tasks name or inherit
	own    *vars.Ranked // the variables of a step in YAML; nil for others
	output bool         // see [GoYAML]
	follow [][]string   // the tags of what it reacts to
	key    string       // is the same on all hosts, even if they differ in the steps before it
	turn   turn
}

// section is the part of a block that has a step. Of nested ones, the highest counts.
type section int

const (
	inBody section = iota
	inAlways
	inRescue // or in Rollback
)

// translator turns the steps of one use of a Go role into tasks.
type translator struct {
	run     *Run
	work    *GoWork
	role    *project.Role
	selects func(tags []string) bool // given those that the role inherits
	at      string                   // the role's position
	built   *builtSteps              // nil unless the steps are applied

	depth          int                            // how many functions of Host.After lead to the steps
	assignedBefore map[*program.Step]*vars.Ranked // of the work, or of the innermost of those

	section    section
	seen       map[value.Place]*turns
	conditions []*project.Task  // see [translator.condition]
	imported   project.Included // the handlers and the roles that steps in YAML bring
	err        error
}

func (w *walker) translator(work *GoWork, sc *scope) *translator {
	inherited := (&keyword.Evaluator{View: w.quietVariables(sc, nil)}).Tags(sc.keywords.Tags)
	filter := w.filter
	return &translator{
		run: w.run, work: work, role: sc.role(), at: fmt.Sprint(w.placeOf(sc)), seen: map[value.Place]*turns{},
		assignedBefore: work.AssignedBefore,
		selects:        func(tags []string) bool { return filter.Selects == nil || filter.Selects(extend(inherited, tags...)) },
	}
}

// plain keeps a text from being a template. A title may quote what a host has printed.
func plain(text string) string {
	if !jinja.IsTemplate(text) {
		return text
	}
	return strings.ReplaceAll(text, "{", "{ ")
}

func (t *translator) refuse(s *program.Step, why string) {
	t.err = errors.Join(t.err, t.work.Place(s).Errorf("%s: %s", s.Title, why))
}

// tasks translates a list of steps. Follow has the tags of the steps that they react to.
func (t *translator) tasks(steps []*program.Step, follow [][]string) (list []*project.Task) {
	for _, s := range steps {
		switch task := t.start(s, follow); {
		case s.Kind == program.Try:
			list = append(list, t.block(task, s.Block, follow))
		case s.Kind == program.Handler: // of Host.Flush
			task.Name = t.work.Names[s]
			task.Action = "meta"
			task.Module = "meta"
			task.Args = []value.Node{vars.Written(jinja.DictOf(project.FreeForm, "flush_handlers"))}
			list = append(list, task)
		case s.Kind == program.After:
			code := task.Code.(*goStep)
			for source := range program.Walk(slices.Concat(t.work.Steps, steps)...) {
				if source.Name == s.Branch.Of {
					code.follow = extend(follow, t.work.Tags(source)...)
					source.Quiet = true
				}
			}
			task.Action = goAfter
			task.Module = goAfter
			task.Tags = t.tags(s, code.follow)
			list = append(list, task)
		case s.Kind == program.Barrier:
			t.refuse(s, "a role that a playbook calls cannot have a barrier; use two roles, or two plays")
		case s.Query != nil:
			t.refuse(s, "a role that a playbook calls cannot have a deferred task; use Host.After, or hostvars")
		case s.Kind == program.Stream:
			list = append(list, t.written(task, s))
		default:
			task.Action = goTask
			task.Module = goTask
			list = append(list, task)
		}
	}
	return list
}

// start returns a task with the keywords that stand for a step's options.
func (t *translator) start(s *program.Step, follow [][]string) *project.Task {
	task := &project.Task{}
	code := &goStep{Step: s, of: t, follow: follow, assigned: t.assignedBefore[s], section: t.section}
	task.Name = cmp.Or(t.work.Names[s], plain(s.Title))
	task.Place = t.work.Place(s)
	task.Code = code
	task.Place.File = t.run.Loader.Shown(task.Place.File)
	code.turn = addTurn(t.seen, task.Place, callData(s))
	code.key = fmt.Sprint(t.at, task.Place.Line, code.turn.index+1)
	task.Tags = t.tags(s, follow)
	task.Become = becomes(t.work)
	for _, m := range s.Notify {
		code.notify = append(code.notify, vars.Written(plain(m.Name)).At(task.Place))
	}
	if s.If != nil {
		t.conditions = append(t.conditions, t.condition(s.If))
	}
	if s.IgnoreFailure {
		task.IgnoreErrors = new(vars.Written(true))
	}
	if s.On != nil {
		t.delegate(task, s)
	}
	if s.User != "" { // the inventory would override a keyword
		task.Vars = new(vars.Written(jinja.DictOf("ansible_become", true, "ansible_become_user", s.User)))
	}
	return task
}

func (t *translator) delegate(task *project.Task, s *program.Step) {
	name := s.On.Name
	_, listed := t.run.options.Inventory.Host(name)
	task.Become = nil
	switch {
	case s.On.Connection.Kind == inventory.Local:
		task.Become = new(vars.Written(false))
		if !listed {
			name = t.run.options.Localhost.Name
		}
	case !listed:
		t.refuse(s, "a role that a playbook calls can only delegate to a host of the inventory, or to the control node")
	}
	task.DelegateTo = new(vars.Written(name))
}

// tags returns those of a step. It runs if any call that has added it is selected, or any step
// that it follows.
func (t *translator) tags(s *program.Step, follow [][]string) (nodes []value.Node) {
	sets := t.work.Tags(s)
	for _, other := range follow {
		sets = extend(sets, extend(sets[0], other...))
	}
	for _, tag := range sets[max(slices.IndexFunc(sets, t.selects), 0)] {
		nodes = append(nodes, vars.Written(tag))
	}
	return nodes
}

func (t *translator) block(task *project.Task, b *program.Block, follow [][]string) *project.Task {
	body := t.tasks(b.Body, follow)
	for s := range program.Walk(b.Body...) {
		if s.Kind != program.Try {
			follow = extend(follow, t.work.Tags(s)...)
		}
	}
	defer func(outer section) { t.section = outer }(t.section)
	always := max(t.section, inAlways)
	t.section = inRescue
	rescue := t.tasks(b.Rescue, follow)
	if len(rescue) == 0 && b.Recovers {
		rescue = []*project.Task{{Block: &project.Block{}}}
	}
	if len(rescue) > 0 && !b.Recovers {
		again := &project.Task{Action: "fail", Module: "fail"}
		again.Name = "rolled back"
		again.Place = rescue[0].Place
		again.Tags = t.tags(task.Code.(*goStep).Step, follow)
		again.Args = []value.Node{{Kind: value.Mapping, Pairs: []value.Entry{
			value.Pair(again.Place, "msg", value.Node{Place: again.Place, Kind: value.Text, Text: "{{ ansible_failed_result.msg | default('a task has failed') }}"}),
		}}}
		rescue = append(rescue, again)
	}
	t.section = always
	return &project.Task{
		Keywords: project.Keywords{Place: task.Place},
		Block:    &project.Block{Tasks: body, Rescue: rescue, Always: t.tasks(b.Always, follow)},
	}
}

// enterStep is the part of [scope.enter] for a task that stands for a step.
func (sc *scope) enterStep(own *project.Keywords) {
	code, ok := own.Code.(*goStep)
	if ok {
		sc.steps = extend(sc.steps, placedStep{code, len(sc.position)})
		if code.own != nil {
			sc.locals = withLocals(sc.locals, code.own.Locals)
		}
	}
	for _, s := range sc.steps {
		if len(own.Notify) > 0 || s.goStep == code {
			sc.keywords.Notify = extend(sc.keywords.Notify, s.notify...)
		}
	}
}

// placedStep is a step around a scope, with the length of its position.
type placedStep struct {
	*goStep
	depth int
}

// sharedID is like [scope.id], but the same for the hosts that reach one line of a Go role.
func (sc *scope) sharedID() string {
	at := sc.sharedPosition()
	if sc.inFlush != nil {
		return sc.inFlush.id(at)
	}
	if len(sc.steps) == 0 || sc.handler {
		return idOf(at)
	}
	s := sc.steps[len(sc.steps)-1]
	return fmt.Sprint(s.key, at[min(s.depth, len(at)):])
}

// arrivalKey is the [walker.taskKey] with which a host reaches a task that runs once. In a Go role or a handler,
// hosts may have it at different positions, so that follows on a second line.
func (w *walker) arrivalKey(t *project.Task, sc *scope) string {
	if len(sc.steps) == 0 && sc.inFlush == nil {
		return w.taskKey(t, sc)
	}
	return w.taskKey(t, sc) + "\n" + idOf(w.placeOf(sc))
}

// splitArrival is the inverse of [walker.arrivalKey].
func splitArrival(arrival string) (key string, position []int) {
	key, id, _ := strings.Cut(arrival, "\n")
	for part := range strings.FieldsFuncSeq(id, func(r rune) bool { return r == '.' }) {
		n, _ := strconv.Atoi(part)
		position = append(position, n)
	}
	return key, position
}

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
