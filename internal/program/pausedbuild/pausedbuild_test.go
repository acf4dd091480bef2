package pausedbuild

import (
	"context"
	"slices"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// start pauses a recipe with the stages a and b, which calls added after each.
func start(t *testing.T, after string, added func(ctx context.Context, stage string)) *Build {
	job := program.WithBuild(t.Context(), func(b *program.Build) { b.JobValues = &sync.Map{} })
	return Start(job, func(name string, _ []stepid.Step) bool { return name == after }, func(id string) {
		b := Of(job, map[string]map[string]string{program.PastHost: {Fact: id}})
		for _, stage := range []string{"a", "b"} {
			added(b.AfterStage(job, stage, func() []stepid.Step { return nil }), stage)
		}
		b.AfterRecipes()
	})
}

func TestBuildWaitsAfterItsStage(t *testing.T) {
	var got []string
	b := start(t, "b", func(ctx context.Context, stage string) { got = append(got, stage+program.BuildOf(ctx).LocalChanges) })
	got = append(got, "run")
	b.Finish(" with changes")
	if want := []string{"a", "run", "b with changes"}; !slices.Equal(got, want) || b.Released() {
		t.Errorf("got %q, want %q; released: %v", got, want, b.Released())
	}
}

func TestBuildWithoutTheStageEnds(t *testing.T) {
	stages := 0
	b := start(t, "other", func(context.Context, string) { stages++ })
	if b != nil || stages != 2 {
		t.Errorf("got %v after %d stages", b, stages)
	}
}

func TestReleasedBuildGoesOn(t *testing.T) {
	added := make(chan string, 2)
	b := start(t, "a", func(_ context.Context, stage string) { added <- stage })
	b.Release()
	b.Release()
	got := <-added + <-added
	b.Finish("")
	if got != "ab" || !b.Released() {
		t.Errorf("got %q; released: %v", got, b.Released())
	}
}

func TestFinishPassesOnAPanic(t *testing.T) {
	b := start(t, "a", func(context.Context, string) { panic("broken") })
	defer func() {
		got := recover()
		if got != "broken" {
			t.Errorf("got %v", got)
		}
	}()
	b.Finish("")
}
