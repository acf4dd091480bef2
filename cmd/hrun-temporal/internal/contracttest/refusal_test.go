package contracttest_test

import (
	"context"
	"errors"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/journal"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/runs"
	"github.com/hrun-dev/hrun/internal/program/durable"
)

func wrongKey(f *fixture) {
	stranger := f.serveWith(f.newKey(), "a", func(context.Context, *durable.Worker) error {
		f.Error("the worker has run the command")
		return nil
	})
	run := f.start(spec(patient, "a"))
	const why = "sealed with another key"
	if err := run.AwaitWorkers(f.ctx); err == nil || !strings.Contains(err.Error(), why) || !strings.Contains(stranger.said(), why) {
		f.Errorf("the client got %v", err)
	}
	if pages := f.rest(run); len(pages) != 1 || !strings.Contains(pages[0].Failure, "of queue a refused the run") {
		f.Errorf("the journal has %s", describe(pages...))
	}
	if _, err := runs.Attach(f.ctx, stranger.Conn, run.ID); err == nil || !strings.Contains(err.Error(), why) {
		f.Errorf("attaching got %v", err)
	}
}

// The server still remembers a worker that has died.
func absent(f *fixture) {
	dead := f.serve("a", nil)
	dead.plug(false)
	f.expect(f.rest(f.start(spec(3*time.Second, "a"))), "a:end(no worker has taken queue a within 3s)")
}

func refusals(f *fixture) {
	f.serve("a", writes())
	used, huge := spec(patient, "a"), spec(patient, "a")
	f.histories(f.start(used))
	huge.Request.Data = make([]byte, 3<<20)
	for want, s := range map[string]journal.Spec{
		`queue b has no worker; start one with "worker --queue b"`: spec(time.Second, "a", "b"),
		"run " + used.ID + " already exists":                       used,
		"the limit is 320 KiB":                                     huge,
	} {
		if _, err := runs.Start(f.ctx, f.client.Conn, s); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "queue a") {
			f.Errorf("got %v, want %s", err, want)
		}
	}
	if _, err := runs.Attach(f.ctx, f.client.Conn, huge.ID); err == nil || !strings.Contains(err.Error(), "not found") {
		f.Errorf("attaching got %v", err)
	}
}

// A start whose answer is lost is not a refusal: the run goes on.
func unconfirmed(f *fixture) {
	f.serve("a", writes("one"))
	f.intercept = func(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker, o ...grpc.CallOption) error {
		err := invoke(ctx, method, request, reply, conn, o...)
		if err == nil && strings.HasSuffix(method, "/StartWorkflowExecution") {
			return status.Error(codes.DeadlineExceeded, "lost")
		}
		return err
	}
	s := spec(patient, "a")
	if _, err := runs.Start(f.ctx, f.connect(f.key).Conn, s); !errors.Is(err, durable.ErrUnobserved) {
		f.Errorf("got %v", err)
	}
	run, err := runs.Attach(f.ctx, f.client.Conn, s.ID)
	f.must(err)
	f.expect(f.rest(run), "a:one a:end()")
}
