package interp

import (
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/tasks"
)

// This file runs the typed tasks of Go roles, and the work that depends on their results.

// typedStep returns the step whose task the call runs, or nil.
func (c *call) typedStep() *program.Step {
	if code, ok := c.task.Code.(*goStep); ok && c.task.Module == goTask {
		return code.Step
	}
	return nil
}

// dispatchGo is [call.dispatch] for what a Go role has led to. It reports false for other tasks.
func (c *call) dispatchGo() (_ module.Result, ok bool, err error) {
	err = checkLocalFiles(c)
	if err != nil {
		return nil, true, invalidError{err}
	}
	if s := c.typedStep(); s != nil {
		t, err := c.withBoot(s.Task)
		if err != nil {
			return nil, true, err
		}
		o, err := c.doTyped(s, t)
		changed := o.Restored || o.Changed && o.Change.Found != uncounted.Note
		if changed {
			c.warnOfNamesakes(s)
		}
		result := stepResult{Result: program.Result{Changed: changed, Err: err, Status: o.Status, Stdout: o.Stdout, Stderr: c.driver.Mask(o.Stderr), Cut: o.Cut}}
		if o.Planned && (o.Change.Always || s.IgnoreFailure && !o.Exact) {
			result.unknown = jinja.Unknown{Cause: c.mention()}
		}
		if !isUnknown(err) {
			c.noteResult(c.scope, result)
		}
		return module.Result{"changed": changed}, true, err
	}
	if r := c.scope.role(); r != nil && r.Go && (c.task.Module == project.GoRole || c.task.Code != nil) {
		if c.isGoInclude(c.task) {
			result, err := c.run.actions[c.task.Module].run(c, nil, nil)
			return result, true, err
		}
	}
	return nil, false, nil
}

// isGoInclude reports whether a task has one of the [goActions].
func (p *Play) isGoInclude(t *project.Task) bool {
	return p.includes(t) && p.run.actions[t.Module].Names == nil
}

// doTyped converges a task with the limits of a step. The probes of the next ones share its round trip.
func (c *call) doTyped(limits *program.Step, t tasks.Task, next ...tasks.Task) (module.Outcome, error) {
	to, err := c.locateTarget()
	if err != nil {
		return module.Outcome{}, err
	}
	h := &host{call: c, args: &module.Args{}, limit: limits.Timeout}
	all := append([]tasks.Task{t}, next...)
	if to.login.Become.Enabled {
		for i, t := range all {
			all[i] = inEnvironment{t, "umask 022\n"}
		}
	}
	steps, err := h.steps(to, all)
	if err != nil {
		return module.Outcome{}, err
	}
	for _, s := range steps {
		s.Attempts = limits.Attempts
		s.Delay = limits.Delay
		s.Quiet = limits.Quiet
		s.Repeat = limits.Repeat
		s.RepeatsScript = limits.RepeatsScript
		if limits.RepeatsWork != program.WheneverDue {
			s.RepeatsWork = program.NeverHere
		}
		if !to.login.Become.Enabled { // as in a recipe, its scripts have hrun's own umask and PATH
			s.Login = nil
		}
	}
	h.next = steps[1:]
	return c.mode().do(h, to, steps[:1])
}

// stepResult is how a task of a step has turned out. Lookaheads share the list.
type stepResult struct {
	program.Result
	unknown error // check mode: why it is not known

	of      *GoWork
	name    string
	earlier *stepResult
}

func (w *walker) noteResult(sc *scope, r stepResult) {
	for _, s := range sc.steps {
		if s.Name != "" {
			r.of = s.of.work
			r.name = s.Name
			r.earlier = w.results
			w.results = new(r)
		}
	}
}

// noteOutcome keeps the outcome of a task that is written in YAML, or that waits, for Host.After.
func (w *walker) noteOutcome(t *project.Task, sc *scope, o *outcome) {
	if len(sc.steps) == 0 || o.result == nil {
		return
	}
	followLocalFiles(w, t, sc, o)
	failed, mayFail := o.result.Get("failed")
	r := stepResult{Result: program.Result{Changed: o.changed, Skipped: o.skipped}, unknown: o.waits}
	switch {
	case o.waits != nil:
	case t.Module == goTask || w.includes(t) && failed != true:
		return
	case isUnknown(mayFail):
		r.unknown = mayFail
	default:
		if sc.steps[len(sc.steps)-1].output {
			status, _ := o.result.Get("rc")
			n, _ := status.(int64)
			r.Status = int(n)
			r.Stdout, r.unknown = jinja.ToJSON(o.result)
		}
		if message, _ := o.result.Get("msg"); failed == true {
			r.Err = errors.New(w.driver.Mask(fmt.Sprint(message)))
		}
	}
	w.noteResult(sc, r)
}

// combined returns the result of a step from those of its tasks in the list, which may be nil. The output
// is that of the last one that has run.
func (r *stepResult) combined(work *GoWork, name string) (all program.Result, unknown error) {
	all.Skipped = true
	for ; r != nil; r = r.earlier {
		switch {
		case r.of != work || r.name != name:
		case r.unknown != nil:
			return all, r.unknown
		case all.Skipped:
			all = r.Result
		default:
			all.Changed = all.Changed || r.Changed
		}
	}
	return all, nil
}

// runBranch includes what a function of Host.After adds. If a check does not know the result, it
// includes what the usual ones would lead to. See also [program.Branch.KeepsNothing].
func runBranch(c *call, _ *module.Args, _ *jinja.Dict) (module.Result, error) {
	code := c.task.Code.(*goStep)
	result, unknown := c.results.combined(code.of.work, code.Branch.Of)
	results := []program.Result{result}
	guesses := c.outer.reachUnknown != nil
	switch {
	case c.ahead != nil && !code.Branch.KeepsNothing && !c.run.vars.IsAnalyzed():
		return nil, fatalError{program.ErrEnough}
	case guesses && !code.Branch.KeepsNothing && code.Branch.Source.Idle:
		results = nil
	case guesses && code.Branch.Source.Collects:
		return nil, *c.outer.reachUnknown
	case guesses:
		results = []program.Result{{Changed: true}, {}, {Err: errors.New("it has failed"), Status: 1}}
	case unknown != nil:
		return nil, unknown
	}
	t := *code.of // a lookahead may expand it too
	t.at = code.key
	t.section = code.section
	t.seen = map[value.Place]*turns{}
	t.conditions = nil
	t.imported = project.Included{}
	t.err = nil
	t.depth++
	t.assignedBefore = nil
	unsure := c.unsureAssignments(code)
	var list []*project.Task
	var assigned vars.Ranked
	for _, r := range results {
		a := c.firstArrival()
		e, err := t.work.Expand(code.Branch, r, a)
		for _, secret := range e.Secrets {
			c.run.conceal(secret.Reveal())
		}
		if err != nil && !guesses {
			return nil, invalidError{err}
		}
		for _, text := range e.Warnings {
			c.notice(text)
		}
		c.run.vars.Mask(e.Assigned)
		if unsure == nil {
			assigned = e.Assigned
			t.assignedBefore = e.AssignedBefore
		} else {
			unsure.names = append(unsure.names, assignedNames(e.Assigned)...)
		}
		t.built = c.watchBranch(code, r, a, e.Steps)
		if err := t.built.checkBranch(c); err != nil {
			return nil, err
		}
		list = append(list, t.tasks(e.Steps, code.follow)...)
	}
	if t.err != nil && !guesses {
		return nil, invalidError{t.err}
	}
	if guesses {
		c.outer = new(*c.outer)
		c.outer.unreported = true
	}
	if err := c.include(t.including(list), true); err != nil {
		return nil, err
	}
	run := c.followUp
	c.followUp = func(w *walker) error {
		w.handlers.declare(w, t.role, t.conditions)
		for i := range w.handlers {
			if h := &w.handlers[i]; guesses && h.owner != nil && h.scope.role() == t.role && h.maybe == nil { // another result may notify any
				h.maybe = *c.outer.reachUnknown
			}
		}
		unsure.mark(w, &t)
		return w.runAndAssign(run, func(w *walker) {
			t.assign(w, assigned)
			unsure.mark(w, &t) // a step in YAML brings its own values
		})
	}
	return nil, nil
}
