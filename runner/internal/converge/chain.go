package converge

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks"
)

// chain evaluates the results of a chain as they arrive. Indexes refer to plans.
type chain struct {
	host  *Host
	plans []plan
	first int // the ID of the first plan's item

	next    int            // the first plan without a result
	remedy  session.Result // the last one
	ended   bool           // further probes are new observations, not verifications
	done    int            // how many plans were done by then
	failure *failedTry     // the first one
}

func (c *chain) handle(r session.Result) {
	h, i := c.host, r.ID-c.first
	switch {
	case r.Kind == session.Stale:
		c.ended, c.done = true, i
	case r.Kind == session.Applied:
		h.cache.touched, c.remedy, c.plans[i].took = h.fleet.changes.Add(1), r, r.Took
		if r.Err != nil {
			c.fail(i, remedyError(c.plans[i].change, r))
		}
	case r.Kind == session.Probed && !c.ended:
		c.verify(i, r)
	case c.failure == nil: // a new observation, or a guard that timed out
		c.plans[i].item.record(r, h.fleet.changes.Load())
	}
}

func remedyError(change tasks.Change, r session.Result) error {
	if change.Reboots > 0 && !change.Waits && !r.TimedOut() {
		return &fault.RebootError{Outcome: fault.NeverDown, Within: change.Reboots, Err: r.Err}
	}
	return r.Err
}

// verify plans a task from the probe after applying it: nothing may be left to do.
func (c *chain) verify(i int, r session.Result) {
	if r.TimedOut() {
		c.fail(i, r.Err)
		return
	}
	p := c.plans[i]
	p.item.record(r, c.host.fleet.changes.Load())
	switch left := p.item.plan(); {
	case left.err != nil:
		c.fail(i, fmt.Errorf("after applying it: %w", left.err))
	case !left.change.Empty():
		c.fail(i, &fault.DriftError{Left: left.change, Stdout: fault.Tail(c.remedy.Stdout), Stderr: fault.Tail(c.remedy.Stderr)})
	default:
		c.finish(i)
		p.reportChanged(left.change.Found)
	}
}

// fail records a failed try. The host cannot run Plan, so it may already have applied
// later links; those keep their own results.
func (c *chain) fail(i int, err error) {
	if c.finish(i); c.failure == nil {
		c.failure = &failedTry{plan: c.plans[i], started: true, err: err}
	} else {
		c.plans[i].item.lastErr = err
	}
}

func (c *chain) finish(i int) {
	c.reportUpTo(i)
	c.next = i + 1
	c.host.applying.Store(nil)
}

// reportUpTo reports the tasks before i that were in sync, and whose guards held.
func (c *chain) reportUpTo(i int) {
	for ; c.next < i; c.next++ {
		if p := c.plans[c.next]; p.inSync() {
			p.reportInSync()
		}
	}
}

// interrupted handles a shell that ended before the chain did.
func (c *chain) interrupted(ctx context.Context, err error) error {
	lost, ok := errors.AsType[*fault.HostError](err)
	if it := c.host.applying.Load(); it != nil && ok && lost.Lost && ctx.Err() == nil {
		p := c.plans[it.id-c.first]
		it.started = cmp.Or(it.started, &p)
		if p.change.Reboots > 0 {
			return awaitReboot(ctx, p)
		}
		if p.change.Waits {
			c.host.applying.Store(nil) // waiting is safe to repeat
		}
	}
	if c.failure != nil {
		return c.failure
	}
	return err
}

// awaitReboot returns [errNewShell] once the host is back.
func awaitReboot(ctx context.Context, p plan) error {
	it, h := p.item, p.item.host
	rebooted, err := h.session.AwaitReboot(ctx, session.Reboot{
		Within: p.change.Reboots, Optional: p.change.Waits && h.conn.losses < maxLosses, Progress: it.progress,
	})
	switch {
	case fault.Is[*fault.RebootError](err):
		return &failedTry{plan: p, started: true, err: err}
	case err != nil:
		return err
	case rebooted:
		it.rebooted = true
	default: // only the connection broke
		h.conn.losses++
	}
	h.applying.Store(nil)
	return errNewShell
}
