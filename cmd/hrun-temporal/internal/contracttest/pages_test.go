package contracttest_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.temporal.io/api/enums/v1"
	"google.golang.org/protobuf/proto"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/runs"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/servertest"
	"github.com/hrun-dev/hrun/internal/program/durable"
)

// Everyone reads each page once and in one order, over many runs of the workflow.
func order(f *fixture) {
	const pages = 12
	queues, seen := []string{"a", "b", "c"}, make(chan []durable.Page, 3)
	for _, queue := range queues {
		f.serve(queue, func(ctx context.Context, w *durable.Worker) error {
			if string(w.Request.Data) != secret || string(w.Request.Secrets["name"]) != secret || !slices.Equal(w.Request.Queues, queues) || w.Queue != queue {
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
			var read []durable.Page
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
		own := slices.DeleteFunc(slices.Clone(all), func(p durable.Page) bool { return p.Queue != queue })
		f.expect(own, strings.ReplaceAll("q:0 q:1 q:2 q:3 q:4 q:5 q:6 q:7 q:8 q:9 q:10 q:11 q:end()", "q", queue))
		f.expect(receive(f, seen), describe(slices.DeleteFunc(slices.Clone(all), func(p durable.Page) bool { return p.Last })...))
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
	f.serve("a", func(ctx context.Context, w *durable.Worker) error {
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
	f.serve("a", func(ctx context.Context, w *durable.Worker) error {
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
	f.serve("a", func(context.Context, *durable.Worker) error {
		time.Sleep(failover/3 + 2*time.Second)
		return nil
	})
	for _, e := range f.histories(f.start(spec(failover, "a")))[0].Events {
		if e.EventType == enums.EVENT_TYPE_ACTIVITY_TASK_TIMED_OUT || e.EventId > 20 {
			f.Errorf("event %d is %s", e.EventId, e.EventType)
		}
	}
}

// BenchmarkBarrier measures how long two workers take to read a page of each other.
func BenchmarkBarrier(b *testing.B) {
	f := newFixture(b, servertest.Start(b, servertest.Options{}).Address, "default")
	start, done := map[string]chan bool{"a": make(chan bool), "b": make(chan bool)}, make(chan error, 2)
	for queue, rounds := range start {
		f.serve(queue, func(ctx context.Context, w *durable.Worker) error {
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
