package interp

import (
	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
)

// An audit is a command that changes nothing, and whose result the playbook reads. The engine may give a
// lookahead an assumed outcome for it, and has the host verify that before the chain goes on.

// isReadOnlyCommand reports whether the tasks of the call are an audit.
func (c *call) isReadOnlyCommand(ts []tasks.Task) bool {
	onlyReads := c.run.modules[c.task.Module].Command && keyword.IsFalse(c.task.ChangedWhen) && c.readsResult()
	if !onlyReads || !c.canJoinChain() || c.hasChainLimit(lastInChain) {
		return false
	}
	return c.stepCount == 0 && len(ts) == 1 && ts[0].Probe() == ""
}

// speculateFromStart implements [program.Ordering.Relookahead] for the call that the real walk is in.
func (c *call) speculateFromStart(submit program.Speculate) {
	c.lookAhead(submit, func(a *walker) error {
		a.ahead.certain = true
		a.ahead.from = c.target
		again := *c
		again.walker = a
		again.newView()
		o := again.execute()
		if o.fatal != nil || !again.outcomeAssumed {
			return program.ErrEnough
		}
		a.register(c.task, c.scope, c.locals, o.result)
		return nil
	})
}
