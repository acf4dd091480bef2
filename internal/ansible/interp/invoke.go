package interp

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/warning"
)

// invoke runs the module once. The result is never nil.
func (c *call) invoke() (*jinja.Dict, error) {
	c.noteArguments()
	if err := c.awaitRun(); err != nil {
		return jinja.DictOf("changed", false), err
	}
	before := c.state
	raw, err := c.dispatch()
	if !isUnknown(err) {
		c.compareWithRun(before)
	}
	if errors.Is(err, fs.ErrNotExist) && c.run.localPending.Load() { // an earlier task may create it
		err = c.waitForEarlierChange()
	}
	if c.isEdit && c.planned && err == nil && c.ahead != nil && c.ahead.certain { // some keys are only what a check would show
		raw = nil
	}
	if c.outcomeAssumed {
		c.keepVerified(raw)
	}
	if c.commandSkipped && err == nil {
		skipped := module.Result{"changed": false, "skipped": true, "msg": "the command does not run in check mode"}
		maps.Copy(skipped, raw)
		raw = skipped
	}
	result := jinja.FromGo(map[string]any(raw)).(*jinja.Dict)
	if raw != nil && !c.planned {
		c.addJob(result)
	}
	if _, set := raw["changed"]; !set {
		result.Set("changed", c.changes)
	}
	if _, set := raw["failed"]; !set && !(c.mayFailInRun && c.ignoresErrors()) {
		result.Set("failed", err != nil)
	}
	if _, set := raw["msg"]; !set && err != nil {
		result.Set("msg", err.Error())
	}
	if len(c.warnings) > 0 {
		result.Set("warnings", c.warnings)
	}
	c.addDeprecations(result)
	addCause(result, err)
	addLines(result)
	if err != nil {
		c.run.vars.NoteResult("a failed task", result, []string{"exception"})
	} else if c.bridged == nil {
		c.run.vars.NoteResult(c.task.Module, result, c.run.modules[c.task.Module].Lacks)
	}
	found, _ := result.Lookup("ansible_facts")
	if facts, ok := found.(*jinja.Dict); ok && err == nil && (c.run.actions[c.task.Module].run == nil || c.bridged != nil) {
		present := c.repeatDateTime(facts)
		c.define(func(s vars.State) vars.State { return s.WithFacts(facts) })
		c.definePresent(present)
	}
	return result, err
}

// waitForEarlierChange returns the error of a call that fails at present, but perhaps not after the planned changes.
func (c *call) waitForEarlierChange() error {
	return &program.Waiting{Why: errors.New("it may depend on the earlier change of " + c.driver.Earlier())}
}

// ignoresErrors reports whether the play goes on if the task fails, so that a check cannot assume
// that it has succeeded.
func (c *call) ignoresErrors() bool { return c.scope.keywords.IgnoreErrors != nil }

func (c *call) dispatch() (module.Result, error) {
	if err := cmp.Or(c.refusal(), c.inRecipe.refusal(c.task, c.scope)); err != nil {
		return nil, err
	}
	if result, ok, err := c.dispatchGo(); ok {
		return result, err
	}
	k := keywords{view: c.view}
	action := k.title(c.task.Action, c.task.Place)
	if c.inRecipe.simulates() && c.run.actions[project.ShortName(action)].run == nil {
		return c.simulate(action)
	} else if c.gathersOtherwise() {
		return c.dispatchBridged("gather_facts", nil)
	} else if c.bridges(action) {
		return c.dispatchBridged(action, nil)
	}
	name := project.ShortName(action)
	m := c.run.modules[name]
	a := c.run.actions[name]
	given := c.arguments(&k, m, a.raw)
	limit, poll := k.seconds(c.task.Async, 0), k.number(c.task.Poll, module.DefaultPoll)
	checking := c.driver != nil && c.driver.Check()
	readOnly := checking && c.declaredReadOnly(&k, m) // the check may run its command
	if k.err != nil {
		if a.run == nil && isUnknown(k.err) && c.mode().passesUnknown() {
			c.speculateModule(m)
		}
		return nil, invalidError{k.err}
	}
	given = c.tolerateEmpty(m, given)
	if m.Command {
		c.commandLine = commandLine(given)
	}
	args, err := a.bind(m, given)
	switch {
	case err == nil:
	case m.Run == nil:
		return nil, invalidError{err}
	case c.bridgesArguments(action, m, given):
		return c.dispatchBridged(action, given)
	default:
		return nil, invalidError{c.run.bridge.Advise(action, c.task.Collections, err)}
	}
	for _, p := range m.Params {
		if p.Secret && args.String(p.Name) != "" {
			c.run.conceal(args.String(p.Name))
		}
	}
	if err := args.Err(); module.IsUnsupported(err) && a.run == nil {
		return c.handOver(action, given, err)
	} else if err != nil {
		return nil, err
	}
	for _, p := range m.Params {
		if p.NoEffect && args.Has(p.Name) {
			c.notice(warning.IgnoredSetting.Labelf("the argument %s of %s has no effect in hrun", p.Name, m.Names[0]))
		}
	}
	var result module.Result
	h := &host{call: c, args: args, limit: module.JobLimit(limit, poll), readOnly: readOnly}
	request := &module.Call{Host: h, Args: args, Name: name, ReadOnly: readOnly}
	h.request = request
	if c.ahead != nil {
		request.Expect = h.probeAhead
	}
	request.Diff = c.task.Register != nil && k.bool(c.scope.keywords.Diff, c.run.options.Diff)
	request.Kept = c.readsResult()
	request.DryRun = k.bool(c.scope.keywords.CheckMode, false)
	request.Direct = !request.DryRun && !checking && c.driver != nil && !c.driver.Reviewed()
	request.PlanAge = c.run.options.PlanAge
	request.Defaults = func(other module.Module) (*jinja.Dict, error) {
		defaults := &jinja.Dict{}
		for _, n := range c.defaults(&k, other) {
			k.merge(defaults, n, nil)
		}
		return defaults, k.err
	}
	_, background := m.Param(module.Background)
	switch {
	case request.DryRun && m.SkipsDryRun:
		result = module.Result{"skipped": true, "msg": m.Names[0] + " does not run in check mode"}
	case a.run != nil:
		result, err = a.run(c, args, given)
	case limit > 0 && poll == 0 && !background:
		return c.startBridgedJob(action, given)
	case limit > 0 && poll == 0:
		request.Async = limit
		fallthrough
	default:
		result, err = m.Run(request)
	}
	c.ranInCheck = request.Ran
	if args.Err() != nil {
		result, err = nil, args.Err()
	}
	if module.IsUnsupported(err) && a.run == nil {
		return c.handOver(action, given, err)
	}
	return result, err
}

// declaredReadOnly reports whether the playbook says that the task changes nothing. It takes more
// than changed_when, which often only hides a change.
func (c *call) declaredReadOnly(k *keywords, m module.Module) bool {
	switch {
	case !isFalse(c.task.ChangedWhen):
		return false
	case !k.bool(c.scope.keywords.CheckMode, true):
		return true
	case !m.Command || k.bool(c.scope.keywords.CheckMode, false):
		return false
	}
	setting, err := c.view.Setting("hrun_check_commands")
	k.err = cmp.Or(k.err, err)
	on, _ := module.Bool(setting)
	return on || c.run.options.CheckCommands
}

// define changes the variables of the host or, with delegate_facts, of its delegate.
func (c *call) define(e varChange) {
	k := keywords{view: c.view}
	switch delegate := k.text(c.scope.keywords.DelegateTo); {
	case delegate == "" || !k.bool(c.scope.keywords.DelegateFacts, false):
		c.changeVars(e)
		c.varChanges = append(c.varChanges, e)
	case delegate == c.host: // and no other host, even if the task runs once for all
		c.changeVars(e)
	default:
		c.others.set(c.walker, delegate, e)
	}
}
