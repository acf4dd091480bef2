package contracttest_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.temporal.io/api/enums/v1"
	"go.temporal.io/api/workflowservice/v1"
	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/journal"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/runs"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/servertest"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/supervisor"
	"github.com/hrun-dev/hrun/internal/remote"
)

func TestContract(t *testing.T) {
	t.Parallel()
	cases := map[string]func(*fixture){
		"order": order, "large": large, "several": several, "idle": idle, "takeover": takeover, "return": comeback, "shutdown": shutdown,
		"cancel": cancel, "abandon": abandon, "terminate": terminate, "key": wrongKey, "absent": absent, "refusals": refusals,
	}
	args := []string{ // or the server would spend most of its time loading task queues
		"--dynamic-config-value", "matching.numTaskqueueReadPartitions=1", "--dynamic-config-value", "matching.numTaskqueueWritePartitions=1",
		"--dynamic-config-value", "worker.perNamespaceWorkerCount=0",
	}
	for name := range cases {
		args = append(args, "--namespace", name)
	}
	server := servertest.Start(t, servertest.Options{Args: args})
	var all errgroup.Group
	all.SetLimit(5) // they mostly wait, so this is more than t.Parallel may allow
	for name, run := range cases {
		all.Go(func() error {
			t.Run(name, func(t *testing.T) { run(newFixture(t, server.Address, name)) })
			return nil
		})
	}
	_ = all.Wait()

	server.Kill()
	files, _ := filepath.Glob(server.Database + "*")
	var stored []byte
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		stored = append(stored, data...)
	}
	if !bytes.Contains(stored, []byte(supervisor.PieceSignal)) {
		t.Error("the search does not see the histories")
	}
	if servertest.Holds(stored, secret) {
		t.Error("the database holds the secret")
	}
}

// Everyone reads each page once and in one order, over many runs of the workflow.
func order(f *fixture) {
	const pages = 12
	queues, seen := []string{"a", "b", "c"}, make(chan []remote.Page, 3)
	for _, queue := range queues {
		f.serve(queue, func(ctx context.Context, w *remote.Worker) error {
			if string(w.Request.Data) != secret || !slices.Equal(w.Request.Queues, queues) || w.Queue != queue {
				f.Errorf("queue %s got %+v", queue, w)
			}
			var appending sync.WaitGroup
			defer appending.Wait()
			appending.Go(func() {
				for i := range pages {
					if err := w.Journal.Append(ctx, fmt.Append(nil, i)); err != nil {
						f.Error(err)
					}
				}
			})
			var read []remote.Page
			for len(read) < pages*len(queues) {
				page, err := w.Journal.Next(ctx)
				if err != nil {
					return err
				} else if !page.Last {
					read = append(read, page)
				}
			}
			seen <- read
			return nil
		})
	}
	s := spec(patient, queues...)
	s.Limits.Events = 25
	run := f.start(s)
	all := f.rest(run)
	for _, queue := range queues {
		own := slices.DeleteFunc(slices.Clone(all), func(p remote.Page) bool { return p.Queue != queue })
		f.expect(own, strings.ReplaceAll("q:0 q:1 q:2 q:3 q:4 q:5 q:6 q:7 q:8 q:9 q:10 q:11 q:end()", "q", queue))
		f.expect(receive(f, seen), describe(slices.DeleteFunc(slices.Clone(all), func(p remote.Page) bool { return p.Last })...))
	}
	if n := len(f.histories(run)); n < 3 {
		f.Errorf("the workflow has had %d runs", n)
	}
	late, err := runs.Attach(f.ctx, f.client.Conn, s.ID)
	f.must(err)
	f.expect(f.rest(late), describe(all...))
	if !reflect.DeepEqual(late.Request, s.Request) || !slices.Equal(late.Args, s.Args) || f.status(run) != "Completed" {
		f.Errorf("attached to %+v, which is %s", late.Run, f.status(run))
	}
	f.until(func() bool {
		list, err := runs.List(f.ctx, f.client.Conn, 5)
		f.must(err)
		return len(list) == 1 && list[0].ID == s.ID && list[0].Status == "completed" && slices.Equal(list[0].Queues, queues)
	})
}

// A page that exceeds the limits of a payload and of a history arrives whole.
func large(f *fixture) {
	huge := make([]byte, 5<<19)
	rand.Read(huge)
	want := []string{"", string(huge[:256<<10]), string(huge), secret}
	f.serve("a", func(ctx context.Context, w *remote.Worker) error {
		return errors.Join(writes(want...)(ctx, w), errors.New(secret+strings.Repeat("!", 3<<20)))
	})
	s := spec(patient, "a")
	s.Limits.Bytes = 1 << 20
	run := f.start(s)
	for i := range want {
		if page := f.next(run); page.Last || string(page.Data) != want[i] {
			f.Fatalf("page %d has %d bytes, want %d", i, len(page.Data), len(want[i]))
		}
	}
	if last := f.next(run); !last.Last || !strings.HasPrefix(last.Failure, secret+"!") || f.status(run) != "Failed" {
		f.Errorf("the last page is %.80s", describe(last))
	}
	for _, h := range f.histories(run) {
		if size := proto.Size(h); size > s.Limits.Bytes+512<<10 {
			f.Errorf("a history has %d bytes", size)
		}
		for _, e := range h.Events {
			if size := proto.Size(e); size > 300<<10 {
				f.Errorf("%s has %d bytes", e.EventType, size)
			}
		}
	}
}

func several(f *fixture) {
	var begun atomic.Int32
	both := make(chan struct{})
	f.serve("a", func(ctx context.Context, w *remote.Worker) error {
		if begun.Add(1) == 2 {
			close(both)
		}
		select {
		case <-both:
		case <-ctx.Done():
		}
		return writes(string(w.Request.Data))(ctx, w)
	})
	other := spec(patient, "a")
	other.Request.Data = []byte("other")
	first, second := f.start(spec(patient, "a")), f.start(other)
	f.expect(f.rest(first), "a:"+secret[:20]+" a:end()")
	f.expect(f.rest(second), "a:other a:end()")
}

func idle(f *fixture) {
	const failover = 36 * time.Second // a heartbeat may be late under load
	f.serve("a", func(context.Context, *remote.Worker) error {
		time.Sleep(failover/3 + 2*time.Second)
		return nil
	})
	for _, e := range f.histories(f.start(spec(failover, "a")))[0].Events {
		if e.EventType == enums.EVENT_TYPE_ACTIVITY_TASK_TIMED_OUT || e.EventId > 20 {
			f.Errorf("event %d is %s", e.EventId, e.EventType)
		}
	}
}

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
	old := f.serve("a", func(ctx context.Context, w *remote.Worker) error {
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
	f.serve("a", func(ctx context.Context, w *remote.Worker) error {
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
	return func(ctx context.Context, w *remote.Worker) error {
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

// A worker that nobody has replaced keeps its session, however long it was away.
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

func cancel(f *fixture) {
	late := make(chan error, 1)
	f.serve("a", waits("one", late))
	s := spec(patient, "a")
	s.Limits.Bytes = 1
	run := f.start(s)
	f.next(run)
	f.must(run.Cancel(f.ctx))
	f.must(receive(f, late))
	f.expect(f.rest(run), "a:late a:end(context canceled)")
	if status := f.status(run); status != "Canceled" {
		f.Errorf("the workflow is %s", status)
	}
	f.must(run.Cancel(f.ctx))
}

// A run can be canceled when all of its workers are dead.
func abandon(f *fixture) {
	late := make(chan error, 1)
	only := f.serve("a", waits("one", late))
	run := f.start(spec(hasty, "a"))
	f.next(run)
	only.plug(false)
	f.must(run.Cancel(f.ctx))
	const why = "the run was canceled while queue a had no worker; scripts may still be running on its hosts"
	f.expect(f.rest(run), "a:end("+why+")")
	if err := run.Wait(f.ctx); err == nil || err.Error() != why {
		f.Errorf("got %v", err)
	}
	only.plug(true)
	receive(f, late)
}

func terminate(f *fixture) {
	late := make(chan error, 1)
	f.serve("a", waits("one", late))
	run := f.start(spec(patient, "a"))
	f.next(run)
	f.must(f.client.TerminateWorkflow(f.ctx, run.ID, "", "by an administrator"))
	if err := receive(f, late); err != journal.ErrEnded {
		f.Errorf("the session got %v", err)
	}
	f.expect(f.rest(run), "a:end(the workflow of run "+run.ID+" was terminated)")
}

func wrongKey(f *fixture) {
	stranger := f.serveWith(f.newKey(), "a", func(context.Context, *remote.Worker) error {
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
		if _, err := runs.Start(f.ctx, f.client.Conn, s); err == nil || !strings.HasSuffix(strings.Split(err.Error(), "; put")[0], want) {
			f.Errorf("got %v, want %s", err, want)
		}
	}
	if _, err := runs.Attach(f.ctx, f.client.Conn, huge.ID); err == nil || !strings.Contains(err.Error(), "there is no run") {
		f.Errorf("attaching got %v", err)
	}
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

// BenchmarkBarrier measures how long two workers take to read a page of each other.
func BenchmarkBarrier(b *testing.B) {
	f := newFixture(b, servertest.Start(b, servertest.Options{}).Address, "default")
	start, done := map[string]chan bool{"a": make(chan bool), "b": make(chan bool)}, make(chan error, 2)
	for queue, rounds := range start {
		f.serve(queue, func(ctx context.Context, w *remote.Worker) error {
			for range rounds {
				err := w.Journal.Append(ctx, make([]byte, 1000))
				_, first := w.Journal.Next(ctx)
				_, second := w.Journal.Next(ctx)
				done <- errors.Join(err, first, second)
			}
			return nil
		})
		defer close(rounds)
	}
	f.must(f.start(spec(patient, "a", "b")).AwaitWorkers(f.ctx))
	for b.Loop() {
		start["a"] <- true
		start["b"] <- true
		f.must(errors.Join(<-done, <-done))
	}
}
