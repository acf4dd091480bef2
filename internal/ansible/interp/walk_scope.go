package interp

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/hrun-dev/hrun/internal/ansible/inputs"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

// scope is a place in a play, with all that it inherits. It is not modified once it is in use.
type scope struct {
	position []int            // orders the tasks of all hosts, and gives steps their IDs
	keywords project.Keywords // with the inherited ones; see [project.Keywords.Within]

	aligned      []int // stands for the start of the position where hosts count differently; see [scope.sharedPosition]
	alignedDepth int   // the length of that start
	mixesItems   bool  // other hosts may be at other items of an include around it, since no run_once was expected there

	around     []*project.Task       // the blocks, roles and includes that it is in, outermost first
	vars       []value.Node          // of the blocks and tasks around it, outermost first
	params     []value.Node          // of the roles and includes around it, outermost first
	roles      []*project.Role       // those that it is in, outermost first
	locals     *jinja.Dict           // such as the item of an include's loop; may be nil
	localMarks map[string]vars.Marks // of the locals, and of the variables of its own loop
	single     *Single               // the task of a Go recipe that it is in; may be nil
	steps      []placedStep          // the steps of Go roles that it is in

	// Within a call:
	delegate    string       // the value of delegate_to, once that is evaluated
	progress    progress     // the variable _task
	projections *projections // nil unless they are being evaluated

	includes         int                  // how deep it is in dynamic includes
	fileItem         string               // the ID of the innermost item of a looped include_tasks around it; may be empty
	followedIncludes []value.Place        // the includes around it that were followed without being run
	causes           []program.Dependency // of the includes around it; see [causesOf]

	inBlock   bool // a block around it has a rescue or always
	rescuable bool // a block around it has a rescue
	cleansUp  bool // it runs even if the run has stopped, as an always section does

	// Within a handler:
	handler   bool
	byResult  bool         // the result of a task has decided on an include around it
	inFlush   *handlerTurn // nil unless an include has added the handler, or can replace it
	flushing  *flushing    // nil outside a handler
	carryover *carryover   // nil unless the handler runs for an earlier run
	lastRun   *lastRun     // nil unless the handler's records are removed after it

	// In check mode:
	notifyUnknown error          // why the handler may not be notified; nil if it is
	reachUnknown  *jinja.Unknown // why the include or the rescue around it may not be reached; nil if it is
	unreported    bool           // it is in a rescue that is reported as a whole
}

func (p *Play) scope() *scope {
	k := p.tree.Keywords
	k.Vars = nil
	k.Name = ""
	return &scope{position: []int{p.number}, keywords: k, params: p.params}
}

// below returns a copy of the scope at a position within it.
func (sc *scope) below(position ...int) *scope {
	inner := *sc
	inner.position = slices.Concat(sc.position, position)
	return &inner
}

// sharedPosition is the position by which hosts wait for each other. It differs from the host's own in
// the items of a loop (walk_inclusion.go) and in handlers.
func (sc *scope) sharedPosition() []int {
	if sc.aligned == nil {
		return sc.position
	}
	return slices.Concat(sc.aligned, sc.position[sc.alignedDepth:])
}

// alignAt sets the shared position of a scope that is not in use yet.
func (sc *scope) alignAt(position []int) {
	sc.aligned = position
	sc.alignedDepth = len(sc.position)
}

// id returns the position as the ID of a step.
func (sc *scope) id() string { return idOf(sc.position) }

func idOf(position []int) string {
	var id []byte
	for _, n := range position {
		id = append(strconv.AppendInt(id, int64(n), 10), '.')
	}
	return string(id[:len(id)-1])
}

// enter returns a copy of the scope with the keywords of a block or a task.
func (sc *scope) enter(own *project.Keywords) *scope {
	inner := *sc
	inner.keywords = own.Within(&sc.keywords)
	inner.vars = extendBy(sc.vars, own.Vars)
	inner.enterStep(own)
	return &inner
}

// enterBlock is like enter, for a block, an import or a role.
func (sc *scope) enterBlock(t *project.Task) *scope {
	inner := sc.enter(&t.Keywords)
	inner.around = extend(sc.around, t)
	if t.Role != nil {
		inner.roles = extend(sc.roles, t.Role)
		inner.params = extendBy(sc.params, t.Role.Params)
	}
	return inner
}

// extend appends to a list that others may share.
func extend[T any](list []T, more ...T) []T { return append(slices.Clip(list), more...) }

func extendBy(list []value.Node, n *value.Node) []value.Node {
	if n == nil {
		return list
	}
	return extend(list, *n)
}

// withLocals returns the pairs of both, of which one may be nil. Those of more win.
func withLocals(locals, more *jinja.Dict) *jinja.Dict {
	if locals == nil || more == nil {
		return cmp.Or(locals, more)
	}
	both := &jinja.Dict{}
	for _, d := range []*jinja.Dict{locals, more} {
		for key, v := range d.All {
			both.Set(key, v)
		}
	}
	return both
}

// unreached returns, in check mode, why the scope may not be reached at all, or nil.
func (sc *scope) unreached() *jinja.Unknown {
	if sc.notifyUnknown != nil {
		return &jinja.Unknown{Cause: sc.keywords.Name}
	}
	return sc.reachUnknown
}

// onlyIf returns a copy of the scope that may or may not be reached.
func (sc *scope) onlyIf(unknown jinja.Unknown, at value.Place) *scope {
	inner := *sc
	inner.reachUnknown = &unknown
	inner.keywords.When = append([]value.Node{vars.Written(unknown).At(at)}, sc.keywords.When...)
	return &inner
}

// role returns the innermost role, or nil.
func (sc *scope) role() *project.Role {
	if len(sc.roles) == 0 {
		return nil
	}
	return sc.roles[len(sc.roles)-1]
}

// qualified returns the name of a task as Ansible shows it.
func (sc *scope) qualified(name string) string {
	if r := sc.role(); r != nil && (sc.single == nil || r != sc.single.Role) {
		return fullName(r) + " : " + name
	}
	return name
}

func fullName(r *project.Role) string {
	if r.Collection != "" {
		return r.Collection + "." + r.Name
	}
	return r.Name
}

// variables returns the host's variables in a scope, with the locals of a loop, which may be nil.
func (w *walker) variables(sc *scope, locals *jinja.Dict) *vars.View {
	if w.inRecipe != nil {
		return w.run.vars.ViewOf(w.inRecipe.frame.host, w.state, w.layers(sc, locals))
	}
	return w.run.vars.ViewAt(w.moment, w.host, w.state, w.layers(sc, locals))
}

// layers returns the variables that a scope adds to the host's own, each kind with the weakest first.
func (w *walker) layers(sc *scope, locals *jinja.Dict) vars.Scope {
	l := vars.Scope{Params: sc.params, Locals: withLocals(sc.locals, locals), Magic: magic{w, sc, locals}, Delegate: sc.delegate}
	l.Stage = w.Name
	l.NoLog = sc.keywords.NoLog
	l.LocalMarks = sc.localMarks
	w.mode().configureTemplates(w, sc, &l)
	if w.tree.Vars != nil {
		l.Play = append(l.Play, *w.tree.Vars)
	}
	l.Play = append(append(l.Play, w.answers...), w.files...)
	add := func(r *project.Role) {
		if r.Defaults != nil {
			l.Defaults = append(l.Defaults, *r.Defaults)
		}
		if r.Vars != nil {
			l.Play = append(l.Play, *r.Vars)
		}
	}
	for _, r := range w.roles.public {
		if !r.Private {
			add(r)
		}
	}
	if s := sc.single; s != nil {
		l.Defaults = append(l.Defaults, s.Vars.Defaults)
		l.Play = append(l.Play, s.Vars.Vars)
	}
	for _, r := range sc.roles {
		withDependencies(r, add)
	}
	for _, s := range sc.steps {
		if s.own != nil {
			l.Defaults = append(l.Defaults, s.own.Defaults)
			l.Play = append(l.Play, s.own.Vars)
		}
	}
	l.Play = append(l.Play, sc.vars...)
	l.Search = inputs.SearchPath(w.tree, sc.roles, sc.keywords.Place)
	return l
}

func withDependencies(r *project.Role, visit func(*project.Role)) {
	for _, dependency := range r.Dependencies {
		withDependencies(dependency, visit)
	}
	visit(r)
}

// quietVariables returns a view that warns of nothing, and runs no lookup with effects.
func (w *walker) quietVariables(sc *scope, locals *jinja.Dict) *vars.View {
	layers := w.layers(sc, locals)
	layers.Ahead = true
	layers.Record = nil
	return w.run.vars.View(w.host, w.state, layers)
}
