package interp

import (
	"errors"
	"io/fs"
	"maps"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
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
	inChain := c.ahead != nil && c.ahead.certain
	if inChain && c.isEdit && c.planned && err == nil { // some keys are only what a check would show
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

// define changes the variables of the host or, with delegate_facts, of its delegate.
func (c *call) define(e varChange) {
	k := keyword.Evaluator{View: c.view}
	switch delegate := k.Text(c.scope.keywords.DelegateTo); {
	case delegate == "" || !k.Bool(c.scope.keywords.DelegateFacts, false):
		c.changeVars(e)
		c.varChanges = append(c.varChanges, e)
	case delegate == c.host: // and no other host, even if the task runs once for all
		c.changeVars(e)
	default:
		c.others.set(c.walker, delegate, e)
	}
}
