// Package contracttest_test checks the contract of package durable against a real server, with
// functions in the place of the apply command.
package contracttest_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"go.temporal.io/api/enums/v1"
	"go.temporal.io/api/history/v1"
	"google.golang.org/grpc"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/connect"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/journal"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/runs"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/seal"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/supervisor"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/worker"
	"github.com/hrun-dev/hrun/internal/program/durable"
)

// A fixture is one test's view of a server. Tests that kill workers have a namespace of their
// own, because every worker executes the workflows of its namespace.
type fixture struct {
	testing.TB
	ctx                context.Context
	address, namespace string
	key                *seal.Key
	client             *node
	intercept          grpc.UnaryClientInterceptor // of the next connections
}

func newFixture(t testing.TB, address, namespace string) *fixture {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	t.Cleanup(cancel)
	f := &fixture{TB: t, ctx: ctx, address: address, namespace: namespace}
	f.key = f.newKey()
	f.client = f.connect(f.key)
	return f
}

func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func (f *fixture) newKey() *seal.Key {
	path := filepath.Join(f.TempDir(), "key")
	f.must(seal.Generate(path))
	key, err := seal.Load(path)
	f.must(err)
	return key
}

// A node is a process with a network cable.
type node struct {
	*connect.Conn
	stop func() // of a worker

	mu        sync.Mutex
	unplugged bool
	sockets   []net.Conn
	notes     []string
}

func (f *fixture) connect(key *seal.Key) *node {
	n := &node{}
	f.Helper()
	o, err := connect.Options(f.address)
	f.must(err)
	o.Namespace = f.namespace
	o.ConnectionOptions.DialOptions = append(o.ConnectionOptions.DialOptions, grpc.WithContextDialer(n.dial))
	if f.intercept != nil {
		o.ConnectionOptions.DialOptions = append(o.ConnectionOptions.DialOptions, grpc.WithChainUnaryInterceptor(f.intercept))
	}
	n.Conn, err = connect.Await(f.ctx, o, key, func(format string, args ...any) {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.notes = append(n.notes, fmt.Sprintf(format, args...))
	})
	f.must(err)
	f.Cleanup(func() {
		n.Close()
		if f.Failed() {
			f.Log(n.said())
		}
	})
	return n
}

func (n *node) dial(_ context.Context, address string) (net.Conn, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.unplugged {
		return nil, net.ErrClosed
	}
	socket, err := net.Dial("tcp", address)
	if err == nil {
		n.sockets = append(n.sockets, socket)
	}
	return socket, err
}

func (n *node) plug(in bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.unplugged = !in
	if n.unplugged {
		for _, socket := range n.sockets {
			socket.Close()
		}
	}
}

func (n *node) said() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return strings.Join(n.notes, "\n")
}

// A command stands in for apply.
type command func(ctx context.Context, w *durable.Worker) error

func (f *fixture) serve(queue string, c command) *node { return f.serveWith(f.key, queue, c) }

func (f *fixture) serveWith(key *seal.Key, queue string, c command) *node {
	n := f.connect(key)
	ctx, cancel := context.WithCancel(f.ctx)
	var serving sync.WaitGroup
	serving.Go(func() {
		err := worker.Serve(ctx, n.Conn, queue, patient, func(ctx context.Context, args []string) error {
			if strings.Join(args, " ") != "site.yml -e "+secret {
				f.Errorf("the command has the arguments %q", args)
			}
			return c(ctx, durable.WorkerOf(ctx))
		})
		if err != nil {
			f.Error(err)
		}
	})
	n.stop = func() { cancel(); serving.Wait() }
	f.Cleanup(func() { n.plug(true); n.stop() })
	f.until(func() bool {
		known, err := f.client.DescribeTaskQueue(f.ctx, supervisor.TaskQueueOf(queue), enums.TASK_QUEUE_TYPE_ACTIVITY)
		return err == nil && len(known.Pollers) > 0 && strings.Contains(n.said(), "serves queue")
	})
	return n
}

const secret = "password=correct-horse"

// Timeouts are long, unless a test waits for them.
const patient, hasty = time.Minute, 6 * time.Second

func spec(failover time.Duration, queues ...string) journal.Spec {
	return journal.Spec{
		ID: rand.Text(), Args: []string{"site.yml", "-e", secret},
		Request:  durable.Request{Queues: queues, Data: []byte(secret), Secrets: map[string][]byte{"name": []byte(secret)}},
		Failover: failover, Limits: supervisor.DefaultLimits(),
	}
}

func (f *fixture) start(s journal.Spec) *runs.Run {
	f.Helper()
	run, err := runs.Start(f.ctx, f.client.Conn, s)
	f.must(err)
	f.Cleanup(run.Close)
	return run
}

func (f *fixture) until(done func() bool) {
	f.Helper()
	for !done() {
		f.must(f.ctx.Err())
		time.Sleep(100 * time.Millisecond)
	}
}

func receive[T any](f *fixture, c <-chan T) (v T) {
	f.Helper()
	select {
	case v = <-c:
	case <-f.ctx.Done():
		f.Fatal("timed out")
	}
	return v
}

func (f *fixture) next(r durable.Reader) durable.Page {
	f.Helper()
	page, err := r.Next(f.ctx)
	f.must(err)
	return page
}

func (f *fixture) rest(r durable.Reader) (pages []durable.Page) {
	f.Helper()
	for {
		page, err := r.Next(f.ctx)
		if err == io.EOF {
			return pages
		}
		f.must(err)
		pages = append(pages, page)
	}
}

func (f *fixture) expect(pages []durable.Page, want string) {
	f.Helper()
	if got := describe(pages...); got != want {
		f.Errorf("the journal has\n%s\nwant\n%s", got, want)
	}
}

func describe(pages ...durable.Page) string {
	var words []string
	for _, p := range pages {
		if p.Last {
			words = append(words, fmt.Sprintf("%s:end(%s)", p.Queue, p.Failure))
		} else {
			words = append(words, fmt.Sprintf("%s:%.20s", p.Queue, p.Data))
		}
	}
	return strings.Join(words, " ")
}

// histories waits for the workflow to close, and returns the history of each of its runs.
func (f *fixture) histories(run *runs.Run) (all []*history.History) {
	f.Helper()
	for id := run.First; id != ""; {
		// A long poll for all events may fail now and then; one for the last event does not.
		for end := f.client.GetWorkflowHistory(f.ctx, run.ID, id, true, enums.HISTORY_EVENT_FILTER_TYPE_CLOSE_EVENT); end.HasNext(); {
			_, err := end.Next()
			f.must(err)
		}
		h, events := &history.History{}, f.client.GetWorkflowHistory(f.ctx, run.ID, id, false, 0)
		for events.HasNext() {
			e, err := events.Next()
			f.must(err)
			h.Events, id = append(h.Events, e), e.GetWorkflowExecutionContinuedAsNewEventAttributes().GetNewExecutionRunId()
		}
		all = append(all, h)
	}
	return all
}

func (f *fixture) status(run *runs.Run) string {
	f.Helper()
	all := f.histories(run)
	events := all[len(all)-1].Events
	return strings.TrimPrefix(events[len(events)-1].EventType.String(), "WorkflowExecution")
}

// writes returns a command that appends pages and succeeds.
func writes(pages ...string) command {
	return func(ctx context.Context, w *durable.Worker) error {
		for _, page := range pages {
			if err := w.Journal.Append(context.WithoutCancel(ctx), []byte(page)); err != nil {
				return err
			}
		}
		return nil
	}
}

// waits returns a command that appends a page, waits to be stopped, and sends the result of
// one more Append.
func waits(page string, late chan<- error) command {
	return func(ctx context.Context, w *durable.Worker) error {
		_ = writes(page)(ctx, w) // the test reads it
		<-ctx.Done()
		late <- writes("late")(ctx, w)
		return ctx.Err()
	}
}
