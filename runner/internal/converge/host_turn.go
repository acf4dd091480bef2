package converge

import (
	"cmp"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/session"
)

// A flow learns of a delegate only when it reaches the task, too late to lock it with the run's hosts. So
// runs take turns there: each step waits for the lock, and gives it back.
//
// Invariant: no other run changes a delegate between two steps of a play that an undo could take back, since
// that undo would lose the other run's change.

// defaultPatience is how long a step waits for its turn without [Config.LockWait].
const defaultPatience = 10 * time.Minute

// controlNodePatience takes its place on the control node. The holder may be waiting for this run in a way
// that no run can see, as when its task has started this one over SSH.
const controlNodePatience = time.Hour

// requireTurn has the host take the lock for each delegated step, unless the run holds it anyway.
func (l *Lock) requireTurn() {
	if !l.required {
		l.takesTurns = true
		l.brief = protectionOf(l.host) == nil
	}
	l.require(true)
}

// keep has the run hold the lock from the present step on.
func (l *Lock) keep() {
	if l.brief {
		l.brief = false
		l.setWait(LockGrace)
	}
}

// endTurn lets other runs have the lock, if it was taken for one step.
func (l *Lock) endTurn() {
	h := l.host
	if s, ok := h.session.(*session.Session); ok {
		s.Yield()
	}
	if l.brief && l.required && h.record.on && !h.delegations.isExtraShell {
		h.seen.reset(h.items)
		h.record.forget()
	}
}

// patience is how long the run waits for its turn. Unrelated runs cannot avoid meeting on the control node,
// so the default is longer there, also if it is spelled out, as ansible-playbook does.
func (l *Lock) patience() time.Duration {
	limit := cmp.Or(l.host.fleet.cfg.LockWait, defaultPatience)
	if limit == defaultPatience && session.IsControlNode(l.host.inventory) {
		return controlNodePatience
	}
	return max(limit, LockGrace)
}

// heldByUnrelatedRun reports whether a play on the control node has found it in use by another command.
func (l *Lock) heldByUnrelatedRun() bool {
	h := l.host
	return l.conflict != nil && h.hasFlow() && session.IsControlNode(h.inventory) && !session.IsSameCommand(l.conflict.Holder)
}
