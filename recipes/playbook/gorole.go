package playbook

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	ansible "github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/held"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/scope"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Notified returns a handler of the playbook that calls the role, by its name or by a topic that it
// listens to, for [recipes.Step.Notify]. As in Ansible, a task that changes something fails if there is
// no such handler. In a recipe, the host must already have that handler, except in a unit test.
func Notified(h *recipes.Host, name string) *recipes.Handler {
	if i := slices.IndexFunc(h.Handlers, func(hd *recipes.Handler) bool { return hd.Name == name }); i >= 0 {
		return h.Handlers[i]
	}
	if p := program.PlayOf(h); p != nil && hosting(h) == nil {
		if !program.BuildOf(p.Context()).Simulation.Active {
			h.AddError(fmt.Errorf("the handler %q belongs to a playbook, but none has called the role; declare it before the role", name))
		}
	}
	return h.Handler(name, program.PlaybookHandler{})
}

// goRole is a role in Go that the playbooks of a recipe can call.
type goRole struct {
	program.CompiledRole
	outer   *recipes.Play
	running *sync.Mutex // as in a recipe, no two roles run at the same time

	declared ansible.Ranked
	places   sync.Map // by [program.Caller]
	sources  sync.Map // see [goRole.afterFunctions]
	uses     sync.Map // see [goRole.usesIn]
}

// goRoles returns those that are compiled into the program, by their directories.
func goRoles(p *recipes.Play) map[string]interp.GoRole {
	return program.PerBuild(p.Context(), p, func() map[string]interp.GoRole {
		all, running := map[string]interp.GoRole{}, &sync.Mutex{}
		for _, compiled := range program.BuildOf(p.Context()).Roles {
			r := &goRole{CompiledRole: compiled, outer: p, running: running}
			r.declare()
			all[r.Dir] = r
		}
		return all
	})
}

// errDeclared ends a role once it has shown its variables.
var errDeclared = errors.New("the variables are known")

// declare finds the variables. Those other than defaults are only in the struct that On binds. Errors are
// reported when a host runs the role.
func (r *goRole) declare() {
	role := r.New().(recipes.Role)
	fields := decode.BoundFields(reflect.Indirect(reflect.ValueOf(role)))
	note := func() { r.declared, _ = scope.Declared(fields, value.Place{File: r.Dir, Base: r.Dir}) }
	note()
	local := localhost(r.outer.Inventory)
	run := ansible.New(ansible.Options{Context: r.outer.Context(), Inventory: r.outer.Inventory, Localhost: local, Warn: func(string) {}, Conceal: func(string) {}})
	b := &building{role: r, walk: &scope.Walk{Run: run, Lenient: true, Bound: func(bound []decode.FlatField) {
		fields = bound
		note()
		panic(errDeclared)
	}}}
	b.walk.View = func(own ansible.Ranked) *ansible.View {
		return run.View("", ansible.State{}, own.Over(ansible.Scope{Ahead: true}))
	}
	read := func(value.Node, bool) (*project.Included, error) { return nil, errDeclared }
	b.run(interp.Arrival{Host: local, Read: read, Lenient: true}, role, nil)
}

func (r *goRole) Variables() (defaults, vars *value.Node) {
	orNil := func(n value.Node) *value.Node {
		if len(n.Pairs) == 0 {
			return nil
		}
		return &n
	}
	return orNil(r.declared.Defaults), orNil(r.declared.Vars)
}

// building is one run of a Go role's code.
type building struct {
	role    *goRole
	walk    *scope.Walk
	arrival interp.Arrival
	bound   []decode.FlatField
	tags    program.StepTags
	written map[any]*interp.GoYAML // by a [*program.Call], or by a [yamlHandler]

	play  *recipes.Play
	stage *recipes.Stage
	ended error // what the role has returned

	port *port // nil unless the role is one

	running     *recipes.Host // while the role's On runs
	assignments assignments
	assigned    ansible.Ranked
	scope       *scope.Scope // of the host, once On has returned
	after       *afterCall   // while a function of Host.After runs
	atEnd       []func()     // called once the role has returned
}

type buildingKey struct{}

// buildingOf returns nil unless the context is that of a role that a playbook has called.
func buildingOf(ctx context.Context) *building {
	b, _ := ctx.Value(buildingKey{}).(*building)
	return b
}

// flushes is the first handler of the host. It makes each call of Flush show among the steps.
const flushes = "(the handlers of the play)"

// recipeFunc adapts a function to [recipes.Recipe].
type recipeFunc func(*recipes.Play) error

func (f recipeFunc) Build(p *recipes.Play) error { return f(p) }

// run builds a play of one stage and one host. Secrets may be nil.
func (b *building) run(a interp.Arrival, role recipes.Role, secrets recipes.Secrets) (faults []error) {
	b.arrival, b.tags, b.written = a, program.StepTags{}, map[any]*interp.GoYAML{}
	ctx := context.WithValue(b.walk.In(b.role.outer.Context()), buildingKey{}, b)
	ctx = program.WithBuild(ctx, func(build *program.Build) {
		build.StepTags = b.tags
		build.OrderScope = a.Position
		build.Watcher = nil // the role's stage is not one of the run
		if a.Lenient {
			build.Order = nil
		}
		build.InPlaybook = true
		build.Adding = b.noteAssigned
		build.Listing = build.Listing || a.Lenient
	})
	held.Of(b.role.outer.Context()).Search(role)
	everything := recipes.Filter{Tags: []string{"all", recipes.Never}} // the play selects the tasks
	_, err := everything.Build(ctx, recipes.Facts{a.Host.Name: a.Facts}, b.role.outer.Inventory, secrets, recipeFunc(func(p *recipes.Play) error {
		b.play = p
		b.stage = p.Stage(cmp.Or(a.Name, filepath.Base(b.role.Dir)), []inventory.Host{a.Host}, recipes.RoleFunc(func(h *recipes.Host) error {
			h.Handler(flushes, program.PlaybookHandler{})
			b.running = h
			b.ended = protect(func() error { return role.On(h) })
			b.running = nil
			if b.ended != nil && b.port != nil { // as the original had when it got to the task that fails
				b.assigned, _ = b.assignedNow(h)
			}
			if b.ended != nil {
				return b.ended
			}
			return b.finish(h)
		}))
		return nil
	}))
	if all, ok := errors.AsType[*multierror.Error](err); ok {
		faults = all.Errors
	}
	for i, fault := range faults {
		if ofHost, ok := errors.AsType[*program.HostWorkError](fault); ok {
			faults[i] = ofHost.Err
		}
	}
	return faults
}

// finish takes the variables that the role has assigned.
func (b *building) finish(h *recipes.Host) (err error) {
	for _, f := range b.atEnd {
		f()
	}
	b.scope, err = scope.Of(h)
	if err != nil {
		return err
	}
	b.assigned, err = b.scope.Assigned(b.bound, !b.arrival.Lenient)
	return err
}

func (b *building) assignedNow(h *recipes.Host) (ansible.Ranked, error) {
	sc, err := scope.Of(h)
	if err != nil {
		return ansible.Ranked{}, err
	}
	return sc.Assigned(b.bound, false)
}

// noteAssigned is called before the role adds a step.
func (b *building) noteAssigned(step program.Caller) {
	if b.after != nil {
		b.after.note(step)
	}
	if b.running == nil || b.arrival.Lenient {
		return
	}
	if values, err := b.assignedNow(b.running); err == nil { // finish reports it
		b.assignments.add(step, values)
	}
}

// protect returns a panic as an error, with the line that has caused it.
func protect(f func() error) (err error) {
	defer func() {
		recovered := recover()
		if recovered == nil {
			return
		}
		if failed, ok := recovered.(*program.MustError); ok {
			err = failed
			return
		}
		counters := make([]uintptr, 16)
		frames := runtime.CallersFrames(counters[:runtime.Callers(2, counters)])
		frame, more := frames.Next()
		for more && (strings.HasPrefix(frame.Function, "runtime.") || strings.HasSuffix(frame.Function, "/recipes.catchMust")) {
			frame, more = frames.Next()
		}
		err = fmt.Errorf("%s:%d: the role has panicked: %v", filepath.Base(frame.File), frame.Line, recovered)
	}()
	return f()
}

func (r *goRole) Build(a interp.Arrival) (*interp.GoWork, error) {
	r.running.Lock()
	defer r.running.Unlock()
	role := r.New().(recipes.Role)
	b := &building{role: r, port: portOf(r, role)}
	b.walk = &scope.Walk{Run: a.Vars, View: a.View, Lenient: a.Lenient, Bound: func(fields []decode.FlatField) { b.bound = append(b.bound, fields...) }}
	if b.port != nil {
		b.walk.Rendered = func(text string) { b.port.rendered[text] = true }
	}
	faults := b.run(a, role, r.outer.Secrets)
	work := &interp.GoWork{Assigned: b.assigned, Warnings: b.play.Warnings, Tags: b.tagsOf, Place: r.placeOf, YAML: b.yamlOf, Expand: b.expand}
	work.MayAssign = b.mayAssign
	work.Inputs = func(among []string) []string { return b.inputs(work, among) }
	work.HoldsFile = b.holdsFile
	work.Caches = b.caches
	work.ReadPaths = b.readPaths
	work.SourceDirs = b.sourceDirs
	work.ListedAfter = b.listedAfter
	work.Secrets = secret.Convert(slices.Concat(b.play.KnownSecrets(), b.play.Concealed()), sh.Secret.Reveal)
	faults = append(faults, b.needs(work), b.lower(work))
	work.AssignedBefore = b.assignments.before(work.Steps)
	if b.port != nil && (b.ended == nil || a.Lenient) {
		b.port.nameFirstTask(a, work)
	}
	if a.Lenient {
		return work, b.ended
	}
	if b.port != nil {
		faults = append(faults, work.CannotStart, b.port.applyDefaults(a, slices.Concat(work.Steps, work.Handlers)))
		work.Refused = isRefusal(b.ended, faults)
	}
	return work, errors.Join(faults...)
}

// needs adds the facts that the role has asked for and lacks.
func (b *building) needs(work *interp.GoWork) (err error) {
	work.Needs = map[string]sh.Script{}
	for _, n := range b.play.Needs() {
		switch {
		case n.Refused != nil:
			err = errors.Join(err, fmt.Errorf("fact %s: %w", n.Name, n.Refused))
		case n.Host.Name != b.arrival.Host.Name || n.Probe == "":
			err = errors.Join(err, fmt.Errorf("a role that a playbook calls cannot ask for the %s; use hostvars", n))
		default:
			work.Needs[n.Name] = n.Probe
		}
	}
	return err
}

// lower adds the host's steps and handlers.
func (b *building) lower(work *interp.GoWork) error {
	if len(b.play.Stages) > 1 {
		return errors.New("a role that a playbook calls cannot add stages")
	} else if len(b.stage.Hosts) == 0 {
		return nil
	}
	h := b.stage.Hosts[0]
	if i := slices.IndexFunc(h.Handlers, func(hd *recipes.Handler) bool { return hd.Rolling != nil }); i >= 0 {
		return fmt.Errorf("handler %q: a role that a playbook calls cannot have a rolling handler; give the play the keyword serial", h.Handlers[i].Name)
	} else if h.Rolling != nil {
		return errors.New("a role that a playbook calls cannot be a rolling update; give the play the keyword serial")
	}
	steps := program.Unwrap(b.stage.Handle())[0].Parts[h.Name].Work
	n := len(steps) - len(h.Handlers)
	work.Handlers = slices.DeleteFunc(slices.Clone(steps[n:]), func(s *program.Step) bool { return s.Marker.Action == program.PlaybookHandler{} })
	work.Steps, work.Become = withOneFlush(steps[:n]), h.Connection.Become.Enabled
	return nil
}

// withOneFlush leaves one step of each call of Flush.
func withOneFlush(steps []*program.Step) []*program.Step {
	for _, s := range steps {
		if b := s.Block; b != nil {
			b.Body, b.Rescue, b.Always = withOneFlush(b.Body), withOneFlush(b.Rescue), withOneFlush(b.Always)
		}
	}
	return slices.DeleteFunc(steps, func(s *program.Step) bool { return s.Kind == program.Handler && s.Marker.Name != flushes })
}

func (b *building) expand(branch *program.Branch, r program.Result, a interp.Arrival) (e interp.GoExpansion, err error) {
	b.role.running.Lock()
	defer b.role.running.Unlock()
	b.walk.View, b.arrival = a.View, a
	call := b.startCall()
	b.after = call
	err = protect(func() (err error) {
		e.Expansion, err = branch.Expand(r)
		return err
	})
	b.after = nil
	e.Steps = withOneFlush(e.Steps)
	if err == nil {
		e.Assigned, err = call.assigned()
		e.AssignedBefore = call.before(e.Steps)
	}
	if b.port != nil && err == nil {
		err = b.port.applyDefaults(a, e.Steps)
	}
	return e, err
}

func (b *building) holdsFile(s *program.Step, unchanged map[string]bool) bool {
	b.role.running.Lock()
	defer b.role.running.Unlock()
	line, outline := s.Caller.Short(), program.OutlineOf(b.play.Context())
	if s.Branch == nil {
		return slices.ContainsFunc(outline.Steps(0), func(step stepid.Step) bool {
			trace := step.FileUse.InSourceWithout
			return describes(step, s) && step.Added == nil && trace != nil && trace(unchanged).ShowsRead()
		})
	}
	return slices.ContainsFunc(outline.AfterFuncs(0), func(fn *program.AfterFunc) bool {
		return fn.Line == line && fn.HoldsOtherFile(unchanged).ShowsRead()
	})
}

// describes reports whether a step of the outline has the source of another. All tasks in YAML share a line.
func describes(listed stepid.Step, s *program.Step) bool {
	flow, inYAML := listed.FileUse.Task.(program.Flow)
	switch {
	case inYAML:
		return s.Flow != nil && flow.Call == s.Flow.Call
	case s.Kind == program.Handler:
		return listed.Title == s.Marker.String()
	}
	return listed.Line == s.Caller.Short()
}

// noteCaller lets the run find the source of a role that has only tasks in YAML.
func noteCaller(h *recipes.Host, caller program.Caller) {
	if b := hosting(h); b != nil {
		program.OutlineOf(b.play.Context()).Callers[caller] = true
	}
}

func (b *building) caches() []cachedfile.Cache {
	b.role.running.Lock()
	defer b.role.running.Unlock()
	outline := program.OutlineOf(b.play.Context())
	if outline.RoleFields == nil {
		outline.RoleFields = b.boundStrings()
	}
	return outline.Caches()
}

func (b *building) boundStrings() map[string][]string {
	all := map[string][]string{}
	for _, f := range b.bound {
		if f.Value.Kind() == reflect.String {
			all[f.Field.Name] = append(all[f.Field.Name], f.Value.String())
		}
	}
	return all
}

func (b *building) readPaths() []string {
	b.role.running.Lock()
	defer b.role.running.Unlock()
	return program.OutlineOf(b.play.Context()).ReadPaths()
}

func (b *building) sourceDirs() []string {
	b.role.running.Lock()
	defer b.role.running.Unlock()
	return program.OutlineOf(b.play.Context()).SourceDirs()
}

func (b *building) listedAfter(earlier, line string) bool {
	b.role.running.Lock()
	defer b.role.running.Unlock()
	return program.OutlineOf(b.play.Context()).ListedAfter(earlier, line)
}

func (b *building) tagsOf(s *program.Step) [][]string {
	if sets := b.tags[s]; sets != nil {
		return sets
	}
	return [][]string{nil}
}

// placeOf returns the line that has added a step.
func (r *goRole) placeOf(s *program.Step) value.Place {
	if known, ok := r.places.Load(s.Caller); ok {
		return known.(value.Place)
	}
	at, text := value.Place{File: r.Dir, Base: r.Dir}, s.Caller.String()
	if file, line, found := strings.CutLast(text, ":"); found {
		dir := program.SourceDir(r.outer.Context(), r.outer.Inventory, file)
		at.File = filepath.Join(cmp.Or(dir, r.Dir), filepath.Base(file))
		at.Line, _ = strconv.Atoi(line)
	}
	r.places.Store(s.Caller, at)
	return at
}
