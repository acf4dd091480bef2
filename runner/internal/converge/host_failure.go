package converge

import (
	"context"
	"errors"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
)

var (
	errInterrupted = errors.New("interrupted; the change may be incomplete")
	errLost        = errors.New("the connection broke; the change may be incomplete")
	errMayHaveRun  = errors.New("the connection broke, so it is not known whether the script has run; hrun does not repeat it")
)

// Fail ends the host's work, and reports the error unless a task already has.
func (h *Host) Fail(ctx context.Context, stage string, err error) {
	switch {
	case fault.Is[*fault.TaskError](err):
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
