package journal_test

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/recipes"
)

// cutOff is the journal of a worker that never learns that it was replaced, and so leaves its
// scripts running, like one that was killed.
type cutOff struct {
	durable.Journal
	alive, until context.Context
}

func (j cutOff) Append(ctx context.Context, data []byte) error {
	err := j.Journal.Append(ctx, data)
	if err != nil {
		<-j.until.Done()
	}
	return err
}

func (j cutOff) Next(ctx context.Context) (durable.Page, error) {
	page, err := j.Journal.Next(ctx)
	if j.alive.Err() != nil {
		<-j.until.Done()
	}
	return page, err
}

// cancelDuringTakeover loses the worker of queue b while a command runs on b1, and cancels the
// run before its successor has caught up. It returns the outcome, and the successor's error.
func cancelDuringTakeover(l *lab, down string) (outcome, error) {
	s := l.held()
	ctx, cancel := context.WithCancel(l.t.Context())
	defer cancel()
	var (
		e         = l.engine(s)
		a         = e.Work
		lost      sync.WaitGroup
		died      atomic.Bool
		successor context.Context
		failure   error
	)
	l.t.Cleanup(lost.Wait)
	e.Work = func(ctx context.Context, queue string) error {
		if queue == "a" {
			return a(ctx, queue)
		}
		if died.Load() {
			next := *l
			next.down, successor = down, ctx
			_, failure = next.client(s, queue, nil).Apply(ctx, s.recipe)
			return failure
		}
		w := *durable.WorkerOf(ctx)
		w.Journal = cutOff{w.Journal, ctx, l.t.Context()}
		lost.Go(func() { _ = a(durable.WithWorker(l.t.Context(), &w), queue) })
		<-ctx.Done()
		return nil
	}
	e.Dies = func(queue string, _ int) bool {
		if queue == "b" && died.Load() {
			cancel()
			<-successor.Done()
		}
		return queue == "b" && l.exists("started") && !died.Swap(true)
	}
	got := l.run(e.Client(ctx), s)
	e.Wait()
	return got, failure
}

func TestCancelDuringATakeoverStopsTheScriptsOfTheLostWorker(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	if got, failure := cancelDuringTakeover(l, ""); !got.mentions("context canceled") || got.mentions("may still be running") || failure != nil {
		t.Errorf("got %+v, and from the worker %v", got, failure)
	}
	if again := l.run(t.Context(), stages(func(p *recipes.Play) { // it would not get the lock from a script that runs
		p.Stage("s", l.hosts[1:2], role(func(h *recipes.Host) { l.configure(h, nil) }))
	})); again.Status != 0 || !l.exists("b1", "restarted") {
		t.Errorf("the next run: %+v, with %v", again, l.files())
	}
}

func TestScriptsOfALostWorkerThatCannotBeStoppedAreReported(t *testing.T) {
	t.Parallel()
	const want = "b1: scripts of the lost worker may still be running: no route to b1"
	if got, failure := cancelDuringTakeover(newLab(t), "b1"); !got.mentions(want) || failure == nil || failure.Error() != want {
		t.Errorf("got %+v, and from the worker %v", got, failure)
	}
}
