package converge

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/distributed/journal"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// LockGrace is the least time to wait for a lock: the shell of a run that has just
// ended may take a moment to exit.
const LockGrace = 3 * time.Second

// lockSlice is how long one shell waits for a lock before its holder is reported again.
const lockSlice = 10 * time.Second

// Lock is the run's lock on one host. The host's shell holds it, and takes it with its
// first round trip. In check mode it is never taken.
type Lock struct {
	host     *Host
	scope    string
	whole    bool // the run needs the machine to itself
	required bool
	conflict *fault.LockedError // of the last attempt

	// See [Lock.requireTurn].
	takesTurns bool // the run waits for it, although it may hold other locks
	brief      bool // it is given back after each step
}

// Cover extends the lock to work in a scope. The empty scope is the whole machine.
func (l *Lock) Cover(scope string) {
	l.scope = scope
	l.whole = l.whole || scope == ""
	if l.whole {
		l.scope = ""
	}
}

// Prefer makes the next shell take the lock if it is free, so that the shell that
// gathers facts can also apply changes.
func (l *Lock) Prefer(take bool) {
	l.host.session.SetLock(session.Lock{Take: take && !l.host.fleet.cfg.Check, Optional: true, Scope: l.scope})
}

// Require says whether the run needs the lock, and closes a shell that does not match.
func (l *Lock) Require(required bool) {
	if l.brief && l.required { // the shell may have yielded it
		l.Release()
	}
	l.takesTurns = false
	l.brief = false
	l.require(required)
}

func (l *Lock) require(required bool) {
	l.required = required && !l.host.fleet.cfg.Check
	l.setWait(LockGrace)
	switch s := l.host.session.Status(); {
	case !s.Open && !l.required:
		l.host.session.Release() // the shells of other accounts
	case !s.Open:
	case s.Lock.Take && s.Lock.Scope != l.scope:
		l.host.Disconnect() // the connection names its uploads by scope, too
	case s.Lock.Take != l.required:
		l.Release()
	}
}

func (l *Lock) setWait(wait time.Duration) {
	want := session.Lock{Take: l.required, Wait: wait, Scope: l.scope}
	if l.required && l.takesTurns {
		want.Patience = l.patience()
		want.Brief = l.brief
	}
	l.host.session.SetLock(want)
}

// Required reports whether the run needs the lock.
func (l *Lock) Required() bool { return l.required }

// Held reports whether the run has the lock.
func (l *Lock) Held() bool { return l.published().Held }

func (l *Lock) held() bool { return l.host.session.Status().Locked }

func (l *Lock) current() journal.Lock {
	s := l.host.session.Status()
	return journal.Lock{Held: s.Locked, ID: s.LockID, Unavailable: l.host.conn.failedEarly()}
}

// published returns the state that the scheduler goes by, which is the same on all workers.
func (l *Lock) published() journal.Lock {
	if m := l.host.mirror; m != nil {
		return m.lock
	}
	return l.current()
}

// ID is the same in all runs and for all names of a machine. It is empty until the
// host has tried its lock.
func (l *Lock) ID() string { return l.published().ID }

// Conflict says which other run held the lock at the last attempt; it may be nil.
func (l *Lock) Conflict() *fault.LockedError { return l.conflict }

// Unavailable reports whether the last attempt did not get a working shell.
func (l *Lock) Unavailable() bool { return l.published().Unavailable }

// Release gives up the lock, and the observations that were made under it.
func (l *Lock) Release() {
	l.host.delegations.shells.close()
	l.host.session.Release()
	l.host.seen.reset(l.host.items)
	l.host.record.forget()
}

// ReleaseAll gives up the locks that the run holds. No host may be at work.
func (f *Fleet) ReleaseAll() { f.Release(f.Hosts()) }

// Release is like [Fleet.ReleaseAll] for some hosts.
func (f *Fleet) Release(hosts []*Host) {
	f.Locally(All, slices.DeleteFunc(slices.Clone(hosts), func(h *Host) bool { return !h.Lock.Held() }), func(h *Host) {
		h.Lock.Release()
		if h.mirror != nil {
			h.mirror.lock.Held = false
		}
	})
}

// Try takes the lock if it is free, and probes the host in the same round trip. First
// is the host's first work. Errors other than a [Lock.Conflict] are left for the stage
// to report.
func (l *Lock) Try(ctx context.Context, first *Part) {
	if !l.held() || !l.host.seen.primed {
		l.acquire(ctx, first, 0)
	}
	// Taking the lock has replaced the line of the other run, which a worker that takes over would not see.
	if h := l.host; h.mirror != nil && l.held() && h.hasUnconfirmedPremises() {
		h.confirmOrFail(ctx)
	}
}

// Await is like Try, but waits until the deadline, or for its turn on the control node.
func (l *Lock) Await(ctx context.Context, first *Part, deadline time.Time) {
	for ctx.Err() == nil {
		left := max(time.Until(deadline), 0)
		if l.conflict != nil {
			l.host.events.Progress(first.Stage, l.host.Name, "waiting for the lock", "held by "+l.conflict.Holder)
		}
		l.takesTurns = l.heldByUnrelatedRun()
		l.acquire(ctx, first, min(left, lockSlice))
		if l.conflict == nil || l.takesTurns || !l.heldByUnrelatedRun() && left <= lockSlice {
			return
		}
	}
}

func (l *Lock) acquire(ctx context.Context, first *Part, wait time.Duration) {
	h := l.host
	l.conflict = nil
	h.conn.early = nil
	l.setWait(wait)
	defer l.setWait(LockGrace)
	err := h.conn.retry(ctx, func() error {
		err := h.observe(ctx, leaves(first.work))
		if err == nil && !l.held() { // there was nothing to probe
			_, err = h.run(ctx)
		}
		return err
	})
	switch {
	case err == nil || ctx.Err() != nil:
		return
	case errors.As(err, &l.conflict):
		l.conflict.Lost = false
	case fault.Is[*fault.HostError](err):
		h.conn.early = &earlyFailure{err: err, at: h.fleet.changes.Load(), reached: !h.Outcome.unreached}
	}
	l.Release()
	h.Outcome.unreached = false
	h.conn.losses = 0
}

// OnDemand reports whether the host has work only if other hosts change.
func (h *Host) OnDemand() bool { return !h.hasFlow() && !h.eager }

// Differs reports whether any task that was probed on the host has work to do.
func (h *Host) Differs() bool {
	return slices.ContainsFunc(h.items, func(it *item) bool { return it.seen != nil && it.probesHere() && !it.plan().settled() })
}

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
