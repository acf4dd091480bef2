// Package supervisor is the workflow of a run. It keeps one worker alive for each queue, and
// its history is the run's journal. It has no key, and never looks into a page.
//
// Runs outlive releases, so a change must still replay the histories in contracttest's
// test data.
package supervisor

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"go.temporal.io/api/enums/v1"
	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/converter"
	"go.temporal.io/sdk/temporal"
	"go.temporal.io/sdk/worker"
	"go.temporal.io/sdk/workflow"
)

// The failover time is divided into three periods: one without a heartbeat, and two in which
// the worker may come back. Any one timeout may be due to the server having been down.
const periods = 3

// NewWorker returns a worker that executes the workflows of all runs.
func NewWorker(c client.Client, onFatalError func(error)) worker.Worker {
	w := worker.New(c, TaskQueue, worker.Options{
		LocalActivityWorkerOnly:      true,
		StickyScheduleToStartTimeout: time.Second,
		DeadlockDetectionTimeout:     time.Minute, // a large run may keep all processors busy
		OnFatalError:                 onFatalError,
	})
	w.RegisterWorkflowWithOptions(Workflow, workflow.RegisterOptions{Name: WorkflowType})
	return w
}

// Workflow runs until all queues have ended. It fails if one of them has.
func Workflow(cancelable workflow.Context, s State) error {
	if s.Version != Version {
		panic(fmt.Sprintf("the run has version %d, and this worker knows %d", s.Version, Version)) // another worker may know it
	}
	s.Request = nil
	ctx, _ := workflow.NewDisconnectedContext(cancelable) // workers read of a cancellation in the history
	pieces, bytes := workflow.GetSignalChannel(ctx, PieceSignal), 0
	pending := make([]workflow.Future, len(s.Queues)) // one activity for each queue that has not ended
	scheduled := make([]time.Time, len(s.Queues))
	ready := func(f workflow.Future) bool { return f != nil && f.IsReady() }
	for {
		for piece := (converter.RawValue{}); pieces.ReceiveAsync(&piece); {
			bytes += len(piece.Payload().GetData())
		}
		s.Canceled = s.Canceled || cancelable.Err() != nil
		gaveUp := false
		for i := range s.Queues {
			q := &s.Queues[i]
			if q.Ended {
				continue
			}
			if ready(pending[i]) {
				q.settle(ctx, pending[i], s.Failover)
				pending[i] = nil
			}
			if s.Canceled && q.vacant() && !q.Ended {
				q.abandon()
			}
			if pending[i] != nil && !q.vacant() && workflow.Now(ctx).Sub(scheduled[i]) > 2*s.Failover/periods {
				q.Misses = 0 // or the hold would have timed out
			}
			gaveUp = gaveUp || q.GaveUp != ""
		}
		// Continuing as new also drops the claim of a queue that was given up on, and writes the
		// reason where readers find it.
		if gaveUp || s.Limits.Full(workflow.GetInfo(ctx).GetCurrentHistoryLength(), bytes) && !s.ended() {
			return workflow.NewContinueAsNewError(ctx, WorkflowType, s)
		}
		if s.ended() {
			return s.outcome()
		}
		for i := range s.Queues {
			if q := &s.Queues[i]; pending[i] == nil && !q.Ended {
				pending[i], scheduled[i] = q.schedule(ctx, s.Failover/periods), workflow.Now(ctx)
			}
		}
		if err := workflow.Await(ctx, func() bool {
			return pieces.Len() > 0 || slices.ContainsFunc(pending, ready) || !s.Canceled && cancelable.Err() != nil
		}); err != nil {
			return err
		}
	}
}

func (s *State) ended() bool {
	return !slices.ContainsFunc(s.Queues, func(q Queue) bool { return !q.Ended })
}

func (s *State) outcome() error {
	switch failed := slices.IndexFunc(s.Queues, func(q Queue) bool { return q.Failed }); {
	case s.Canceled:
		return temporal.NewCanceledError()
	case failed >= 0:
		return fmt.Errorf("queue %s has failed", s.Queues[failed].Name)
	}
	return nil
}

func (q *Queue) begun() bool  { return q.Session != Session{} }
func (q *Queue) vacant() bool { return q.Lost || !q.begun() }

func (q *Queue) giveUp(reason string) { q.Ended, q.Failed, q.GaveUp = true, true, reason }

// abandon ends a queue of a canceled run that has no worker.
func (q *Queue) abandon() {
	reason := fmt.Sprintf("the run was canceled while queue %s had no worker", q.Name)
	if q.begun() {
		reason += "; scripts may still be running on its hosts"
	}
	q.giveUp(reason)
}

// schedule starts the queue's next activity.
func (q *Queue) schedule(ctx workflow.Context, period time.Duration) workflow.Future {
	run := workflow.GetInfo(ctx).FirstRunID
	o := workflow.ActivityOptions{ScheduleToStartTimeout: period, RetryPolicy: &temporal.RetryPolicy{MaximumAttempts: 1}}
	if !q.vacant() {
		o.TaskQueue, o.HeartbeatTimeout, o.StartToCloseTimeout = q.Session.Worker, period, 365*24*time.Hour
		return workflow.ExecuteActivity(workflow.WithActivityOptions(ctx, o), HoldActivity, Hold{run, q.Name, q.Session.Number})
	}
	o.TaskQueue, o.StartToCloseTimeout = TaskQueueOf(q.Name), period
	if q.begun() { // hosts may be half done, so wait for a replacement however long it takes
		o.ScheduleToStartTimeout, o.RetryPolicy = 0, &temporal.RetryPolicy{MaximumInterval: max(period, time.Second)}
	}
	q.Claims++
	return workflow.ExecuteActivity(workflow.WithActivityOptions(ctx, o), ClaimActivity, Claim{run, q.Name, q.Claims, q.Session})
}

// settle takes the outcome of the activity that schedule has started.
func (q *Queue) settle(ctx workflow.Context, activity workflow.Future, failover time.Duration) {
	var (
		err     = activity.Get(ctx, nil)
		refusal *temporal.ApplicationError
		timeout *temporal.TimeoutError
	)
	switch {
	case err == nil && q.vacant():
		q.Lost, q.Misses = activity.Get(ctx, &q.Session) != nil, 0
	case err == nil:
		var end End
		q.Ended, q.Failed = true, activity.Get(ctx, &end) != nil || end.Failed
	case !q.begun() && errors.As(err, &refusal) && refusal.Type() == Refused:
		q.giveUp(refusal.Message())
	case !q.begun():
		q.Misses++
		if q.Misses == periods {
			q.giveUp(fmt.Sprintf("no worker has taken queue %s within %s", q.Name, failover))
		}
	case errors.As(err, &refusal) && refusal.Type() == Gone:
		q.Lost = true
	case errors.As(err, &timeout) && timeout.TimeoutType() == enums.TIMEOUT_TYPE_SCHEDULE_TO_START:
		q.Misses++
		q.Lost = q.Misses >= periods-1
	default: // the worker has picked the activity up, so it was alive a moment ago
		q.Misses = 0
	}
}
