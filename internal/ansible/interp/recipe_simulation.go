package interp

import (
	"cmp"
	"crypto/sha256"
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
// skipped.

const simulatedHost = "a real host"

// StandIn is a call of a module on a simulated host.
type StandIn struct {
	Title string
	Args  string // in JSON
	Key   string // identifies all that the call is given

	Always, Reads bool
}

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
		err := mistakeIn(m, c.tolerateEmpty(m, given))
		if err != nil {
			return nil, err
		}
	}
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
		if makeUnknown := c.unknownDefinitions(jinja.Unknown{Cause: simulatedHost}); makeUnknown != nil && name != "setup" && name != "gather_facts" {
			c.define(makeUnknown)
		}
	}
	return result, err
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
}

func (simulating) postpone(c *call, v program.Verdict, why error) *outcome {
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
