package journal

import (
	"context"
	"fmt"
	"io"
	"time"

	"go.temporal.io/api/common/v1"
	"go.temporal.io/api/enums/v1"
	"go.temporal.io/api/history/v1"
	"go.temporal.io/api/serviceerror"
	"go.temporal.io/api/workflowservice/v1"
)

// events reads the histories of all runs of a workflow, in order.
type events struct {
	run     *Run
	runID   string
	token   []byte
	fetched []*history.HistoryEvent
	closed  bool                  // nothing follows what was fetched
	last    *history.HistoryEvent // that next has returned
}

// next waits for the next event, and returns io.EOF after the last. It omits the start of
// workflow tasks, which a server may show before it is final.
func (h *events) next(ctx context.Context) (*history.HistoryEvent, error) {
	for {
		for len(h.fetched) == 0 {
			if h.closed {
				return nil, io.EOF
			}
			if err := h.run.retry(ctx, h.fetch); err != nil {
				return nil, err
			}
		}
		e := h.fetched[0]
		h.fetched = h.fetched[1:]
		switch kind := e.EventType; {
		case e.EventId == h.last.GetEventId() && !e.EventTime.AsTime().Equal(h.last.EventTime.AsTime()):
			return nil, fmt.Errorf("the server has lost part of the history of run %s", h.run.ID)
		case e.EventId <= h.last.GetEventId(): // it was fetched again
		case kind == enums.EVENT_TYPE_WORKFLOW_TASK_SCHEDULED, kind == enums.EVENT_TYPE_WORKFLOW_TASK_STARTED:
		case kind == enums.EVENT_TYPE_WORKFLOW_EXECUTION_CONTINUED_AS_NEW:
			*h = events{run: h.run, runID: e.GetWorkflowExecutionContinuedAsNewEventAttributes().NewExecutionRunId}
			return e, nil
		default:
			h.last = e
			return e, nil
		}
	}
}

// fetch starts over if the server refuses its own token. It does so after a failover to another
// cluster, and now and then if a late notification wakes a long poll.
func (h *events) fetch(ctx context.Context) error {
	conn := h.run.conn
	got, err := conn.WorkflowService().GetWorkflowExecutionHistory(ctx, &workflowservice.GetWorkflowExecutionHistoryRequest{
		Namespace: conn.Namespace, Execution: &common.WorkflowExecution{WorkflowId: h.run.ID, RunId: h.runID},
		NextPageToken: h.token, WaitNewEvent: true, SkipArchival: true,
	})
	if h.token != nil && is[*serviceerror.InvalidArgument](err) {
		h.token = nil
		return h.fetch(ctx)
	}
	if err == nil {
		h.fetched, h.token, h.closed = got.GetHistory().GetEvents(), got.NextPageToken, len(got.NextPageToken) == 0
	}
	return err
}

// retry repeats a call until the server has accepted it, or has refused it for good. Even
// credentials may start to work again, and a run should outlast that.
func (r *Run) retry(ctx context.Context, call func(context.Context) error) error {
	const patience = 10 // attempts before the user is told, which take about four seconds
	for attempt := 1; ; attempt++ {
		limited, cancel := context.WithTimeout(ctx, time.Minute) // longer than a long poll
		err := call(limited)
		cancel()
		switch {
		case err == nil:
			return nil
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case is[*serviceerror.NotFound](err), is[*serviceerror.InvalidArgument](err):
			return fmt.Errorf("run %s: %w", r.ID, err)
		case attempt == patience:
			r.conn.Notify("run %s: waiting for the Temporal server: %v", r.ID, err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(min(10*time.Millisecond<<min(attempt-1, patience), time.Second)):
		}
	}
}
