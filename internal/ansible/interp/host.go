package interp

import (
	"cmp"
	"errors"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
)

// host is what a module reaches during a call. It implements [module.Host].
type host struct {
	call     *call
	args     *module.Args
	given    *jinja.Dict   // the arguments before they were bound; may be nil
	request  *module.Call  // what the module was called with; may be nil
	limit    time.Duration // the time limit of async, or 0
	readOnly bool          // a check runs the task's command as its probe, so a lookahead must not send that

	next []*program.Step // later steps of the call, whose probes share the round trip
}

func (h *host) Do(ts ...tasks.Task) (module.Outcome, error) {
	to, err := h.call.locateTarget()
	if err == nil && h.given != nil && h.call.stepCount == 0 {
		err = admitLocalWork(h.call, h.request.Name, h.given, to.local)
	}
	if err != nil {
		return module.Outcome{}, err
	}
	return h.do(to, ts)
}

func (h *host) DoLocal(ts ...tasks.Task) (module.Outcome, error) {
	c := h.call
	to := &target{local: true}
	if local := c.run.options.Localhost; local.Name != c.host {
		to.on = &local
	} else if err := c.useLoginShell(); err != nil {
		return module.Outcome{}, err
	}
	return h.do(to, ts)
}

func (h *host) do(to *target, ts []tasks.Task) (module.Outcome, error) {
	steps, err := h.steps(to, ts)
	if err != nil {
		return module.Outcome{}, err
	}
	return h.call.mode().do(h, to, steps)
}

// converge hands the steps to the engine, until one fails. With each goes a lookahead, which the engine
// may run to learn what follows.
func (h *host) converge(to *target, steps []*program.Step) (o module.Outcome, err error) {
	c := h.call
	if to.local {
		doneWriting := c.run.reader.Writing()
		defer doneWriting()
	}
	for i, s := range steps {
		o, err = newLoginTrial(c.walker, to).do(s, func(changing bool, submit program.Speculate) {
			c.lookAhead(submit, func(a *walker) error { return h.speculateRestOfCall(a, to, extend(steps[i+1:], h.next...), changing) })
		})
		c.attemptState.add(s, o, err)
		describerOf(c.walker).step(c, s, o, err)
		c.warnOfForeignLinks(o)
		plansChange := o.Planned && !s.DryRun && !s.Harmless
		// Later tasks may read on the control node what this step would write there.
		notInForecast := plansChange && (!o.Exact || c.driver.Shared())
		if to.local && (notInForecast || isUnknown(err)) {
			c.others.setPending(c.walker, &c.run.localPending)
		}
		err = classify(err)
		if o.Cut && !isFatal(err) { // only the beginning of its output has arrived
			o, err = c.refuseTruncated(o, err)
		}
		if err != nil {
			c.failedStep = true
			return o, err
		}
		hasChanged := o.Changed && !o.Planned
		doneByLostWorker := hasChanged && o.Start.IsZero() && o.After != o.Before
		if s.Guarded && doneByLostWorker { // a command with creates or removes
			if err := c.noteLostOutput(); err != nil {
				return o, err
			}
		}
	}
	return o, nil
}

// add records what the engine has returned for a step.
func (a *attemptState) add(s *program.Step, o module.Outcome, err error) {
	a.stepsReached++
	a.changes = a.changes || o.Changed
	a.restored = a.restored || o.Restored
	switch {
	case o.Planned && s.DryRun:
		a.commandSkipped = a.commandSkipped || s.Task.Probe() == ""
	case o.Planned:
		a.planned = true
		a.mayFailInRun = a.mayFailInRun || !o.Exact
		a.plannedSteps = append(a.plannedSteps, s)
	}
	if text, _ := warning.Split(o.Change.Warning); text != "" {
		a.warnings = append(a.warnings, text)
	}
	hasChanged := o.Changed && !o.Planned
	if len(s.Notify) > 0 && (err != nil || hasChanged || o.Restored) {
		a.handlersRecorded = true
	}
}

const mayBeUnfinished = "the worker was lost during the command; its creates or removes is satisfied, but it may not have finished"

var errOutputLost = errors.New(mayBeUnfinished + "; its exit status and output are not known, and the playbook needs them")

// noteLostOutput accounts for a command that a lost worker has started, and whose creates or removes is now
// satisfied. If the playbook can read the result, the host stops, as for any lost outcome.
func (c *call) noteLostOutput() error {
	t := c.task
	if !c.readsResult() {
		c.message = mayBeUnfinished
		c.warn(mayBeUnfinished)
		return nil
	}
	return fatalError{c.driver.Report(program.Verdict{
		ID: c.id, Title: c.title(), Site: c.site(), Handler: c.scope.handler, Hidden: c.hasNoLog(), Place: t.Place.String(), Err: withPlace(errOutputLost, c.task.Place),
	})}
}

// classify marks an error of the driver as fatal, unless it concerns only the task.
func classify(err error) error {
	switch err.(type) {
	case nil, *program.Failure, *program.Waiting:
		return err
	}
	return fatalError{err}
}

// speculate is converge for the walker a, which looks ahead. It submits the steps to the engine even after
// one whose outcome is not known, so that they are all probed, and returns the first error.
func (h *host) speculate(a *walker, steps []*program.Step) (o module.Outcome, first error) {
	for _, s := range steps {
		if a.ahead.ended || s.Probing.Awaits {
			return o, fatalError{program.ErrEnough}
		}
		if s.On != nil || h.readOnly {
			return o, &program.Waiting{Why: errors.New("it is not probed ahead of time")}
		}
		var err error
		o, err = a.ahead.submit(s, a.ahead.confidence())
		if err == program.ErrEnough {
			return o, fatalError{err}
		}
		first = cmp.Or(first, err)
		if a == h.call.walker {
			h.call.changes = h.call.changes || o.Changed
			h.call.restored = h.call.restored || o.Restored
			h.call.planned = h.call.planned || o.Planned
			h.call.outcomeAssumed = o.Speculated
		}
	}
	return o, first
}

// probeAhead is [module.Call.Expect]. The task only stands for one that cannot be built yet, so the lookahead
// sends its probe and ignores its outcome.
func (h *host) probeAhead(t tasks.Task) {
	h.call.ahead.conditionUnknown = true
	_, _ = h.Do(t)
}

// speculateRestOfCall takes the walker a, which looks ahead, to the end of the call that the real walk is in.
// Left has the steps after the current one. Changing says that the current one is about to be applied, not
// just probed.
func (h *host) speculateRestOfCall(a *walker, to *target, left []*program.Step, changing bool) error {
	c := h.call
	a.ahead.certain = changing && c.chainCanContinue(true)
	a.ahead.from = to
	if _, err := h.speculate(a, left); isFatal(err) {
		return err
	}
	speculated := &jinja.Dict{}
	changed := (changing || c.changes || c.restored) && !keyword.IsFalse(c.task.ChangedWhen)
	// A chain that other hosts rely on must not depend on the result; see [lookahead.finish].
	staysUnknown := a.driver.Check() || a.ahead.certain && c.isEdit && a.hasOtherHosts()
	if !staysUnknown {
		speculated.Set("changed", changed)
	}
	for _, i := range c.notifier.handlers {
		a.handlers[i].notified = a.handlers[i].notified || changed
	}
	if makeUnknown := c.unknownDefinitions(jinja.Unknown{Cause: c.mention()}); makeUnknown != nil {
		if c.task.Module == "setup" && !a.state.Gathered() { // nearly everything depends on the facts
			return program.ErrEnough
		}
		a.changeVars(makeUnknown)
	}
	a.register(c.task, c.scope, c.locals, &vars.Partial{Dict: speculated, Cause: c.mention()})
	return nil
}
