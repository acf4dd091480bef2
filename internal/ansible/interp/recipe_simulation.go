package interp

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/config/ansiblecore"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// No module can run on the simulated host of a unit test, so a [StandIn] takes its place:
//
//	- {command: nginx -v, register: version}
//	- {debug: {var: version.stderr}, when: version.rc == 0}
//
// Unless the test sets the command's output, that is unknown, as in a check, and a task that needs it is
// skipped. The control node is real, so a module does read its files; see [call.localFault].

const simulatedHost = "a real host"

// StandIn is a call of a module on a simulated host.
type StandIn struct {
	Title string
	Args  string // in JSON
	Key   string // identifies all that the call is given

	Always, Reads bool

	Typed tasks.Task `digest:"-" definition:"-"` // it leaves a file as the call does; may be nil
}

// AsTyped lets a build compare the call with the other tasks of its file.
func (s StandIn) AsTyped() tasks.Task { return s.Typed }

// StandInFor returns a stand-in that behaves like a module, without its arguments.
func (r *Run) StandInFor(name string) StandIn {
	m := r.modules[name]
	return StandIn{Always: m.Command, Reads: m.Reports || m.Facts != nil || name == "debug"}
}

func (s StandIn) String() string { return s.Title }

// Probe implements [tasks.Task].
func (s StandIn) Probe() sh.Script { return ": " + sh.Word(s.Key) }

// Sample implements [tasks.Sampler].
func (s StandIn) Sample() (before, after string) { return "", program.StoodIn }

// Plan implements [tasks.Task].
func (s StandIn) Plan(got string) (c tasks.Change, err error) {
	if !s.Reads && (s.Always || got == "") {
		c.Steps = []tasks.Step{{Field: "arguments", Was: "absent", Want: s.Args, Op: tasks.Run, Do: ":"}}
		c.Always = s.Always
	}
	return c, nil
}

// simulates reports whether the host is simulated. The position may be nil.
func (in *recipePosition) simulates() bool { return in != nil && in.output != nil }

// simulate is [call.dispatch] for a simulated host.
func (c *call) simulate(action string) (module.Result, error) {
	name := project.ShortName(action)
	k := keyword.Evaluator{View: c.view}
	given := c.arguments(&k, c.run.modules[name], nil)
	if k.Err != nil {
		return nil, invalidError{k.Err}
	}
	if m := c.run.modules[name]; !c.bridges(action) {
		args := c.tolerateEmpty(m, given)
		err := mistakeIn(m, args)
		if err != nil {
			return nil, err
		}
		err = c.localFault(m, args)
		if err != nil {
			return nil, err
		}
	}
	c.noteUnseen()
	stand := c.run.StandInFor(name)
	output := c.inRecipe.output(c.host, c.title())
	stand.Title = c.title()
	c.simulated = true
	stand.Args, _ = jinja.ToJSON(given) // they are final values
	stand.Key = fmt.Sprintf("%x", sha256.Sum256([]byte(name+stand.Args)))
	_, creates := given.Lookup("creates")
	_, removes := given.Lookup("removes")
	undecided := !keyword.IsConstant(c.task.ChangedWhen)
	stand.Always = stand.Always && !creates && !removes && !undecided
	changedWhenDecides := keyword.IsFalse(c.task.ChangedWhen) || undecided && output != ""
	stand.Reads = stand.Reads || changedWhenDecides || k.Bool(c.scope.keywords.CheckMode, false)
	if output == "" { // nothing to judge by
		c.task = new(*c.task)
		c.task.FailedWhen = constantOnly(c.task.FailedWhen)
		c.task.Until = nil
		if undecided {
			c.task.ChangedWhen = nil
		}
	}

	to, err := c.locateTarget()
	if err != nil {
		return nil, err
	}
	h := &host{call: c, args: &module.Args{}}
	steps, err := h.steps(to, []tasks.Task{stand})
	if err != nil {
		return nil, err
	}
	steps[0].Task = stand
	steps[0].Chains = false
	if _, err := c.mode().do(h, to, steps); err != nil {
		return nil, err
	}
	result, err := c.resultFrom(output)
	if _, has := result["ansible_facts"]; !has {
		c.defineUnknownFacts(name)
	}
	return result, err
}

// defineUnknownFacts accounts for what a module would define. The facts of setup are unknown from the start.
func (c *call) defineUnknownFacts(name string) {
	makeUnknown := c.unknownDefinitions(jinja.Unknown{Cause: simulatedHost})
	if makeUnknown != nil && name != "setup" && name != "gather_facts" {
		c.define(makeUnknown)
	}
}

// simulateCall is [Play.Call] for a simulated host, given what the test has set as the result.
func (s *Single) simulateCall(ctx context.Context, d program.Driver, around *program.Surroundings, output string) (r program.Result, known bool, err error) {
	of := around.Step
	v := program.Verdict{ID: of.ID, Title: of.Title}
	// The frame's own walk would evaluate the login, which may need a password.
	err = s.frame.play.walk(ctx, d, func(w *walker) error {
		w.inRecipe = &recipePosition{frame: s.frame, around: around, output: program.BuildOf(ctx).Simulation.Output}
		v.Err = s.faultOfCall(w, of)
		return nil
	})
	if err != nil {
		return r, false, err
	}
	if v.Err != nil {
		return program.Result{Stdout: "{}"}, true, d.Report(v)
	}

	o, err := d.Do(&program.Step{ID: of.ID, Title: of.Title, Task: of.Flow.Call.StandIn, On: of.On, Exclusive: of.Exclusive, Attempts: of.Attempts}, nil)
	v.Changed = o.Changed
	switch e := err.(type) {
	case nil:
	case *program.Failure:
		v.Err = e.Err
	case *program.Waiting:
		v.Waits = e
	default:
		return r, false, err
	}
	var result struct{ RC int }
	_ = json.Unmarshal([]byte(output), &result) // the recipe notices what is not JSON
	return program.Result{Status: cmp.Or(result.RC, o.Status), Stdout: cmp.Or(output, "{}")}, !o.Planned, d.Report(v)
}

// faultOfCall returns why an [Invocation] would fail before it reaches its host, or nil.
func (s *Single) faultOfCall(w *walker, step *program.Step) error {
	w.changeVars(func(st vars.State) vars.State { return st.WithFacts(w.single.Facts).WithSomeFacts(simulatedHost) })
	t, outer, err := s.withOptions(w, step)
	if err != nil {
		return err
	}
	c := &call{walker: w, task: t, outer: outer, scope: outer.enter(&t.Keywords)}
	c.newView()
	m := c.run.modules[t.Module]
	k := keyword.Evaluator{View: c.view}
	switch {
	case t.Module == "fail" && !c.mayGoOn(errors.New("it always fails")):
		_, err = c.dispatch()
	case !c.bridges(t.Action):
		err = c.localFault(m, c.arguments(&k, m, nil))
	}
	if err != nil {
		return withPlace(err, t.Place)
	}
	c.defineUnknownFacts(t.Module)
	return nil
}

func constantOnly(conditions []value.Node) []value.Node {
	if keyword.IsConstant(conditions) {
		return conditions
	}
	return nil
}

// resultFrom returns the result that a test has set, which may be empty.
func (c *call) resultFrom(output string) (module.Result, error) {
	object, ok := value.ParseJSONObject([]byte(cmp.Or(output, "{}")), value.Place{})
	if !ok {
		return nil, invalidError{errors.New("the output that the test has set is not a JSON object")}
	}
	result := module.Result{}
	for _, e := range object.Pairs {
		v, err := c.run.vars.Plain(e.Value)
		if err != nil {
			return nil, err
		}
		result[e.Key] = v
	}
	return result, nil
}

// missingPluginAsUnknown turns the error of a plugin that is not installed into an unknown value, if the host is
// simulated. The position may be nil.
func (in *recipePosition) missingPluginAsUnknown(err error) error {
	if in.simulates() && (errors.Is(err, ansiblecore.ErrMissing) || errors.As(err, new(*plugins.MissingCollection))) {
		return jinja.Unknown{Cause: "a plugin of Ansible"}
	}
	return err
}

// simulating is the [mode] of an apply or a check on a simulated host.
type simulating struct{ mode }

func (s simulating) configureTemplates(w *walker, sc *scope, l *vars.Scope) {
	s.mode.configureTemplates(w, sc, l)
	l.Ahead = true // no lookup has effects
	l.Acts = func() { w.unseen().Files = true }
}

func (simulating) postpone(c *call, v program.Verdict, why error) *outcome {
	c.noteUnseenOfSkipped()
	o := c.unknownOutcome(jinja.DictOf("changed", c.changes))
	o.waits = nil
	o.changed = c.changes
	v.Changed = c.changes
	if c.stepCount > 0 {
		o.fatal = c.notifier.notify(c, o)
		c.mode().report(c, v, o)
	} else if !c.controlsFlow() {
		c.reportSkip(nil, why.Error())
	}
	return o
}
