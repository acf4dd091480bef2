// Package walk goes through a play without running it. Everything that needs a play's tasks before
// the run uses this walk: the list of tasks, the checks of package lint, the digest of a project, and
// the refusals of a distributed run. So they agree on what a task inherits, and on whether it is selected.
//
// It evaluates no template. Of these two includes it follows the first, and marks the second as opaque:
//
//   - include_tasks: users.yml
//   - include_tasks: "{{ ansible_os_family }}.yml"
//
// Every task that a run can reach is visited, or is behind an opaque include.
package walk

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/value"
)

// Walker visits the tasks of plays, and those of the includes whose names are constant. Only Loader is required.
type Walker struct {
	Loader *project.Loader

	// Selects reports whether the run selects a task with these tags. If nil, it selects all.
	Selects func(tags []string) bool

	// Params apply to all tasks of a play, like the parameters of a role.
	Params []value.Node

	// EveryUse also visits the uses of a role that a run leaves out, because the role has run before.
	EveryUse bool

	// Go returns the tasks or the handlers that a Go role probably has.
	Go func(play *project.Play, role *project.Role, handlers bool) []*project.Task

	// Holds reports whether a condition is known to be true. A visit lacks the leading conditions that are.
	Holds func(condition value.Node) bool

	// Candidates returns the files or roles that an include may mean by a template, and whether it
	// means exactly those.
	Candidates func(Visit) (names []string, exact bool)
}

// Walk visits the tasks of a play in order, then its handlers, and then those that its includes bring.
func (w Walker) Walk(play *project.Play, visit func(Visit)) {
	s := w.start(play, visit)
	own := s.withoutTrueConditions(play.Keywords)
	own.Name = ""
	own.Vars = nil // they rank below those of roles
	top := frame{Scope: Scope{Inherited: own, Params: w.Params}, selected: true, certain: true}.note(&own)
	for _, tasks := range [][]*project.Task{play.PreTasks, play.Roles, play.Tasks, play.PostTasks} {
		s.tasks(tasks, top)
	}
	top.Handler = true
	top.certain = false
	s.tasks(play.Handlers, top)
	s.includedHandlers()
}

// WalkTask is like Walk for one task of a play, with all that it contains or includes. No visit is Reached.
func (w Walker) WalkTask(play *project.Play, t *project.Task, outer Scope, visit func(Visit)) {
	s := w.start(play, visit)
	s.tasks([]*project.Task{t}, frame{Scope: outer, selected: true})
	s.includedHandlers()
}

// state is one walk in progress.
type state struct {
	Walker
	play  *project.Play
	visit func(Visit)

	handlers []handlerList              // of includes; they are visited last
	ran      map[string]bool            // the keys of roles that are certain to have run
	guesses  map[*project.Included]bool // the candidates that have been visited
	mayEnd   bool                       // an earlier task may have ended the play
	visits   int
	selected int // the visits of selected calls, without those in roles that have ended
}

// handlerList is the handlers that an include has brought.
type handlerList struct {
	tasks []*project.Task
	outer frame
}

func (w Walker) start(play *project.Play, visit func(Visit)) *state {
	return &state{Walker: w, play: play, visit: visit, ran: map[string]bool{}, guesses: map[*project.Included]bool{}}
}

func (s *state) includedHandlers() {
	for i := 0; i < len(s.handlers); i++ { // a handler may include more
		s.tasks(s.handlers[i].tasks, s.handlers[i].outer)
	}
}

// withoutTrueConditions returns keywords without the leading conditions that are known to hold.
func (s *state) withoutTrueConditions(own project.Keywords) project.Keywords {
	for s.Holds != nil && len(own.When) > 0 && s.Holds(own.When[0]) {
		own.When = own.When[1:]
	}
	return own
}

func (s *state) tasks(tasks []*project.Task, outer frame) {
	for _, t := range tasks {
		s.visits++
		if s.visits > project.MaxTasks { // includes can multiply
			return
		}
		s.task(t, outer)
	}
}

func (s *state) task(t *project.Task, outer frame) {
	if own := s.withoutTrueConditions(t.Keywords); len(own.When) < len(t.When) {
		t = new(*t)
		t.Keywords = own
	}
	v := s.describe(t, outer)
	if t.Block == nil && v.Selected {
		s.selected++
	}
	switch {
	case t.Block != nil:
		s.block(v, outer)
	case t.Module == "include_tasks" || t.Module == "include_role":
		s.include(v, outer)
	case v.IsGo():
		s.goRole(v, outer)
	default:
		s.visit(v)
		s.mayEnd = s.mayEnd || v.Selected && mayEndPlay(t)
	}
}

// describe returns the visit of a task.
func (s *state) describe(t *project.Task, outer frame) Visit {
	unconditional := t.Keywords
	unconditional.When = nil // its own condition does not keep it from being reached
	f := outer.note(&unconditional)
	v := Visit{
		Task: t, Play: s.play, Scope: outer.Scope.enter(&t.Keywords), In: outer.role(), Loops: f.loops,
		Hidden: f.hidden, Guessed: f.guessed, Conditional: f.conditional, Delegated: f.delegated,
	}
	if r := t.Role; r != nil {
		v.Roles = append(slices.Clip(v.Roles), r)
		v.Params = appendNode(v.Params, r.Params)
	}
	if t.Loop != nil {
		v.Loops = append(slices.Clip(v.Loops), t.Loop)
	}
	tags, known := project.TagNames(v.Inherited.Tags, nil)
	slices.Sort(tags)
	v.AllTags = slices.Compact(tags)
	ignoresTags := v.Handler || s.Selects == nil || !known
	v.Selected = f.selected && (ignoresTags || s.Selects(v.AllTags))
	v.Reached = f.certain && v.Selected && !s.mayEnd
	return v
}

func mayEndPlay(t *project.Task) bool {
	goesOn := []string{"flush_handlers", "noop", "reset_connection", "clear_facts"}
	return t.Module == "meta" && !slices.Contains(goesOn, t.Target().Text)
}

// block visits a block, an import or a role, and its tasks. As in a run, a role is left out if a task
// of its own has run with the same parameters, but the roles in it are not.
func (s *state) block(v Visit, outer frame) {
	role := v.Role
	isDuplicate := role != nil && s.ran[role.Key] && !role.Repeats
	inner := outer.note(&v.Keywords)
	inner.Scope = v.Scope
	if isDuplicate && !v.Handler && !s.EveryUse {
		s.tasks(rolesIn(v.Block.Tasks), inner)
		return
	}
	uncertain := inner
	uncertain.certain = false
	isCertain := inner.certain && !s.mayEnd
	selectedBefore := s.selected

	s.visit(v)
	if len(v.Block.Rescue) > 0 {
		s.tasks(v.Block.Tasks, uncertain)
	} else {
		s.tasks(v.Block.Tasks, inner)
	}
	s.tasks(v.Block.Rescue, uncertain)
	s.tasks(v.Block.Always, inner)

	hasRun := isCertain && s.selected > selectedBefore
	if hasRun && role != nil && role.Key != "" {
		s.ran[role.Key] = true
	}
	if role != nil {
		s.selected = selectedBefore
	}
}

// rolesIn returns the roles among some tasks, within the blocks that are around them.
func rolesIn(tasks []*project.Task) (rest []*project.Task) {
	for _, t := range tasks {
		if t.Role != nil {
			rest = append(rest, t)
		} else if t.Block != nil {
			b := project.Block{Tasks: rolesIn(t.Block.Tasks), Rescue: rolesIn(t.Block.Rescue), Always: rolesIn(t.Block.Always), Imported: t.Block.Imported}
			if len(b.Tasks)+len(b.Rescue)+len(b.Always) > 0 {
				t = new(*t)
				t.Block = &b
				rest = append(rest, t)
			}
		}
	}
	return rest
}

// goRole visits the task that stands for a Go role's tasks or handlers, and those that it probably has.
func (s *state) goRole(v Visit, outer frame) {
	v.Opaque = true
	s.visit(v)
	if s.Go == nil {
		return
	}
	inner := outer.enter(&v.Keywords)
	inner.certain = false
	inner.guessed = true
	s.tasks(s.Go(s.play, v.In, v.Module == project.GoHandlers), inner)
}

// include visits an include and its tasks, which inherit only its variables and what it applies.
func (s *state) include(v Visit, outer frame) {
	inner := outer
	inner.selected = v.Selected
	inner.certain = v.Certain()
	inner.loops = v.Loops
	inner.Includes = append(slices.Clip(outer.Includes), v.Place)
	inner.Params = appendNode(outer.Params, v.Vars)
	if v.Apply != nil {
		inner = inner.enter(v.Apply)
	}

	var all []*project.Included
	options, hasConstantOptions := v.RoleOptions()
	isConstant := hasConstantOptions && !v.Target().IsTemplate()
	switch {
	case slices.Contains(outer.Includes, v.Place): // a recursion adds nothing
		v.Opaque = !isConstant
	case isConstant:
		included, err := s.load(v, v.Target().Text, options)
		if err == nil {
			all = append(all, included)
		}
		v.Err = err
		v.Opaque = err != nil
	case s.Candidates == nil:
		v.Opaque = true
	default:
		var exact bool
		all, exact, v.Unread = s.loadCandidates(v)
		v.Opaque = !exact || len(v.Unread) > 0
		inner.certain = false
		inner.guessed = inner.guessed || !exact
	}

	s.visit(v)
	forHandlers := inner
	forHandlers.Handler = true
	forHandlers.certain = false
	forHandlers.Inherited.When = nil
	for _, included := range all {
		s.tasks(included.Tasks, inner)
		if len(included.Handlers) > 0 {
			s.handlers = append(s.handlers, handlerList{included.Handlers, forHandlers})
		}
	}
}

// loadCandidates reads what an include may mean by a template. Exact says that it means just those
// files or roles. One that is only a guess is visited once.
func (s *state) loadCandidates(v Visit) (all []*project.Included, exact bool, unread []error) {
	names, exact := s.Candidates(v)
	options, hasConstantOptions := v.RoleOptions()
	if !hasConstantOptions {
		options = project.RoleOptions{}
		exact = false
	}
	for _, name := range names {
		included, err := s.load(v, name, options)
		if err != nil {
			unread = append(unread, err)
		} else if exact || !s.guesses[included] {
			all = append(all, included)
			s.guesses[included] = true
		}
	}
	return all, exact, unread
}

// load reads a file or a role for an include.
func (s *state) load(v Visit, name string, options project.RoleOptions) (*project.Included, error) {
	from := project.Origin{Play: s.play, Role: v.In, File: v.Place.File, Vars: slices.Concat(v.BlockVars, v.Params), Handlers: v.Handler}
	if v.Module == "include_role" {
		return s.Loader.Role(name, options, from)
	}
	return s.Loader.Tasks(name, from)
}
