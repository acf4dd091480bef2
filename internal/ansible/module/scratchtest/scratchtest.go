// Package scratchtest calls modules on a scratch host, without the interpreter, for tests
// that need other shells or fake commands.
package scratchtest

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// Args are the arguments of a call, as Go values.
type Args = map[string]any

// Host is a scratch host whose root is also the login directory and the control node's files.
type Host struct {
	*taskstest.Host
	Call  module.Call // the settings for calls
	Check bool        // changes are only planned

	t       testing.TB
	modules []module.Module
}

// New returns a host as [taskstest.NewHost] does.
func New(t testing.TB, kind string, modules []module.Module, commands map[string]string) *Host {
	h := &Host{Host: taskstest.NewHost(t, kind, commands), t: t, modules: modules}
	h.Shell.Env = append(h.Shell.Env, "HOME="+h.Root)
	return h
}

// Module calls a module.
func (h *Host) Module(name string, args Args) (module.Result, error) {
	m := h.modules[slices.IndexFunc(h.modules, func(m module.Module) bool { return slices.Contains(m.Names, name) })]
	bound, err := m.Bind(jinja.FromGo(args).(*jinja.Dict))
	if err != nil {
		return nil, err
	}
	c, e := h.Call, &engine{on: h, args: bound}
	c.Host, c.Args, c.Name = e, bound, name
	result, err := m.Run(&c)
	if result == nil {
		result = module.Result{}
	}
	if _, set := result["changed"]; !set {
		result["changed"] = e.changed
	}
	result["failed"] = err != nil
	if err != nil && result["msg"] == nil {
		result["msg"] = err.Error()
	}
	return result, err
}

// Expect calls a module, and compares some keys of its result. It must not fail unless
// want has the key "failed".
func (h *Host) Expect(name string, args Args, want module.Result) module.Result {
	h.t.Helper()
	got, err := h.Module(name, args)
	if err != nil && want["failed"] == nil {
		h.t.Errorf("%s %v: %v", name, args, err)
	}
	for key, v := range want {
		if !reflect.DeepEqual(jinja.FromGo(got[key]), jinja.FromGo(v)) {
			h.t.Errorf("%s %v: %s is %#v, want %#v", name, args, key, got[key], v)
		}
	}
	return got
}

type engine struct {
	module.Host
	on      *Host
	args    *module.Args
	changed bool
}

func (e *engine) Do(all ...tasks.Task) (o module.Outcome, err error) {
	for _, task := range all {
		if o, err = e.converge(task); err != nil {
			break
		}
	}
	return o, err
}

func (e *engine) DoLocal(all ...tasks.Task) (module.Outcome, error) { return e.Do(all...) }

func (e *engine) converge(task tasks.Task) (o module.Outcome, err error) {
	if err := e.args.Err(); err != nil {
		return o, err
	}
	h := e.on
	probe := h.Run(task.Probe())
	if said := program.MissingProgram(probe.Stderr); said != "" && probe.Status == 0 {
		probe.Status, probe.Stderr = 127, said
	}
	if err := probe.Err(); err != nil {
		return module.Outcome{Status: probe.Status, Stdout: probe.Stdout, Stderr: probe.Stderr}, err
	}
	if answer, ok := h.Answer(task); ok && answer != probe.Stdout {
		h.t.Errorf("%s: the answer is %q, but the probe prints %q", task, answer, probe.Stdout)
	}
	o.Before, o.After = probe.Stdout, probe.Stdout
	o.Change, err = task.Plan(o.Before)
	if err != nil || o.Change.Empty() {
		o.Stdout = o.Change.Output
		return o, err
	}
	if h.Check {
		o.Changed, o.Planned, o.After, e.changed = true, true, "", true
		return o, nil
	}
	r := h.Run(o.Change.Script())
	if r.Status != 0 || o.Change.Always {
		o.Status, o.Stdout, o.Stderr = r.Status, r.Stdout, r.Stderr
	}
	if r.Status != 0 {
		return o, r.Err()
	}
	o.Changed, e.changed = true, true
	if !o.Change.Always {
		o.After = h.Probe(task)
		if left, err := task.Plan(o.After); err != nil || !left.Empty() {
			h.t.Errorf("%s still differs: %s%v", task, taskstest.Differences(left), err)
		}
	}
	return o, nil
}

func (e *engine) Find(_, name string) (string, error) { return filepath.Join(e.on.Root, name), nil }
func (*engine) Var(string) (any, bool, error)         { return nil, false, nil }
func (*engine) Sleep(time.Duration) error             { return nil }
func (*engine) Conceal(string)                        {}
func (*engine) Warn(string)                           {}

func (*engine) Read(path string) ([]byte, bool, error) {
	content, err := os.ReadFile(path)
	return content, false, err
}
