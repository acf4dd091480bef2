package interp

import (
	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
)

// A read-only command changes nothing, but the playbook reads its result, which would end a chain:
//
//	- {command: cat /etc/timezone, register: zone, changed_when: false}
//	- {command: timedatectl set-timezone UTC, when: zone.stdout != "UTC"}
//
// The engine may give a lookahead a speculated outcome for it. The host verifies that before the chain
// goes on, and templates can read only the keys that it verifies; see [moduleResult.limitToKnown].

// isReadOnlyCommand reports whether the call's tasks are one such command.
func (c *call) isReadOnlyCommand(ts []tasks.Task) bool {
	onlyReads := c.run.modules[c.task.Module].Command && keyword.IsFalse(c.task.ChangedWhen) && c.readsResult()
	if !onlyReads || !c.canJoinChain() || c.hasChainLimit(lastInChain) {
		return false
	}
	return c.stepCount == 0 && len(ts) == 1 && ts[0].Probe() == ""
}

// speculateFromStart implements [program.Ordering.Relookahead]. It repeats the current call in a lookahead,
// so that the module makes a result of the speculated outcome, and goes on from there.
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
