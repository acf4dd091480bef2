package journal_test

import (
	"context"
	"os"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
)

// runWithTakeover replaces the worker of queue a once a1 has the file, and then sets replaced.
func (l *lab) runWithTakeover(r recipes.Recipe, file string, replaced *atomic.Bool) outcome {
	s := setup{recipe: r, options: runner.Options{LockWait: time.Minute}}
	e := &durabletest.Engine{
		Work: func(ctx context.Context, queue string) error {
			_, err := l.client(s, queue, nil).Apply(ctx, r)
			return err
		},
		Dies: func(queue string, _ int) bool {
			_, err := os.Stat(l.path("a1", file))
			return queue == "a" && err == nil && !replaced.Swap(true)
		},
	}
	o := l.run(e.Client(l.t.Context()), s)
	e.Wait()
	if o.Lost != 1 {
		l.t.Fatalf("%d workers were lost, want 1: %+v", o.Lost, o)
	}
	return o
}

func TestTakeoverTellsStagesOfOneNameApart(t *testing.T) {
	l := newLab(t)
	names := []string{"one", "two", "three", "four"}
	o := l.runWithTakeover(recipe(func(p *recipes.Play) error {
		for _, name := range names {
			p.Stage("web", l.hosts[:1], role(func(h *recipes.Host) { h.Do(word{l.path("a1", name), "done"}) }))
		}
		return nil
	}), "two", new(atomic.Bool))
	for _, name := range names {
		if !slices.Equal(l.words("a1", name), []string{"done"}) {
			t.Errorf("the task of stage %s has not run", name)
		}
	}
	if o.Status != 0 || o.Counts["a1"].Changed != len(names) {
		t.Errorf("want success, and a change for each stage: %+v", o)
	}
}
