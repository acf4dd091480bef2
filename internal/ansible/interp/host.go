package interp

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value/source"
	"github.com/hrun-dev/hrun/inventory"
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

func (h *host) Reconnect(within time.Duration) error {
	c := h.call
	if to, err := c.connection(); err != nil {
		return err
	} else if to.Host.Name != c.host {
		return invalidError{errors.New("waiting for the connection cannot be delegated")}
	}
	to, err := c.locateTarget()
	if err != nil && !errors.As(err, new(*program.Unreachable)) {
		return err
	}
	if err == nil && c.driver.Pending() {
		return newLoginTrial(c.walker, to).connectOnce()
	}
	defer c.driver.Expire()
	return classify(c.driver.Reconnect(within))
}

func (h *host) Sleep(pause time.Duration) error {
	c := h.call
	c.endChain()
	if pause <= 0 {
		return nil
	}
	_, err := c.sleep(pause, "waiting for "+pause.String())
	return classify(err)
}

func (h *host) Find(kind, name string) (string, error) { return h.call.view.FindTree(kind, name) }

func (h *host) Conceal(secret string) { h.call.run.conceal(secret) }

func (h *host) Var(name string) (any, bool, error) {
	c := h.call
	view := h.call.view
	if to := c.scope.delegate; to != "" && to != c.host && strings.HasPrefix(name, "ansible_") {
		view = c.run.vars.View(to, c.run.vars.State(to), c.delegateLayers(c.scope, c.locals))
	}
	v, defined, err := view.Var(name)
	if setting, set := c.run.options.Settings.Variables[name]; set && !defined && err == nil {
		return setting, true, nil
	}
	return v, defined, err
}

func (h *host) Read(path string) ([]byte, bool, error) {
	return h.call.view.Read(path)
}

func (h *host) Render(path string, options map[string]any) (string, error) {
	text, err := h.call.view.Render(path, options)
	if err != nil {
		return "", err
	}
	return text, h.call.compareRendering(path, options)
}

func (h *host) Warn(warning string) { h.call.warn(warning) }

// warn shows a warning, and adds it to the call's result.
func (c *call) warn(warning string) {
	c.warnings = append(c.warnings, warning)
	if !c.hasNoLog() {
		c.notice(c.task.Place.String() + ": " + warning)
	}
}

var _ module.Router = (*host)(nil)

func (h *host) Route() (r module.Route, err error) {
	c := h.call
	if c.run.vars.Confined() {
		return r, fmt.Errorf("%s runs a program on the control node: %w", c.task.Module, source.ErrConfined)
	}
	k := &keyword.Evaluator{View: c.view}
	r.Delegate = k.Text(c.scope.keywords.DelegateTo)
	if r.Delegate != "" {
		l, err := c.connection()
		if err != nil {
			return r, err
		}
		r.DelegateLocal = l.Host.Connection.Kind == inventory.Local
	}
	l, err := c.login(c.host, c.scope, k, vars.Scope{})
	r.Name = c.host
	r.Connection = l.Host.Connection
	r.Become = l.Become
	r.BecomeUser = l.BecomeUser
	r.Sudo = l.BecomeMethod == "" || l.BecomeMethod == "sudo"
	return r, err
}

func (h *host) Reroute(own, become bool) {
	c := h.call
	c.target = nil
	c.asLoginUser = !become
	if own {
		sc := *c.scope
		sc.delegate = ""
		sc.keywords.DelegateTo = nil
		c.scope = &sc
	}
}

func (h *host) Expose(local bool, altered []effects.Resource) {
	c := h.call
	if !c.planned {
		return
	}
	own := *c
	(&host{call: &own}).Reroute(true, true)
	predict(&own).task(program.Declaration{Alters: altered}, local, true)
	if local {
		c.others.setPending(c.walker, &c.run.localPending)
	}
}

// probing returns what the engine has to know about the probe of one of the call's tasks. The facts
// that a play starts with count as a state, so that all plays can share one probe.
func (h *host) probing(t tasks.Task) (p program.Probing) {
	c := h.call
	m := c.run.modules[c.task.Module]
	if o, ok := t.(module.Outbound); ok {
		p.Outbound = o.Outbound()
	}
	p.Outbound = p.Outbound || m.Server != "" && c.bridged == nil && effects.IsOtherMachine(h.args.String(m.Server))
	p.Value = h.readOnly || m.Reports && c.task != c.gather
	if pair, ok := t.(module.Paired); ok && pair.Paired() {
		p.Paired = true
		p.Outbound = true
	}
	_, p.Awaits = t.(module.Wait)
	return p
}

// expire drops all that was probed so far, after something that may have changed any host.
func (r *Run) expire() {
	if d := r.engine(); d != nil {
		d.Expire()
	}
}

func (r *Run) lookupActed() {
	if d := r.engine(); d != nil {
		d.LookupActed()
	}
}

// refusesForeignLinks reports whether the call must not follow the symbolic links of other users.
func (h *host) refusesForeignLinks(k *keyword.Evaluator) bool {
	setting, err := h.call.view.Setting("hrun_refuse_foreign_links")
	k.Err = cmp.Or(k.Err, err)
	on, valid := module.Bool(setting)
	return on || !valid && setting != nil // a misspelled value must not turn a protection off
}

// warnOfForeignLinks warns of those that a task's probe has followed. Ansible does not, so the
// warning is not part of the result.
func (c *call) warnOfForeignLinks(o module.Outcome) {
	for _, l := range hostfile.ForeignLinks(o.Before) {
		name := l.Path
		if c.hasNoLog() {
			name = "a path of the task"
		}
		c.run.warn(warning.ForeignLink.Labelf(
			"%s: %s is a link that %s owns, who can point it at any file; set hrun_refuse_foreign_links to refuse such links",
			c.task.Place, name, l.Owner))
	}
}

// refusedError says that sudo, su or doas has not started a step. It ends the module, which must not
// take it for the status of a script, and fails only the task.
type refusedError struct{ refusal *program.Refusal }

func (e refusedError) Error() string { return e.refusal.Cause.Error() }

// asRefusal returns a [refusedError] for an error of the driver that is one, and any other unchanged.
func asRefusal(err error) error {
	if refusal, ok := err.(*program.Refusal); ok {
		return refusedError{refusal}
	}
	return err
}

// final reports whether Ansible raises an error, to which failed_when and until do not apply. It
// takes any other refusal for a module that has crashed.
func (e refusedError) final() bool { return e.refusal.Password }

func (e refusedError) result() (*jinja.Dict, error) {
	result := jinja.DictOf("changed", false, "failed", true, "msg", e.Error(), "exception", e.Error())
	if !e.final() {
		result.Set("rc", int64(1))
		result.Set("module_stdout", "")
		result.Set("module_stderr", e.refusal.Stderr)
	}
	return result, &program.Failure{Err: e.refusal.Cause}
}
