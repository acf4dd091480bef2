package converge

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/event"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Host is one host during a whole run.
//
// Only the goroutine that works on it writes it. That is its own, or, while it is idle or paused, that of a
// host which has delegated a task to it. The fleet writes it between jobs and at barriers. Other packages
// change it only through methods, including those of Outcome and Lock.
type Host struct {
	// Set when it joins the fleet, and never replaced:
	Name    string
	fleet   *Fleet
	events  *event.Emitter
	session Session
	mirror  *mirror // nil unless the run is distributed

	// Written when it is given steps: by [Host.Add], and later by branches, flows and hosts that delegate to it.
	items  []*item // the tasks and handlers of all stages, indexed by ID
	parts  []*Part
	named  map[string]*item // by the name of their result
	probes *probeIndex      // nil if the host has no flow
	eager  bool             // a stage has given it a task that is worth probing ahead of time
	pauses bool             // it may have to wait for others in the middle of its work

	// Written when a stage or a job begins, and at barriers:
	stopped   func(failing int) error         // see [Host.Enter]
	member    *member                         // its share of the current job; nil for a host that never pauses
	atBarrier struct{ failed, changing bool } // its state at the last barrier, for hosts that query it

	// Written when it connects or changes accounts; see host_accounts.go. The scheduler also requires and takes
	// the lock, and each stage sets the policy of conn.
	Lock          Lock
	conn          connection
	inventory     inventory.Host   // how it connects at present
	recipeAccount *inventory.Host  // what [Host.restoreAccount] returns to; nil unless a flow has run since
	refused       []inventory.Host // the accounts that it could not become; see [Host.refuses]

	// Written when it reads a value for the play; see host_premises.go.
	premises   []premise
	premiseErr error // nil unless one has changed; see [Host.confirmPremises]

	// Written around each round trip:
	seen       observations
	handlers   pendingHandlers
	order      *workOrder // see [Host.indexedWork]; may be nil
	record     hostRecord
	applying   atomic.Pointer[item] // the item whose apply script is running
	noSeries   bool                 // a series of files has timed out, so each file gets its own time
	hasSources bool                 // it has been seen to have files of the control node; see lookahead_sources.go
	scriptTime time.Duration        // the total of the probes and changes of its own items

	// Written as tasks end, and when the host fails. For another worker's host, [Host.mirrorStatus] sets Outcome.
	// The scheduler may also hold it back. The description starts with the parts from [Host.Add].
	Outcome     Outcome
	lastFailed  *item
	description description
	shown       []shownOutput

	// Written by the hosts that delegate to it, under the locks within, and by [Fleet.job]:
	delegations delegations

	// Written in check mode, as changes are planned. Pending also spreads to it wherever it waits for other hosts.
	pending   bool // an earlier change is only planned, on this host or on one that it has waited for
	markers   *markerForecast
	forecasts hostForecasts
}

func newHost(f *Fleet, in inventory.Host) *Host {
	h := hostWith(f, in, f.cfg.Open(in))
	h.premises = slices.Clone(f.cfg.Premises[in.Name])
	if f.peers != nil {
		f.peers.join(h)
	}
	return h
}

func hostWith(f *Fleet, in inventory.Host, s Session) *Host {
	h := &Host{Name: in.Name, fleet: f, events: f.cfg.Events, inventory: in, session: s, markers: &markerForecast{}, named: map[string]*item{}}
	h.handlers = pendingHandlers{host: in.Name, events: h.events}
	h.forecasts = hostForecasts{host: in.Name, shared: &f.machines}
	h.record = newHostRecord(h)
	h.conn.host = h
	h.seen.clock = &f.changes
	h.seen.expired = &f.expired
	h.Lock = Lock{host: h, scope: in.Connection.Scope}
	return h
}

// hasFlow reports whether any of the host's work is a flow.
func (h *Host) hasFlow() bool { return h.probes != nil }

func (h *Host) counts() report.Counts {
	c := h.Outcome.counts
	if m := h.mirror; m == nil || !h.Elsewhere() && h.fleet.peers.caughtUp {
		c.Trips = h.session.Status().Trips + h.delegations.shells.trips()
		if h.recovered() {
			c.Trips += m.trips
		}
	}
	return c
}

// Login returns how the host connects at present.
func (h *Host) Login() inventory.Host { return h.inventory }

// Failed reports whether the host does no more work in this run.
func (h *Host) Failed() bool { return h.Outcome.err != nil }

// Enter prepares the host for a stage, or for gathering facts. The policy applies
// until the next [Fleet.Barrier]. Stopped returns why the host must not go on past a
// barrier within the stage, or nil, given the number of hosts that are about to fail.
func (h *Host) Enter(policy recipes.Unreachable, stopped func(failing int) error) {
	h.conn.policy = policy
	h.pending = h.fleet.planned.Load()
	h.stopped = stopped
}

// run runs scripts in one round trip. A script that times out is the last result,
// and not an error of the host.
func (h *Host) run(ctx context.Context, scripts ...session.Script) (results []session.Result, err error) {
	err = h.session.Do(ctx, session.Batch{Scripts: scripts}, func(r session.Result) { results = append(results, r) })
	if err == session.ErrTimedOut {
		err = nil
	}
	return results, err
}

// PinShell makes the host fail if its shell ends, instead of opening another; see [session.Session.Pin].
func (h *Host) PinShell(pinned bool) { h.session.Pin(pinned) }

// Exec connects and runs one command. It is not retried and reports no result.
func (h *Host) Exec(ctx context.Context, command sh.Script) (session.Result, error) {
	if err := ctx.Err(); err != nil {
		return session.Result{}, err
	}
	if err := h.conn.connect(ctx, redials); err != nil {
		return session.Result{}, err
	}
	results, err := h.run(ctx, session.Script{Purpose: session.Command, Body: command, Timeout: h.fleet.cfg.TaskTimeout})
	if len(results) == 0 {
		return session.Result{}, err
	}
	return results[0], err
}

var (
	errInterrupted = errors.New("interrupted; the change may be incomplete")
	errLost        = errors.New("the connection broke; the change may be incomplete")
	errMayHaveRun  = errors.New("the connection broke, so it is not known whether the script has run; hrun does not repeat it")
)

// Fail ends the host's work, and reports the error unless a task already has.
func (h *Host) Fail(ctx context.Context, stage string, err error) {
	switch {
	case fault.Is[*fault.TaskError](err):
		h.warnOfPostponed()
		h.failUnfinished(errLost)
		h.Outcome.err = err
	case ctx.Err() != nil:
		h.failUnfinished(errInterrupted)
		h.Outcome.err = ctx.Err()
	default:
		h.failHost(stage, h.failUnfinished(errLost), err)
	}
}

// failHost reports a host that is unreachable, locked or lost. Task is the one that
// it was applying, if any.
func (h *Host) failHost(stage, task string, err error) {
	o := &h.Outcome
	e := report.Event{Kind: report.Host, Stage: stage, Host: h.Name, Result: report.Unreachable, Hint: h.events.Hint(err)}
	if locked, ok := errors.AsType[*fault.LockedError](err); ok {
		o.err = locked
		e.Err = locked
		o.counts.Locked = true
		e.Locked = true
	} else {
		known, ok := errors.AsType[*fault.HostError](err)
		lost := !ok || known.Lost
		if lost {
			e.Result = report.Lost
		}
		e.BecomeFailed = !lost && fault.Is[*transport.BecomeError](err)
		o.counts.BecomeFailed = e.BecomeFailed
		e.Err = h.events.Mask.Error(fault.WithoutHost(err))
		o.err = &fault.HostError{Host: h.Name, Lost: lost, Task: task, Err: e.Err}
	}
	o.counts.Unreachable = true
	if o.unreached && h.conn.policy.Skips() {
		o.tolerated = true
		e.Hint = "the recipe allows this host to be down; it is not counted as failed"
	}
	if !h.delegations.isExtraShell { // only its task fails; whether the host is lost shows in its own shell
		h.events.Emit(e)
	}
}

// failUnfinished reports the task whose apply script was running, and those that were
// waiting for another try. It returns the name of the last one.
func (h *Host) failUnfinished(why error) (task string) {
	if it := h.applying.Swap(nil); it != nil && !it.reported {
		it.failures++
		it.report(report.Failed, why)
		it.result.Err = it.taskError(why)
		task = it.step.Title
	}
	for _, it := range h.items {
		if it.lastErr != nil && !it.reported {
			it.report(report.Failed, it.lastErr)
			it.result.Err = it.taskError(it.lastErr)
			task = it.step.Title
		}
	}
	return task
}

// failOnPanic, if deferred, fails the host for a panic that no task accounts for.
func (h *Host) failOnPanic() {
	if recovered := recover(); recovered != nil && !h.Failed() {
		h.failHost("", "", fault.NewPanicError(recovered))
	}
}

// Responds reports whether a host that may not exist yet accepts a connection within
// a few seconds.
func (h *Host) Responds(ctx context.Context) bool {
	ctx, cancel := fault.Within(ctx, 3*time.Second)
	defer cancel()
	defer h.events.Progress("", h.Name, "", "")
	return h.conn.connect(ctx, redials) == nil
}

// MarkAbsent says, in check mode, that the stage would create the host. All its work
// is then reported as waiting.
func (h *Host) MarkAbsent(stage string) {
	h.Outcome.absent = &fault.NotCreatedError{Host: h.Name, Stage: stage}
}

// Disconnect forgets the connection and all observations, as is needed after the host
// was created or restarted.
func (h *Host) Disconnect() {
	h.Lock.Release()
	h.session.Close()
}
