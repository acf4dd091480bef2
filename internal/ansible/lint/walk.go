package lint

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/value"
)

// Walker visits the tasks of plays, and those of the includes whose names are constant.
type Walker struct {
	Loader *project.Loader

	// Selects reports whether the run selects a task with these tags. If nil, it selects all.
	Selects func(tags []string) bool

	// Go returns the tasks or the handlers that a Go role probably has. It may be nil.
	Go func(play *project.Play, role *project.Role, handlers bool) []*project.Task

	// Both may be nil. A visit lacks the leading conditions that hold. Guess returns the files
	// or roles that an include may mean by a template, and whether it means exactly those.
	holds func(condition value.Node) bool
	guess func(Visit) (names []string, exact bool)
}

// Visit is a task in its place: a call, a block or a role.
type Visit struct {
	*project.Task
	In       *project.Role // the role that it is part of; may be nil
	AllTags  []string      // its own and inherited ones, sorted; a template is not evaluated
	Handler  bool
	Selected bool // by the run's tags, as are the includes around it

	Defaults []value.Node // its own and inherited module_defaults, the outermost first
	Hidden   bool         // it may have no_log

	// Reached is set if nothing but its own condition or loop can keep it from running, and if
	// its failure would be the host's.
	Reached bool

	// Opaque is set for an include that is not followed, because its name is a template or
	// because of Err.
	Opaque bool
	Err    error

	roles   []*project.Role // around it, outermost first
	loops   []*project.Loop // its own and those of the includes around it
	guessed bool            // an include around it may not mean its file at all

	conditional, delegated bool // by an enclosing block; delegated also by its own keyword
}

// Certain reports whether the task runs on every host that has not failed.
func (v Visit) Certain() bool { return v.Reached && len(v.When) == 0 && v.Loop == nil }

// isGo reports whether the task stands for the tasks or the handlers of a Go role.
func (v Visit) isGo() bool {
	return v.In != nil && v.In.Go && (v.Module == project.GoRole || v.Module == project.GoHandlers)
}

// isTyped reports whether the task is written in Go.
func (v Visit) isTyped() bool { return v.Code != nil && strings.HasPrefix(v.Module, "Go ") }

// Walk visits the tasks of a play in order, and then its handlers.
func (w Walker) Walk(play *project.Play, visit func(Visit)) {
	k := walk{Walker: w, play: play, visit: visit, ran: map[string]bool{}, guesses: map[*project.Included]bool{}}
	top := frame{selected: true, certain: true}.with(k.unsettled(play.Keywords))
	for _, tasks := range [][]*project.Task{play.PreTasks, play.Roles, play.Tasks, play.PostTasks} {
		k.tasks(tasks, top)
	}
	top.handler, top.certain = true, false
	k.tasks(play.Handlers, top)
	for _, h := range k.handlers {
		k.tasks([]*project.Task{h}, top)
	}
}

type walk struct {
	Walker
	play     *project.Play
	visit    func(Visit)
	handlers []*project.Task // of includes
	ran      map[string]bool // the keys of roles that are certain to have run
	mayEnd   bool            // an earlier task may have ended the play
	visits   int
	guesses  map[*project.Included]bool // that have been visited
}

// frame is what a task inherits.
type frame struct {
	role                               *project.Role
	tags                               []string
	vars, defaults                     []value.Node
	includes                           []value.Place // that lead here
	handler, selected, certain, hidden bool

	roles   []*project.Role
	loops   []*project.Loop
	guessed bool

	conditional, delegated bool
}

func (f frame) with(k project.Keywords) frame {
	f.tags = slices.Clip(f.tags)
	for _, tag := range k.Tags {
		f.tags = append(f.tags, tag.Text)
	}
	if k.Vars != nil {
		f.vars = append(slices.Clip(f.vars), *k.Vars)
	}
	f.defaults, f.hidden = slices.Concat(f.defaults, k.ModuleDefaults), f.hidden || mayBeTrue(k.NoLog)
	f.conditional = f.conditional || len(k.When) > 0 || mayBeTrue(k.IgnoreErrors) || slices.ContainsFunc(k.Tags, value.Node.IsTemplate)
	f.certain, f.delegated = f.certain && !f.conditional, f.delegated || k.DelegateTo != nil || k.Connection != nil
	return f
}

func mayBeTrue(n *value.Node) bool {
	if n == nil {
		return false
	}
	b, ok := value.ParseBool(n.Text)
	return b || !ok
}

// unsettled returns keywords without the leading conditions that are known to hold.
func (k *walk) unsettled(w project.Keywords) project.Keywords {
	for k.holds != nil && len(w.When) > 0 && k.holds(w.When[0]) {
		w.When = w.When[1:]
	}
	return w
}

func (k *walk) tasks(tasks []*project.Task, outer frame) {
	for _, t := range tasks {
		k.visits++
		if k.visits > project.MaxTasks { // includes can multiply
			return
		}
		if w := k.unsettled(t.Keywords); len(w.When) < len(t.When) {
			t = new(*t)
			t.Keywords = w
		}
		unconditional := t.Keywords
		unconditional.When = nil
		f := outer.with(unconditional)
		v := Visit{Task: t, In: f.role, AllTags: slices.Compact(slices.Sorted(slices.Values(f.tags))), Handler: f.handler}
		v.Selected = f.selected && (f.handler || k.Selects == nil || k.Selects(v.AllTags))
		v.Defaults, v.Hidden, v.conditional, v.delegated = f.defaults, f.hidden, f.conditional, f.delegated
		v.roles, v.loops, v.guessed = f.roles, f.loops, f.guessed
		if t.Loop != nil {
			v.loops = append(slices.Clip(v.loops), t.Loop)
		}
		v.Reached = f.certain && v.Selected && !k.mayEnd
		switch {
		case t.Block != nil:
			k.block(v, outer.with(t.Keywords))
		case t.Module == "include_tasks" || t.Module == "include_role":
			k.include(v, outer)
		case v.isGo():
			v.Opaque = true
			k.visit(v)
			if k.Go != nil {
				f.certain, f.guessed = false, true
				k.tasks(k.Go(k.play, v.In, v.Module == project.GoHandlers), f)
			}
		default:
			k.visit(v)
			k.mayEnd = k.mayEnd || v.Selected && t.Module == "meta" && !slices.Contains([]string{"flush_handlers", "noop", "reset_connection", "clear_facts"}, t.Target().Text)
		}
	}
}

func (k *walk) block(v Visit, f frame) {
	if r := v.Role; r != nil {
		if k.ran[r.Key] && !f.handler {
			return
		}
		f.role, f.roles = r, append(slices.Clip(f.roles), r)
		if r.Params != nil {
			f.vars = append(slices.Clip(f.vars), *r.Params)
		}
		if r.Key != "" && v.Certain() {
			defer func() { k.ran[r.Key] = true }()
		}
	}
	k.visit(v)
	uncertain := f
	uncertain.certain = false
	if len(v.Block.Rescue) > 0 {
		k.tasks(v.Block.Tasks, uncertain)
	} else {
		k.tasks(v.Block.Tasks, f)
	}
	k.tasks(v.Block.Rescue, uncertain)
	k.tasks(v.Block.Always, f)
}

// include visits an include and its tasks, which inherit only its variables and what it applies.
func (k *walk) include(v Visit, outer frame) {
	f := outer.with(project.Keywords{Vars: v.Vars})
	f.selected, f.certain, f.includes = v.Selected, v.Certain(), append(slices.Clip(f.includes), v.Place)
	f.loops = v.loops
	if v.Apply != nil {
		f = f.with(*v.Apply)
	}
	from := project.Origin{Play: k.play, Role: f.role, File: v.Place.File, Vars: f.vars, Handlers: f.handler}
	options, constant := v.RoleOptions()
	load := func(name string) (*project.Included, error) {
		if v.Module == "include_role" {
			return k.Loader.Role(name, options, from)
		}
		return k.Loader.Tasks(name, from)
	}
	var all []*project.Included
	switch name := v.Target(); {
	case slices.Contains(outer.includes, v.Place): // it recurses
		v.Opaque = !constant || name.IsTemplate()
	case constant && !name.IsTemplate():
		var included *project.Included
		included, v.Err = load(name.Text)
		all, v.Opaque = append(all, included), v.Err != nil
	case k.guess == nil:
		v.Opaque = true
	default:
		names, exact := k.guess(v)
		if !constant {
			options, exact = project.RoleOptions{}, false
		}
		v.Opaque, f.certain, f.guessed = !exact, false, f.guessed || !exact
		for _, name := range names {
			if included, err := load(name); err != nil {
				v.Opaque = true
			} else if exact || !k.guesses[included] {
				all, k.guesses[included] = append(all, included), true
			}
		}
	}
	k.visit(v)
	for _, included := range all {
		if included != nil {
			k.tasks(included.Tasks, f)
			k.handlers = append(k.handlers, included.Handlers...)
		}
	}
}
