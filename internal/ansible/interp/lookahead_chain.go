package interp

import (
	"reflect"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
)

// A command cannot be probed ahead of time, so these would take a round trip each:
//
//	- command: make
//	- command: make install
//	- lineinfile: {path: /etc/app.conf, line: ready}
//
// The engine runs them as one chain if the lookahead is certain: the real walk is sure to do the same,
// provided that the earlier changes succeed and the other tasks are in sync. An edit, which is a change
// to one path, can join a chain like a command.
//
// No step is run for a lookahead that is not certain. Certainty ends for good at whatever the lookahead
// cannot repeat exactly: an unknown or random value, a lookup, a failure, a pause, handlers, or a task at
// which hosts wait for each other or that an observer has to see start. [chainRules] has the rule for
// each keyword.

// endChain ends the certainty of a lookahead. It does nothing in the real walk.
func (w *walker) endChain() {
	if w.ahead != nil {
		w.ahead.certain = false
	}
}

// hasOtherHosts reports whether the host shares its batch.
func (w *walker) hasOtherHosts() bool { return w.driver != nil && len(w.driver.Batch().Hosts) > 1 }

// endChainIfOtherHosts ends the certainty of a lookahead where the next step depends on how the other hosts have fared.
func (w *walker) endChainIfOtherHosts() {
	if w.hasOtherHosts() {
		w.endChain()
	}
}

// noteReadOfOtherHosts follows the reading of a value that other hosts may alter, such as hostvars. If they
// have yet to do earlier tasks, the real walk may read another one.
func (w *walker) noteReadOfOtherHosts() {
	if w.ahead != nil && w.ahead.aheadOfOthers {
		w.endChain()
	}
}

// isCertain reports whether the walker is the real one, or a lookahead that is certain.
func (w *walker) isCertain() bool { return w.ahead == nil || w.ahead.certain }

func (l *lookahead) confidence() program.Confidence {
	switch {
	case l.conditionUnknown:
		return program.Speculative
	case l.certain:
		return program.Certain
	}
	return program.Likely
}

// canJoinChain reports whether the call's change may be made before the real walk gets to it.
func (c *call) canJoinChain() bool {
	if c.bridged != nil { // it may have the name of a command
		return false
	}
	return (c.run.modules[c.task.Module].Chains || c.isEdit) && !c.hasChainLimit(runsAlone) && !c.run.options.Step
}

// chainCanContinue reports whether the lookahead knows all that follows from the call, which has
// not failed. Runs says that it has a step that is not in sync.
func (c *call) chainCanContinue(runs bool) bool {
	t := c.task
	switch {
	case c.hasChainLimit(lastInChain):
		return false
	case runs:
		return c.canJoinChain() && (c.outcomeAssumed || !c.hasChainLimit(lastIfItRuns))
	case c.run.actions[t.Module].run != nil:
		return c.run.actions[t.Module].pure
	}
	return true
}

// sameShell reports whether a step of the lookahead would run in the shell that is open now.
func (l *lookahead) sameShell(to *target) bool {
	return l.from != nil && reflect.DeepEqual(l.from.shell, to.shell) && l.from.login == to.login
}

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
