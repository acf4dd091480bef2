package interp

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/warning"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// host is what a module reaches during a call. It implements [module.Host].
type host struct {
	call     *call
	args     *module.Args
	request  *module.Call  // may be nil
	limit    time.Duration // of async
	readOnly bool          // its probe may be a command, which must not run ahead of time

	next []*program.Step // probed together with those that it does
}

func (h *host) Do(ts ...tasks.Task) (module.Outcome, error) {
	to, err := h.call.locateTarget()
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

// converge hands the steps to the engine, until one fails.
func (h *host) converge(to *target, steps []*program.Step) (o module.Outcome, err error) {
	c := h.call
	if to.local {
		defer c.run.reader.Writing()()
	}
	for i, s := range steps {
		o, err = newLoginTrial(c.walker, to).do(s, func(changing bool, submit program.Speculate) {
			c.lookAhead(submit, func(a *walker) error { return h.speculateRestOfCall(a, to, extend(steps[i+1:], h.next...), changing) })
		})
		c.changes = c.changes || o.Changed
		c.planned = c.planned || o.Planned && !s.DryRun
		c.stepsReached++
		c.warnOfForeignLinks(o)
		if o.Planned && !s.DryRun {
			c.mayFailInRun = c.mayFailInRun || !o.Exact
			c.plannedSteps = append(c.plannedSteps, s)
		}
		c.commandSkipped = c.commandSkipped || o.Planned && s.DryRun && s.Task.Probe() == ""
		plansChange := o.Planned && !s.DryRun && !s.Harmless
		notInForecast := plansChange && (!o.Exact || c.driver.Shared())
		if to.local && (notInForecast || isUnknown(err)) {
			c.others.setPending(c.walker, &c.run.localPending)
		}
		if text, _ := warning.Split(o.Change.Warning); text != "" {
			c.warnings = append(c.warnings, text)
		}
		hasChanged := o.Changed && !o.Planned
		if len(s.Notify) > 0 && (err != nil || hasChanged) {
			c.handlersRecorded = true
		}
		err = classify(err)
		if o.Cut && !isFatal(err) {
			o, err = c.refuseTruncated(o, err)
		}
		if err != nil {
			c.failedStep = true
			return o, err
		}
		doneByLostWorker := hasChanged && o.Start.IsZero() && o.After != o.Before
		if s.Guarded && doneByLostWorker {
			if err := c.withoutOutput(); err != nil {
				return o, err
			}
		}
	}
	return o, nil
}

const guardSatisfied = "the worker was lost during the command; its creates or removes is satisfied, but it may not have finished"

var errOutputLost = errors.New(guardSatisfied + "; its exit status and output are not known, and the playbook needs them")

// withoutOutput accounts for a command that a lost worker has started, and whose guard is now
// satisfied. If the playbook can read the result, the host stops, as for any lost outcome.
func (c *call) withoutOutput() error {
	t := c.task
	if !c.readsResult() {
		c.message = guardSatisfied
		c.warn(guardSatisfied)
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

// speculate is converge for a lookahead. It names all steps, even if the outcome of one is not known.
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
			h.call.planned = h.call.planned || o.Planned
			h.call.outcomeAssumed = o.Speculated
		}
	}
	return o, first
}

// probeAhead has a lookahead probe for a task whose outcome is of no use.
func (h *host) probeAhead(t tasks.Task) {
	h.call.ahead.conditionUnknown = true
	_, _ = h.Do(t)
}

// speculateRestOfCall takes a lookahead to the end of the call that the real walk is in.
func (h *host) speculateRestOfCall(a *walker, to *target, left []*program.Step, changing bool) error {
	c := h.call
	a.ahead.certain = changing && c.chainCanContinue(true)
	a.ahead.from = to
	if _, err := h.speculate(a, left); isFatal(err) {
		return err
	}
	speculated := &jinja.Dict{}
	changed := (changing || c.changes) && !keyword.IsFalse(c.task.ChangedWhen)
	if !a.driver.Check() && !(a.ahead.certain && c.isEdit && a.hasOtherHosts()) { // see [lookahead.finish]
		speculated.Set("changed", changed)
	}
	for _, i := range c.notifier.handlers {
		a.handlers[i].notified = a.handlers[i].notified || changed
	}
	if makeUnknown := c.unknownDefinitions(jinja.Unknown{Cause: c.mention()}); makeUnknown != nil {
		if c.task.Module == "setup" && !a.state.Gathered() { // nearly everything depends on them
			return program.ErrEnough
		}
		a.changeVars(makeUnknown)
	}
	a.register(c.task, c.scope, c.locals, &vars.Partial{Dict: speculated, Cause: c.mention()})
	return nil
}

// steps returns the tasks with the keywords of the call.
func (h *host) steps(to *target, ts []tasks.Task) (steps []*program.Step, err error) {
	c := h.call
	k := keyword.Evaluator{View: c.view}
	template := program.Step{
		On: to.on, Exclusive: to.on != nil, User: to.login.Become.User,
		Hidden: c.hasNoLog(), Source: c.source, Harmless: keyword.IsFalse(c.task.ChangedWhen), DryRun: k.Bool(c.scope.keywords.CheckMode, false),
		Timeout: cmp.Or(k.Seconds(c.scope.keywords.Timeout, 0), h.limit),
	}
	template.Login = &to.login
	template.Optional = to.on != nil && k.Bool(c.scope.keywords.IgnoreUnreachable, false)
	ordering := program.Ordering{RemovesRecords: c.scope.lastRun.removedBy(c)}
	if editor, ok := soleEditor(ts); ok && c.stepCount == 0 && h.request != nil && h.request.Sole {
		ordering.Edit = editor.Edit
		c.isEdit = true
	}
	if c.isReadOnlyCommand(ts) {
		ordering.ReadOnlyCommand = true
		ordering.Relookahead = c.speculateFromStart
	}
	if c.hasOtherHosts() {
		ordering.Position = c.placeOf(c.scope)
		ordering.Free = c.free
		ordering.Lockstep = c.maxFailPercentage != nil
	}
	template.Chains = c.canJoinChain()
	template.Handles = c.scope.handler
	template.ReadOnly = c.declaredReadOnly(&k, c.run.modules[c.task.Module])
	template.Terse = !k.Bool(c.scope.keywords.Diff, true)
	template.Undecided = !keyword.IsConstant(c.task.ChangedWhen)
	k.CheckTimeout(c.scope.keywords.Timeout)
	exports := h.exports(&k)
	strict := h.refusesForeignLinks(&k)
	if err := cmp.Or(h.args.Err(), k.Err); err != nil {
		return nil, invalidError{err}
	}
	if !template.Harmless && !template.DryRun {
		for _, i := range c.notifier.handlers {
			n := c.notifier.notification(c, i)
			template.Notify = append(template.Notify, c.notifier.record(c, i, n).Marker())
			template.Chains = template.Chains && !n.varies // a lookahead would write another record
		}
	}
	if to.login.Become.Enabled && len(template.Notify) > 0 { // its handlers are recorded before the chain starts
		template.Chains = false
	}
	directory, err := filepath.Abs(c.tree.Dir)
	if err != nil {
		return nil, err
	}
	if to.local && h.request != nil && h.request.Async > 0 {
		c.run.reader.Writing() // the job goes on in the background
	}
	wrap := func(t tasks.Task) tasks.Task {
		if to.local { // Ansible works in the playbook's directory there
			there := inDirectory{inEnvironment{t, "hrun_login=" + sh.Word(directory) + "\n"}}
			if c.run.book.Applied().Earlier {
				t = there
			} else {
				t = onControlNode{there, t}
			}
		}
		if strict { // a question has no answer if a link is on the way
			t = inDirectory{inEnvironment{t, hostfile.RefuseForeignLinks}}
		}
		if exports != "" {
			t = inEnvironment{t, exports}
		}
		return t
	}
	for _, t := range ts {
		if v, ok := t.(interface{ Validate() error }); ok {
			if err := v.Validate(); err != nil {
				return nil, err
			}
		}
		s := template
		s.Task = wrap(t)
		s.ID = c.id
		if c.stepCount > 0 {
			s.ID = fmt.Sprintf("%s[#%d]", c.id, c.stepCount)
		}
		if c.bridged != nil { // a saved plan approves all its scripts or none
			s.ID = c.id
			s.Bridged = true
			s.Source = c.bridged.Digest
		}
		s.Title = c.task.Action
		if c.isCertain() {
			s.Title = c.title()
			s.Site = new(c.site())
		}
		if similar, ok := t.(module.Similar); ok {
			s.Similar = wrap(similar.Similar())
		}
		s.Probing = h.probing(t)
		own := ordering
		c.mode().order(c, t, &own)
		s.SetOrdering(own)
		if g, ok := t.(module.Guarded); ok {
			s.Guarded = g.Guarded()
		}
		c.stepCount++
		steps = append(steps, &s)
	}
	return steps, nil
}

func soleEditor(ts []tasks.Task) (e module.Editor, ok bool) {
	if len(ts) == 1 {
		e, ok = ts[0].(module.Editor)
	}
	return e, ok
}
