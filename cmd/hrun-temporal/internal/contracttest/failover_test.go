package contracttest_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.temporal.io/api/enums/v1"
	"go.temporal.io/api/workflowservice/v1"
	"google.golang.org/grpc"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/journal"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/servertest"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/supervisor"
	"github.com/hrun-dev/hrun/internal/program/durable"
)

// A worker is cut off in the middle of a page. What it sends after it has been replaced does
// not count.
func takeover(f *fixture) {
	type signal = workflowservice.SignalWorkflowExecutionRequest
	stale, cut, stopped := make(chan *signal, 1), make(chan struct{}), make(chan error, 2)
	var sent atomic.Int32
	f.intercept = func(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker, o ...grpc.CallOption) error {
		if s, ok := request.(*signal); ok {
			switch sent.Add(1) {
			case 1: // its answer seems to be lost, so it is sent again
				return errors.Join(invoke(ctx, method, request, reply, conn, o...), errors.New("lost"))
			case 4: // the second half of the second page
				stale <- s
				close(cut)
				<-ctx.Done()
				return ctx.Err()
			}
		}
		return invoke(ctx, method, request, reply, conn, o...)
	}
	old := f.serve("a", func(ctx context.Context, w *durable.Worker) error {
		stopped <- writes("one", strings.Repeat("x", 300<<10))(ctx, w)
		<-ctx.Done()
		stopped <- context.Cause(ctx)
		return errors.New("stopped")
	})
	f.intercept = nil
	run := f.start(spec(hasty, "a"))
	receive(f, cut)
	old.plug(false)
	begun, proceed := make(chan struct{}), make(chan struct{})
	f.serve("a", func(ctx context.Context, w *durable.Worker) error {
		page, err := w.Journal.Next(ctx)
		close(begun)
		select {
		case <-proceed:
		case <-ctx.Done():
		}
		return errors.Join(err, writes("after "+string(page.Data))(ctx, w))
	})
	receive(f, begun)
	_, err := f.client.WorkflowService().SignalWorkflowExecution(f.ctx, receive(f, stale))
	old.plug(true)
	for range 2 {
		if err := receive(f, stopped); err != journal.ErrReplaced {
			f.Errorf("the old session got %v", err)
		}
	}
	close(proceed)
	f.must(err)
	f.expect(f.rest(run), "a:one a:after one a:end()")
	if said := f.client.said(); !strings.Contains(said, "Queue a: lost contact") || !strings.Contains(said, "Queue a: continuing on worker") {
		f.Errorf("the client said %q", said)
	}
}

// resumes returns a command that must run only once. It appends a page before and after a wait.
func resumes(f *fixture, proceed <-chan struct{}) command {
	var ran atomic.Bool
	return func(ctx context.Context, w *durable.Worker) error {
		if ran.Swap(true) {
			f.Error("the worker has lost its session")
		}
		err := writes("before")(ctx, w)
		select {
		case <-proceed:
		case <-ctx.Done():
		}
		return errors.Join(err, ctx.Err(), writes("after")(ctx, w))
	}
}

// A worker that has not been replaced keeps its session, however long it was away.
func comeback(f *fixture) {
	proceed := make(chan struct{})
	only := f.serve("a", resumes(f, proceed))
	f.serve("other", nil) // for the workflow
	run := f.start(spec(hasty, "a"))
	f.next(run)
	only.plug(false)
	f.until(func() bool {
		d, err := f.client.DescribeWorkflow(f.ctx, run.ID, "")
		f.must(err)
		return len(d.RawResponse.PendingActivities) == 1 && d.RawResponse.PendingActivities[0].ActivityType.Name == supervisor.ClaimActivity
	})
	close(proceed)
	only.plug(true)
	f.expect(f.rest(run), "a:after a:end()")
}

func shutdown(f *fixture) {
	late := make(chan error, 1)
	old := f.serve("a", waits("one", late))
	run := f.start(spec(time.Hour, "a")) // no timeout is needed
	f.next(run)
	f.serve("a", writes("two"))
	f.until(func() bool { // until then, the worker could not say that it is leaving
		d, err := f.client.DescribeWorkflow(f.ctx, run.ID, "")
		f.must(err)
		return len(d.RawResponse.PendingActivities) == 1 && d.RawResponse.PendingActivities[0].State == enums.PENDING_ACTIVITY_STATE_STARTED
	})
	old.stop()
	if receive(f, late) == nil {
		f.Error("the journal has outlived the worker")
	}
	f.expect(f.rest(run), "a:two a:end()")
}

// All timeouts expire while the server is down, but a worker keeps its session from a spare.
func TestServerRestart(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t, servertest.Options{})
	f, proceed := newFixture(t, server.Address, "default"), make(chan struct{})
	command := resumes(f, proceed)
	f.serve("a", command)
	f.serve("a", command)
	const failover = 15 * time.Second
	run := f.start(spec(failover, "a"))
	f.next(run)
	server.Kill()
	close(proceed)
	time.Sleep(failover / 3)
	server.Restart()
	f.expect(f.rest(run), "a:after a:end()")
}
