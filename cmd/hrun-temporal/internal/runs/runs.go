// Package runs is the client's side of runs: it starts, follows, cancels and lists them.
package runs

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"go.temporal.io/api/enums/v1"
	"go.temporal.io/api/serviceerror"
	"go.temporal.io/sdk/worker"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/connect"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/journal"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/supervisor"
	"github.com/hrun-dev/hrun/internal/program/durable"
)

// Run implements [durable.Run].
type Run struct {
	*journal.Run
	conn    *connect.Conn
	reader  *journal.Reader
	workers map[string]string // by queue; "" while it is lost

	mu        sync.Mutex
	overdue   *time.Timer
	assistant worker.Worker
	closed    bool
}

// Start starts a run, unless the server knows no worker for one of its queues.
func Start(ctx context.Context, conn *connect.Conn, spec journal.Spec) (*Run, error) {
	if err := checkWorkers(ctx, conn, spec); err != nil {
		return nil, err
	}
	// An interrupted request might start a run without the user being told.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 30*time.Second)
	defer cancel()
	started, err := journal.Start(ctx, conn, spec)
	if err != nil {
		return nil, err
	}
	r := follow(conn, started)
	r.overdue = time.AfterFunc(spec.Failover/3, r.assist)
	return r, nil
}

// checkWorkers errs on the side of starting: the server remembers a worker for minutes, and
// the workflow notices if none comes. It waits briefly for those that are just starting.
func checkWorkers(ctx context.Context, conn *connect.Conn, spec journal.Spec) (missing error) {
	deadline := time.Now().Add(min(spec.Failover, 10*time.Second))
	for _, queue := range spec.Request.Queues {
		for ; ; time.Sleep(100 * time.Millisecond) {
			known, err := conn.DescribeTaskQueue(ctx, supervisor.TaskQueueOf(queue), enums.TASK_QUEUE_TYPE_ACTIVITY)
			if _, slow := errors.AsType[*serviceerror.DeadlineExceeded](err); slow && ctx.Err() == nil {
				break
			} else if err != nil {
				return fmt.Errorf("cannot look for the workers of queue %s: %w", queue, err)
			}
			if len(known.Pollers) > 0 {
				break
			}
			if time.Now().After(deadline) {
				missing = errors.Join(missing, fmt.Errorf("queue %s has no worker; start one with \"worker --queue %[1]s\"", queue))
				break
			}
		}
	}
	return missing
}

// Attach follows a run from its first page.
func Attach(ctx context.Context, conn *connect.Conn, id string) (*Run, error) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	found, err := journal.Open(ctx, conn, id, "")
	if err != nil {
		return nil, err
	}
	return follow(conn, found), nil
}

func follow(conn *connect.Conn, run *journal.Run) *Run {
	r := &Run{Run: run, conn: conn, reader: run.Reader(), workers: map[string]string{}}
	r.reader.OnWorker = r.note
	return r
}

func (r *Run) note(queue, worker string) {
	before, begun := r.workers[queue]
	r.workers[queue] = worker
	switch {
	case !begun && len(r.workers) == len(r.Request.Queues) && r.overdue != nil:
		r.overdue.Stop()
	case !begun || worker == before:
	case worker == "":
		r.conn.Notify("Queue %s: lost contact with worker %s. Waiting for it or for a replacement.", queue, before)
	default:
		r.conn.Notify("Queue %s: continuing on worker %s.", queue, worker)
	}
}

// assist executes workflows in this process. If all workers are dead, no other process can
// give up on their queues.
func (r *Run) assist() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.assistant != nil || r.closed {
		return
	}
	if w := supervisor.NewWorker(r.conn.Client, nil); w.Start() == nil { // otherwise the reader reports the server
		r.assistant = w
	}
}

// Next implements [durable.Reader].
func (r *Run) Next(ctx context.Context) (durable.Page, error) { return r.reader.Next(ctx) }

// AwaitWorkers waits until every queue has a worker, so that the run needs no client.
func (r *Run) AwaitWorkers(ctx context.Context) error { return r.reader.AwaitWorkers(ctx) }

// Cancel implements [durable.Run]. A run that has ended is left as it is.
func (r *Run) Cancel(ctx context.Context) error {
	err := r.conn.CancelWorkflow(ctx, r.ID, "")
	if _, ended := errors.AsType[*serviceerror.NotFound](err); err != nil && !ended {
		return fmt.Errorf("cannot cancel run %s: %w", r.ID, err)
	}
	r.assist()
	return nil
}

// Wait skips to the end of the journal. It fails if a queue has ended after losing its worker.
func (r *Run) Wait(ctx context.Context) error {
	for {
		if _, err := r.Next(ctx); err == io.EOF {
			return errors.Join(r.reader.Abandoned...)
		} else if err != nil {
			return err
		}
	}
}

// Close stops following the run, which may go on.
func (r *Run) Close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closed = true
	if r.assistant == nil {
		return
	}
	// The workflow closes a moment after its journal, and may have no other worker.
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	_ = r.conn.GetWorkflow(ctx, r.ID, "").Get(ctx, nil) // the journal has told the outcome
	r.assistant.Stop()
}
