package interp

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A playbook may use a role that is written in Go:
//
//	roles: [{role: nginx, nginx_port: "{{ port }}"}]
//
// Its variables are only known when a host reaches it, so it is a dynamic include. Its code runs then, with
// the variables there, and its steps become tasks (gorole_steps.go) and handlers (gorole_handlers.go) of the play.
// From there on they are walked like those in YAML, so tags, conditions and become apply in the same way.

// GoRole is a role that is compiled into the program. It is safe for concurrent use.
type GoRole interface {
	// Variables returns the role's defaults and variables. Either may be nil.
	Variables() (defaults, vars *value.Node)

	// Build runs the role's code for one host. The work is valid even with an error, but may be incomplete.
	Build(Arrival) (*GoWork, error)
}

// Arrival is the place where a host has reached a Go role.
type Arrival struct {
	Name  string // of this use of the role; see [handlerSet.useName]
	Host  inventory.Host
	Vars  *vars.Run
	View  func(own vars.Ranked) *vars.View // with the role's own variables
	Facts map[string]string                // what their probes have printed, by name

	Position string // of this use in the run

	frozen *vars.Frozen // of its views; may be nil

	Read func(task value.Node, handler bool) (*project.Included, error) // as if it were in the role's files

	// StartsAt reports whether the run starts at a task of some name. It is nil once the host has started.
	StartsAt func(name string) bool

	// Defaults returns the arguments that module_defaults gives a module. It is nil without that keyword.
	Defaults func(module string) (*jinja.Dict, error)

	// Lenient says that only the names of the handlers and the tags matter. The error is then nil unless
	// the role has ended early.
	Lenient bool
}

// GoWork is what a Go role wants of a host.
type GoWork struct {
	Steps, Handlers []*program.Step
	Become          bool
	Assigned        vars.Ranked          // what the rest of the play gets to see
	Needs           map[string]sh.Script // the probes of missing facts, without which the other fields are invalid

	AssignedBefore map[*program.Step]*vars.Ranked // the part of Assigned that precedes a step
	Names          map[*program.Step]string       // in the place of their titles

	// Inputs returns those of some variables whose values the role may use, without saying that it assigns
	// them. A port has none, since it assigns as its YAML did.
	Inputs func(among []string) []string

	CannotStart error // the run starts at a task of the role that has no step
	Refused     bool  // the error is a port's own, so the original role would not have failed here

	Secrets, Warnings []string

	Tags   func(*program.Step) [][]string
	YAML   func(*program.Step) *GoYAML // of a flow or a handler; nil for others
	Place  func(*program.Step) value.Place
	Expand func(*program.Branch, program.Result, Arrival) (GoExpansion, error)

	// MayAssign returns the variables that the function of a branch may assign, as far as its source shows.
	// Without its body, they are only the likely ones.
	MayAssign func(*program.Step) (names []string, hasBody bool)

	// HoldsFile reports whether the source shows that one of Steps or Handlers uses a local file which the role has read.
	// It ignores those of ReadPaths that are unchanged.
	HoldsFile func(s *program.Step, unchanged map[string]bool) bool

	// See [program.Outline].
	Caches      func() []cachedfile.Cache
	ReadPaths   func() []string
	SourceDirs  func() []string
	ListedAfter func(earlier, line string) bool
}

// GoExpansion is what one call of a function of Host.After wants.
type GoExpansion struct {
	program.Expansion

	// As in [GoWork], but only what this call has changed.
	Assigned       vars.Ranked
	AssignedBefore map[*program.Step]*vars.Ranked
}

// NotCompiledError says that a playbook uses a Go role that the program lacks.
type NotCompiledError struct{ Name, Dir string }

func (e *NotCompiledError) Error() string {
	return fmt.Sprintf("the role %s is written in Go, and this program was not compiled with it; the command hrun compiles the roles "+
		"that a playbook names or that are in its roles_path, and other programs list theirs in runner.Options.GoRoles, "+
		"or with cli.OfRole if they use package cli", e.Name)
}

// maxFactRounds is how often a role is built again because it has asked for more facts.
const maxFactRounds = 8

// goActions returns the actions that only Go roles lead to. No playbook can name them.
func goActions() map[string]action {
	return map[string]action{
		project.GoRole:     {includes: true, run: runGoRole},
		project.GoHandlers: {includes: true, run: runGoHandlerByName},
		goAfter:            {includes: true, run: runBranch},
	}
}

func (r *Run) compiled(dir string) bool { return r.options.GoRoles[paths.Real(dir)] != nil }

func (r *Run) goVariables(dir string) (defaults, vars *value.Node) {
	r.usesGo.Store(true)
	if role := r.options.GoRoles[paths.Real(dir)]; role != nil {
		return role.Variables()
	}
	return nil, nil
}

// arrival returns the host's place in a scope. Layers is [walker.layers], or like it.
func (w *walker) arrival(sc *scope, layers vars.Scope) Arrival {
	a := Arrival{Name: w.handlers.useName(sc.role()), Host: w.run.vars.Host(w.host), Vars: w.run.vars, frozen: layers.Frozen}
	a.Host.Connection.Become.Enabled = false // so that it shows if the role asks for it
	w.run.with(w.host, func(h *hostState) { a.Facts = maps.Clone(h.goFacts) })
	state := w.state
	a.View = func(own vars.Ranked) *vars.View {
		return w.run.vars.View(w.host, own.Assign(state), sc.over(layers, own))
	}
	a.Position = fmt.Sprint(w.tree.Name, w.tree.Place.Line, sc.position)
	a.StartsAt = startsAt(w, sc)
	a.Defaults = moduleDefaults(w, sc, a.View)
	a.Read = func(task value.Node, handler bool) (*project.Included, error) {
		from := project.Origin{Play: w.tree, Role: sc.role(), File: task.Place.File, Vars: slices.Concat(sc.vars, sc.params), Handlers: handler}
		included, err := w.run.Loader.Written(task, from)
		if err != nil {
			return nil, err
		}
		return included, admitIncluded(w.variables(sc, nil).ControlNode(), included)
	}
	return a
}

// over adds the variables of a Go role to the scope's layers. Those of blocks and tasks outrank a role's.
func (sc *scope) over(l vars.Scope, own vars.Ranked) vars.Scope {
	l.Defaults = extend(l.Defaults, own.Defaults)
	l.Locals = withLocals(l.Locals, own.Locals)
	l.Play = slices.Insert(slices.Clone(l.Play), len(l.Play)-len(sc.vars), own.Vars)
	return l
}

// build runs the code of the scope's role.
func (w *walker) build(sc *scope, a Arrival) (*GoWork, error) {
	r := sc.role()
	dir := paths.Real(r.Dir)
	role := w.run.options.GoRoles[dir]
	if role == nil {
		return &GoWork{}, &NotCompiledError{Name: fullName(r), Dir: dir}
	}
	work, err := role.Build(a)
	for _, secret := range work.Secrets {
		w.run.conceal(secret)
	}
	w.run.vars.Mask(work.Assigned)
	if a.frozen == nil && w.check == nil && work.Caches != nil { // see [call.watchRole] for the others
		stepListOf(work).watchCaches(w)
	}
	return work, err
}

// buildLeniently returns what the scope's role would do now, whatever is wrong with its variables. It has no effects.
func (w *walker) buildLeniently(sc *scope) (*GoWork, error) {
	layers := w.layers(sc, nil)
	layers.Ahead = true
	layers.Record = nil
	a := w.arrival(sc, layers)
	a.Lenient = true
	return w.build(sc, a)
}

// buildKnowing builds the call's role until it has the facts that it asks for.
func (c *call) buildKnowing(a Arrival) (*GoWork, error) {
	for range maxFactRounds {
		a.frozen.Reset()
		work, err := c.build(c.scope, a)
		if err != nil {
			noteFailedBuild(c, work)
			return nil, invalidError{err}
		}
		if len(work.Needs) == 0 {
			for _, text := range work.Warnings {
				c.notice(text)
			}
			return work, nil
		}
		a.Facts, err = c.gatherFor(work, a.Facts)
		if err != nil {
			return nil, err
		}
		if c.isCertain() { // they hold for the rest of the run
			c.run.with(c.host, func(h *hostState) { h.goFacts = a.Facts })
		}
	}
	return nil, invalidError{fmt.Errorf("the role still asks for new facts after %d rounds", maxFactRounds)}
}

// gatherFor adds the facts that a role needs to those that are known.
func (c *call) gatherFor(work *GoWork, known map[string]string) (map[string]string, error) {
	own := *c
	own.scope = c.scope.enter(&project.Keywords{Place: c.task.Place, Become: becomes(work)})
	own.notifier.handlers = nil
	own.target = nil
	own.scope.keywords.DelegateTo = nil
	own.scope.keywords.Environment = nil
	names := slices.Sorted(maps.Keys(work.Needs))
	probes := make([]tasks.Task, len(names))
	for i, name := range names {
		probes[i] = factProbe{name: name, script: work.Needs[name]}
	}
	found := map[string]string{}
	maps.Copy(found, known)
	for i, name := range names {
		o, err := own.doTyped(&program.Step{}, probes[i], probes[i+1:]...)
		if err != nil {
			return nil, err
		}
		found[name] = o.Before
	}
	return found, nil
}

// factProbe is a task that only reads.
type factProbe struct {
	program.Declaration
	name   string
	script sh.Script
}

func (f factProbe) String() string { return "fact " + f.name }

func (f factProbe) Probe() sh.Script {
	if now := time.Now(); strings.Contains(string(f.script), "hrun_sent") {
		return sh.Script(fmt.Sprintf("hrun_sent=%d.%09d\n", now.Unix(), now.Nanosecond())) + f.script
	}
	return f.script
}

func (factProbe) Effects(string) tasks.Effects { return tasks.Effects{Reads: tasks.Path.Of("/proc")} }

func becomes(work *GoWork) *value.Node {
	if work.Become {
		return new(vars.Written(true))
	}
	return nil
}

func runGoRole(c *call, _ *module.Args, _ *jinja.Dict) (module.Result, error) {
	seen := c.countLocalChanges()
	a := c.firstArrival()
	work, err := c.buildKnowing(a)
	if err != nil {
		return nil, err
	}
	c.warnOfOwnValues(work, a)
	t := c.translator(work, c.scope)
	t.built = c.watchRole(work, a, seen)
	list := t.tasks(work.Steps, nil)
	handlers := t.handlers()
	if t.err != nil {
		return nil, invalidError{t.err}
	}
	c.warnOfTaskOrder(t)
	role := c.scope.role()
	doubt := c.outer.reachUnknown
	if err := c.include(t.including(list), true); err != nil {
		return nil, err
	}
	run := c.followUp
	c.followUp = func(w *walker) error {
		w.handlers.declare(w, role, extend(handlers, t.conditions...))
		err := w.runAndAssign(run, func(w *walker) {
			if doubt == nil {
				t.assign(w, work.Assigned)
				return
			}
			for name := range work.Assigned.Set.All {
				w.markUnknown([]string{name.(string)}, doubt.Cause)
			}
			w.markRolesUnknown([]*project.Role{{Vars: &work.Assigned.Included}}, *doubt)
		})
		if err != nil {
			return err
		}
		return t.built.failIfMissed(w, c)
	}
	return nil, nil
}

// selectsGoRole reports whether a Go role has a task that the run selects. Its tasks may have tags of their
// own, and a role that is left out must not fail because a variable is missing.
func (w *walker) selectsGoRole(sc *scope, k *keyword.Evaluator) bool {
	if w.started && w.filter.Selects(k.Tags(sc.keywords.Tags)) {
		return true
	}
	work, err := w.buildLeniently(sc)
	if len(work.Needs) > 0 || work.CannotStart != nil || errors.As(err, new(*NotCompiledError)) {
		return true
	}
	if trial := *w; trial.selectsAny(w.translator(work, sc).tasks(work.Steps, nil), sc) {
		return true
	}
	if err != nil && sc.keywords.NoLog != nil {
		err = errors.New("the reason is hidden, because the role has no_log")
	}
	if err != nil {
		w.notice(warning.NoMatch.Labelf("the role %s is left out without a look at all of its tasks: %v", fullName(sc.role()), err))
	}
	return false
}

// hasFirstTask reports whether the run starts in the scope's role.
func hasFirstTask(w *walker, sc *scope) bool {
	work, _ := w.buildLeniently(sc) // a role that is skipped may lack its variables
	k := keyword.Evaluator{View: w.quietVariables(sc, nil)}
	if work.CannotStart != nil && w.filter.Selects(k.Tags(sc.keywords.Tags)) {
		return true
	}
	trial := *w // a copy, since selectsAny marks it as started
	return trial.selectsAny(w.translator(work, sc).tasks(work.Steps, nil), sc)
}

func (w *walker) selectsAny(list []*project.Task, outer *scope) bool {
	return slices.ContainsFunc(list, func(t *project.Task) bool {
		sc := outer.enterBlock(t)
		if b := t.Block; b != nil {
			return w.selectsAny(slices.Concat(b.Tasks, b.Rescue, b.Always), sc)
		}
		return w.selects(t, sc, &keyword.Evaluator{View: w.quietVariables(sc, nil)})
	})
}
