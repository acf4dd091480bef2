package playbook

import (
	"errors"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	ansible "github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/scope"
	"github.com/hrun-dev/hrun/recipes/vars"
)

// Task appends a task in YAML to the host's work, like [recipes.Host.Task]. It is written as in a
// role, without the leading dash, and may be a block, an include or an import. The role's directory is
// that of the calling Go file. Lines may be indented with tabs.
//
//	playbook.Task(h, `
//		name: Add the key
//		apt_key: {url: "{{ nginx_key }}"}
//		register: added
//		until: added is success`, &r).Notify(reload)
//
// Unlike a [Call], it is evaluated when the host reaches it. It sees the host's variables, Ansible's
// facts, the fields of the structs as they are now, and what earlier tasks in YAML have registered or
// set in any stage. As in a play, a stage with such tasks starts by gathering facts, and its hosts wait
// for each other before each one. Its notify finds all handlers of the host, by name or by topic.
//
// Its [recipes.Result] has no output. In a Go recipe's stage, it also has no Err for a failure that
// ignore_errors or rescue has handled; to see the failure, use [recipes.Step.IgnoreFailure] instead.
//
// In a Go recipe's stage, the meta actions that end something, or
// that bring back or add hosts, fail the host before its first task. A function of
// [recipes.Host.After] cannot use run_once. A read-only stage or a rolling update cannot have the task.
//
// On a simulated host, a module behaves as for Call. So does a command, unless it has creates, removes
// or a condition in changed_when: then it changes something only the first time. A task is skipped if it
// needs a fact that the test has not given, or a part of a result that World.Outputs has not set. Invalid
// arguments fail as in a run. A module that needs ansible-core is not checked at all.
func Task(h *recipes.Host, yaml string, values ...vars.Struct) recipes.Step {
	_, file, line, _ := runtime.Caller(1)
	noteCaller(h, program.CallSite())
	flow, err := newTask(h, source{file: file, line: line, text: yaml}, values)
	if err != nil {
		addError(h, err)
		flow = program.Flow{Name: "task in YAML", Call: &program.Call{}} // it never runs
	}
	return h.Task(flow)
}

// Handler declares a handler in YAML, like [recipes.Host.Handler]. It is written like a [Task], with a
// name or a topic to listen to, and sees the fields of the structs as they are when the roles of the
// stage have returned. It cannot be a block, or part of a rolling update. The text of its name identifies
// it, so in a loop, write the item into the name in Go, and give each its own struct. A second declaration
// is an error if its values give a template another result, and gets a warning if they may.
//
//	validate := playbook.Handler(h, `
//		name: validate nginx
//		command: nginx -t
//		notify: reload nginx`, &r)
func Handler(h *recipes.Host, yaml string, values ...vars.Struct) *recipes.Handler {
	_, file, line, _ := runtime.Caller(1)
	at := source{file: file, line: line, text: yaml, handler: true}
	if b := hosting(h); b != nil {
		return b.handler(h, at, values)
	}
	frame, written, err := at.read(h)
	if err == nil && program.Built(program.PlayOf(h).Context()) {
		err = errors.New("declare handlers outside After, so that the next run finds them after a crash")
	}
	if err != nil {
		addError(h, err)
		return h.Handler("handler in YAML", program.Interpreted{}) // it never runs
	}
	return h.Handler(written.Title, frame.Handler(written, at.handlerVariables(h, written.Task, values)))
}

func addError(h *recipes.Host, err error) {
	if !errors.Is(err, program.ErrIncomplete) {
		err = &program.InputError{Err: err}
	}
	h.AddError(err)
}

func newTask(h *recipes.Host, at source, values []vars.Struct) (program.Flow, error) {
	if b := hosting(h); b != nil {
		return b.task(h, at, values)
	}
	frame, written, err := at.read(h)
	if err != nil {
		return program.Flow{}, err
	}
	given, err := at.rank(h, values)
	if err != nil {
		return program.Flow{}, err
	}
	single, err := frame.Task(written, given, program.Built(program.PlayOf(h).Context()))
	if err != nil {
		return program.Flow{}, err
	}
	flow := single.Flow()
	flow.Call.Data = []any{at.text, given}
	return flow, nil
}

// source is a task or a handler in a Go file.
type source struct {
	file, text string
	line       int
	handler    bool
}

// interpreter is what the tasks and handlers in YAML of one build share.
type interpreter struct {
	run  *interp.Run
	play *interp.Play
	dir  string // stands for the playbook's
	err  error
}

func interpreterOf(p *recipes.Play) *interpreter {
	return program.PerBuild(p.Context(), p.Inventory, func() *interpreter {
		dirs := roster.Unwrap(p.Inventory.Roster(inventory.Host{})).Resolver().PlayDirs()
		in := &interpreter{run: Playbook{Diff: true}.start(p, nil), dir: dirs[0]}
		for _, dir := range dirs {
			in.run.Bridge().Add(dir, true)
		}
		in.play, in.err = in.run.Recipe(in.dir)
		return in
	})
}

// read parses and checks the text once for all hosts, and returns it with the host's frame.
func (at source) read(h *recipes.Host) (*interp.Frame, *interp.Written, error) {
	sc, err := scope.Of(h)
	if err != nil {
		return nil, nil, err
	}
	p := program.PlayOf(h)
	in := interpreterOf(p)
	if in.err != nil {
		return nil, nil, in.err
	}
	type key struct {
		source
		*interpreter
	}
	type parsed struct {
		written *interp.Written
		err     error
	}
	got := program.PerBuild(p.Context(), key{at, in}, func() (got parsed) {
		got.written, got.err = in.parse(p, at)
		return got
	})
	frame := program.PerBuild(p.Context(), h, func() *interp.Frame { return in.play.Frame(&h.Host, len(p.Stages)) })
	if known := program.BuildOf(p.Context()).Simulation.Facts; frame.Facts == nil && known[h.Name][scope.FactName] != "" {
		frame.Facts, err = sc.Facts()
	}
	return frame, got.written, errors.Join(got.err, err)
}

// parse returns the text as a mapping. The loader only shortens the name of its file.
func (at source) parse(p *recipes.Play, l *project.Loader) (value.Node, error) {
	dir := paths.Abs(program.SourceDir(p.Context(), p.Inventory, at.file))
	place := value.Place{File: l.Shown(filepath.Join(dir, filepath.Base(at.file))), Base: dir}
	// The lines are those of the Go file, and a block scalar at the end has its newline.
	text := strings.Repeat("\n", at.line-1) + strings.TrimSuffix(decode.Unindented(at.text), "\n") + "\n"
	n, err := value.ParseLenientYAML([]byte(text), place, func(text string) { p.Warn("%s", warning.DuplicateKey.Label(text)) })
	place.Line = at.line
	if err == nil && n.Kind != value.Mapping {
		err = place.Errorf("expected one task without a leading dash, not %s; for several, use a block", n.Kind)
	}
	return n, err
}

func (in *interpreter) parse(p *recipes.Play, at source) (*interp.Written, error) {
	n, err := at.parse(p, in.run.Loader)
	if err != nil {
		return nil, err
	}
	written, err := in.play.Read(n, program.SourceName(p.Context(), p.Inventory, at.file), at.handler, program.Built(p.Context()))
	if err != nil {
		return nil, err
	}
	checks := newPreflight(in.run)
	checks.plays = []*project.Play{written.Tree(in.dir, at.handler)}
	if err := checks.faults(p, ""); err != nil || !in.run.UsesGo() {
		return written, err
	}
	return written, in.run.MissingGoRoles(checks.plays[0])
}

// rank returns the variables that the structs stand for at this moment.
func (at source) rank(h *recipes.Host, values []vars.Struct) (ansible.Ranked, error) {
	sc, err := scope.Of(h)
	if err != nil {
		return ansible.Ranked{}, err
	}
	sc.From(at.file, at.line)
	given, err := sc.Rank(scope.Fields(values...))
	if sc.Incomplete {
		err = program.ErrIncomplete
	}
	return given, err
}

// handlerVariables returns a function that is like rank, for when the roles have returned.
func (at source) handlerVariables(h *recipes.Host, t *project.Task, values []vars.Struct) func() (ansible.Ranked, error) {
	use := scope.Use{Given: scope.SnapshotOf(scope.Fields(values...))}
	return func() (_ ansible.Ranked, err error) {
		use.Vars, err = at.rank(h, values)
		if err != nil {
			return use.Vars, err
		}
		return use.Vars, at.checkRepeat(h, t, &use)
	}
}

// checkRepeat compares a declaration of a handler with the first, since a host has only one handler of a name.
func (at source) checkRepeat(h *recipes.Host, t *project.Task, use *scope.Use) error {
	type key struct {
		host *recipes.Host
		text string
	}
	first := program.PerBuild(program.PlayOf(h).Context(), key{h, at.text}, func() *scope.Use { return use })
	if first == use {
		return nil
	}
	sc, err := scope.Of(h)
	if err != nil {
		return err
	}
	sc.From(at.file, at.line)
	whole, _ := at.parse(program.PlayOf(h), project.NewLoader(project.Options{})) // it is the source of t
	d := sc.Compare(t, whole, *first, *use)
	const advice = "give each its own name in the text, without a template"
	switch {
	case sc.Incomplete:
		return program.ErrIncomplete
	case len(d.Certain) > 0:
		return t.Place.Errorf("two handlers are called %q, and differ in %s; %s", t.Name, strings.Join(d.Certain, ", "), advice)
	case len(d.Possible) > 0:
		program.PlayOf(h).Warn("%s", warning.PlaybookTask.Labelf("%s: the handler %q is declared with different values of %s, but runs only with the last; %s",
			t.Place, t.Name, strings.Join(d.Possible, ", "), advice))
	}
	return nil
}
