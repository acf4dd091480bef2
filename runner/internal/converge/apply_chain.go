package converge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks"
)

// Changes share a round trip, although each was planned from a probe that the changes before it may have
// outdated. So for each link of a chain, the host does this:
//
//	probe; stop unless the output is what the plan was made from   (the guard)
//	run the change
//	probe again                                                    (the verification)
//
// Invariant: a change only runs on the state that it was planned from, and is only reported as done once
// a plan from the last probe is empty. For work that always runs, the exit status decides instead. See
// TestChainsMeanTheSameAsOneByOne.

// chain evaluates the results of a chain as they arrive. Indexes refer to plans.
type chain struct {
	host     *Host
	plans    []plan // one for each link
	links    []session.Link
	position map[int]int // the index of each item, by its ID
	then     bool        // the batch has probes that follow even a failure

	next     int            // the first plan without a result
	applied  session.Result // the result of the last apply script
	ended    bool           // further probes are new observations, not verifications
	done     int            // how many plans were done when the chain ended
	written  map[int]bool   // the plans whose files a series has written
	declined *item          // the item whose file a series could not rename; may be nil
	failure  *failedTry     // the first failure; may be nil
}

func (c *chain) handle(r session.Result) {
	h := c.host
	switch {
	case r.Kind == session.Stale:
		c.ended = true
		c.done = min(r.ID, len(c.plans))
		c.declined = h.applying.Swap(nil)
	case r.Kind == session.Guarded && c.links[c.position[r.ID]].InSeries(): // a series has timed out
		h.noSeries = true
		h.applying.Store(nil) // it may have continued until it was killed
	case r.Kind == session.Applied:
		c.ran(c.position[r.ID], r)
	case r.Kind == session.Probed && !c.ended:
		c.verify(c.position[r.ID], r)
	case c.failure == nil || c.then && c.ended: // a new observation, or a guard that timed out
		it := h.items[r.ID]
		h.seen.record(it, r, h.seen.now())
		if it.early && !it.reported && !r.TimedOut() {
			h.seen.outdate(it) // the chain may have ended because the shell's login is outdated
		}
	}
	c.plans[0].item.owner.save(r.Kind == session.Applied)
}

// ran takes the result of an apply script.
func (c *chain) ran(i int, r session.Result) {
	p := &c.plans[i]
	c.host.seen.touch()
	if c.host.SharesKernel() { // even a wait counts, since it may be for another program's build
		p.item.noteChangeOf(controlNode)
	}
	c.applied = r
	p.took = r.Took
	p.item.output = nil
	p.item.applied += r.Took
	p.item.mayHaveRun = true
	p.item.noteScript(r.Took)
	switch {
	case r.Err != nil && c.links[i].Reply != nil && !r.TimedOut(): // the chain may go on
		p.item.output = &r
		p.item.failures = 1
		c.finish(i)
		_ = p.fail(r.Err) // the flow finds it in the item
	case r.Err != nil:
		p.item.output = &r
		c.fail(i, applyError(p.change, r))
	case p.change.Always:
		p.item.output = &r
		c.finish(i)
		p.reportChanged(p.foundAfter())
	case c.links[i].InSeries(): // its series may end before it is verified
		p.item.started = cmp.Or(p.item.started, p)
		set(&c.written, i, true)
	}
}

// noteLostResults follows a broken round trip, in which any change may have run.
func (c *chain) noteLostResults() {
	for _, p := range c.plans {
		if p.changes() {
			p.item.mayHaveRun = true
		}
	}
}

func applyError(change tasks.Change, r session.Result) error {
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
	c.host.seen.record(p.item, r, c.host.seen.now())
	switch left := p.item.planTask(); {
	case left.err != nil:
		c.fail(i, fmt.Errorf("after applying it: %w", left.err))
	case !left.change.Empty() && !left.onlyRestored():
		c.fail(i, &fault.DriftError{Left: left.change, Stdout: fault.Tail(c.applied.Stdout), Stderr: fault.Tail(c.applied.Stderr)})
	default:
		c.finish(i)
		p.reportChanged(left.change.Found)
	}
}

// fail records a failed try. The host cannot run Plan, so it may already have applied
// later links; those keep their own results.
func (c *chain) fail(i int, err error) {
	c.finish(i)
	if c.failure == nil {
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
	if it := c.host.applying.Load(); it != nil && c.failure == nil {
		c.reportUpTo(c.position[it.id]) // their guards have held, and the change may depend on their results
	}
	if session.Unsent(err) {
		return err
	}
	hostErr, ok := errors.AsType[*fault.HostError](err)
	lost := ok && hostErr.Lost
	if lost && !c.ended && c.failure == nil {
		mayHaveRun := c.abandon(ctx.Err() != nil)
		if mayHaveRun {
			return &unrepeatable{hostErr}
		}
	}
	if it := c.host.applying.Load(); it != nil && lost && ctx.Err() == nil {
		p := c.plans[c.position[it.id]]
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

// abandon gives up on the work that always runs and has no result, and reports whether
// there is any. The host had the whole chain, so it may have run although no output arrived.
// If hrun has killed the shell, it has seen which of a flow's later commands have started.
func (c *chain) abandon(killed bool) (some bool) {
	why := errMayHaveRun
	if killed {
		why = errInterrupted
	}
	for _, p := range c.plans {
		if p.change.Always && !p.item.reported && !(killed && p.item.early) {
			p.item.lastErr = why
			some = true
		}
	}
	if it := c.host.applying.Load(); it != nil && it.lastErr == why {
		c.host.applying.Store(nil)
	}
	return some
}

// awaitReboot returns [errNewShell] once the host is back.
func awaitReboot(ctx context.Context, p plan) error {
	it := p.item
	h := it.host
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

// The shell writes consecutive files of one directory as a series, which takes far fewer processes; see
// package filebatch. A series may decline, for example if the third of its ten files is no longer what its
// change was planned from. Then a new plan helps. If it declines because something about the host is
// unusual, the tasks run their own scripts instead.
//
// Invariant: a series is not tried forever, and a file that it may have written is never reported as
// unchanged. See TestSeriesThatEndsUnseenCountsAsChanged.

// maxDeclines is how often a series may decline the changes of one task.
const maxDeclines = 2

var errUnverified = errors.New("the file was written, but the run stopped before it was verified")

// writer returns the task, unless it has to run its own script.
func (it *item) writer() tasks.Task {
	if it.declines >= maxDeclines || it.host.noSeries {
		return nil
	}
	return it.task
}

// noteDeclined blames tasks if the chain has ended at a series, so that it is not tried forever.
func (c *chain) noteDeclined() {
	if c.done == len(c.links) || !c.links[c.done].InSeries() {
		return
	}
	c.plans[c.done].item.stale = 0 // its own guard may not be at fault
	if c.declined != nil {
		c.declined.declines = maxDeclines
		return
	}
	if c.plans[c.done].item.early { // an earlier link may have ended the chain, and the next one starts here
		return
	}
	dir := path.Dir(c.links[c.done].Change.Write.Path)
	end := c.done
	stale := false
	for ; end < len(c.links) && c.links[end].InSeries() && path.Dir(c.links[end].Change.Write.Path) == dir; end++ {
		if it := c.plans[end].item; it.seen.Err != nil || it.seen.Stdout != c.links[end].Seen {
			it.declines++
			stale = true
		}
	}
	for i := c.done; i < end && !stale; i++ {
		c.plans[i].item.declines = maxDeclines
	}
}

// leaveUnverified makes sure that the files of a broken chain are not reported as unchanged. Those
// that are known to be written fail, unless they are probed again. If the shell has gone before
// the end of the chain, it may have written any of the others too.
func (c *chain) leaveUnverified() {
	for i := range c.plans {
		it := c.plans[i].item
		editsFile := c.links[i].InSeries() || c.links[i].Edit != nil && !c.plans[i].change.Always
		switch {
		case it.reported || !editsFile:
		case c.written[i]:
			it.lastErr = cmp.Or(it.lastErr, errUnverified)
		case !c.ended && c.failure == nil:
			it.started = cmp.Or(it.started, &c.plans[i])
		}
	}
}
