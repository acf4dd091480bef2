package converge

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// failedTry is a failure of a task that may be retried, and is not reported yet.
type failedTry struct {
	plan    plan
	started bool // the apply script has run
	err     error
}

func (f *failedTry) Error() string { return f.err.Error() }

// unrepeatable is a lost connection after which the work must not continue.
type unrepeatable struct{ lost *fault.HostError }

func (e *unrepeatable) Error() string { return e.lost.Error() }

// errNewShell asks [connection.retry] to continue with a new shell.
var errNewShell = errors.New("the shell is gone")

// retry connects and calls work until it succeeds or fails for good. Work must
// continue where it left off. A panic is returned as a [*fault.PanicError].
func (c *connection) retry(ctx context.Context, work func() error) (err error) {
	defer fault.Recover(&err)
	c.addWork(1)
	defer c.addWork(-1)
	for err == nil {
		err = c.reach(ctx)
		if err != nil || ctx.Err() != nil {
			break
		}
		err = work()
		if err == nil {
			break
		}
		err = c.resume(ctx, err)
	}
	c.host.noteRefusal(err)
	return err
}

// resume returns nil once the work may continue after err, or else the final error.
func (c *connection) resume(ctx context.Context, err error) error {
	h := c.host
	h.session.Recover()
	switch e := err.(type) {
	case *failedTry:
		return e.backOff(ctx)
	case *unrepeatable:
		return e.lost
	case *fault.LockedError:
		e.Lost = c.losses > 0
	case *fault.HostError:
		shellMisbehaves := session.Garbled(e) || session.Stalled(e)
		mayBeRebooting := c.policy.Wait() > 0 && session.Exited(e)
		if ctx.Err() == nil && !shellMisbehaves && (e.Lost || mayBeRebooting) {
			return c.resumeAfterLoss(ctx, e)
		}
	}
	switch {
	case ctx.Err() != nil:
	case err == errNewShell:
		h.seen.drop(h.items...)
		return nil
	case err == session.ErrTimedOut: // a probe, whose observation now says so
		return nil
	}
	return err
}

// resumeAfterLoss gives up if an apply script was running that has no tries left.
func (c *connection) resumeAfterLoss(ctx context.Context, lost *fault.HostError) error {
	h := c.host
	c.losses++
	if c.losses > maxLosses {
		return lost
	}
	if it := h.applying.Load(); it != nil {
		if it.failures+1 >= it.tries() {
			return lost
		}
		try := failedTry{plan: *cmp.Or(it.started, &plan{item: it}), started: true, err: fmt.Errorf("%w: %w", errLost, lost.Err)}
		if err := try.backOff(ctx); err != nil {
			return err
		}
	}
	h.events.Progress("", h.Name, "connecting", lost.Err.Error())
	h.seen.drop(h.items...)
	if c.losses > 1 && c.policy.Wait() > 0 { // a host that is shutting down may still accept logins
		return h.fleet.cfg.Timing.Sleep(ctx, session.RedialPause)
	}
	return nil
}

// backOff waits for the next try, or fails the task if this was the last one.
func (f *failedTry) backOff(ctx context.Context) error {
	it := f.plan.item
	it.failures++
	it.lastErr = f.err
	if f.started && it.started == nil {
		it.started = &f.plan
	}
	timeout, _ := errors.AsType[*fault.TimeoutError](f.err)
	overlaps := timeout != nil && timeout.Running && f.plan.change.Always
	if it.failures >= it.tries() || overlaps || !retriable(f.err) || ctx.Err() != nil {
		return f.plan.fail(f.err)
	}
	it.progress(fmt.Sprintf("failed, next try in %s: %v", it.backoff(), it.host.events.Mask.Error(f.err)))
	if it.host.fleet.cfg.Timing.Sleep(ctx, it.backoff()) != nil {
		return f.plan.fail(f.err)
	}
	it.host.applying.Store(nil)
	it.rebooted = false
	it.invalidate()
	return nil
}

// retriable reports whether another try may succeed. Errors of Plan would recur.
func retriable(err error) bool {
	scriptFailed := fault.Is[*fault.ScriptError](err) || fault.Is[*fault.DriftError](err) || fault.Is[*fault.TimeoutError](err)
	uploadFailed := fault.Is[*fault.UploadError](err) && !fault.Is[*fault.ChangedFileError](err)
	return scriptFailed || uploadFailed || errors.Is(err, errLost)
}
