package interp

import (
	"errors"
	"io/fs"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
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
	err = markUnsupported(err)
	r := moduleResult{call: c, raw: raw, err: err}
	r.limitToKnown()
	result := r.complete()
	r.defineFacts(result)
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
