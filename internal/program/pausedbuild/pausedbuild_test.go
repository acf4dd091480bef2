package pausedbuild

import (
	"errors"
	"os"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
)

// spec pauses a recipe with the stages a and b, which calls added after each.
func spec(t *testing.T, after string, added func(stage string)) Spec {
	job := program.WithBuild(t.Context(), func(b *program.Build) { b.JobValues = &sync.Map{} })
	return Spec{Job: job, Match: func(s Stages) bool { return s.Names[0] == after }, Run: func(id string) {
		b := Of(job, map[string]map[string]string{program.PastHost: {Fact: id}})
		for _, stage := range []string{"a", "b"} {
			changes, _ := b.AfterStage(Stages{Names: []string{stage}}, nil)
			added(stage + changes)
		}
		b.AfterRecipes()
	}}
}

func start(t *testing.T, after string, added func(stage string)) *Build {
	return spec(t, after, added).Start()
}

func TestTryFindsWhatABuildHolds(t *testing.T) {
	var mu sync.Mutex
	dir := t.TempDir()
	for name, hold := range map[string]func() (release func()){
		"nothing":     func() func() { return func() {} },
		"mutex":       func() func() { mu.Lock(); return mu.Unlock },
		"directory":   func() func() { t.Chdir(dir); return func() {} },
		"environment": func() func() { t.Setenv("BUILDING", dir); return func() {} },
		"shared file lock": func() func() {
			f, err := os.Open(dir)
			err = errors.Join(err, syscall.Flock(int(f.Fd()), syscall.LOCK_SH))
			if err != nil {
				t.Error(err)
			}
			return func() { _ = f.Close() } // it was not written
		},
	} {
		s := spec(t, "b", func(string) {})
		s.Run = func(id string) {
			b := Of(s.Job, map[string]map[string]string{program.PastHost: {Fact: id}})
			release := hold()
			b.AfterStage(Stages{Names: []string{"b"}}, nil)
			release()
			b.AfterRecipes()
		}
		patience := time.Minute
		if name == "mutex" {
			patience = time.Millisecond
		}
		matches, safe := s.Try(patience, "")
		if !matches || safe != (name == "nothing") {
			t.Errorf("%s: matches is %v, and safe is %v", name, matches, safe)
		}
	}
}

func TestBuildWaitsAfterItsStage(t *testing.T) {
	var got []string
	b := start(t, "b", func(stage string) { got = append(got, stage) })
	got = append(got, "run")
	b.Finish(" with changes")
	if want := []string{"a", "run", "b with changes"}; !slices.Equal(got, want) || b.Released() {
		t.Errorf("got %q, want %q; released: %v", got, want, b.Released())
	}
}

func TestBuildWithoutTheStageEnds(t *testing.T) {
	stages := 0
	b := start(t, "other", func(string) { stages++ })
	if b != nil || stages != 2 {
		t.Errorf("got %v after %d stages", b, stages)
	}
}

func TestReleasedBuildGoesOn(t *testing.T) {
	added := make(chan string, 2)
	b := start(t, "a", func(stage string) { added <- stage })
	b.Release()
	b.Release()
	got := <-added + <-added
	b.Finish("")
	if got != "ab" || !b.Released() {
		t.Errorf("got %q; released: %v", got, b.Released())
	}
}

func TestFinishPassesOnAPanic(t *testing.T) {
	b := start(t, "a", func(string) { panic("broken") })
	defer func() {
		got := recover()
		if got != "broken" {
			t.Errorf("got %v", got)
		}
	}()
	b.Finish("")
}

func TestBuildAdvancesToALaterStage(t *testing.T) {
	for next, want := range map[string][]string{"b": {"a1", "b2"}, "missing": {"a1", "b"}} {
		var got []string
		b := start(t, "a", func(stage string) { got = append(got, stage) })
		paused := b.Advance(func(s Stages) bool { return s.Names[0] == next }, "1")
		b.Finish("2")
		if paused != (next == "b") || !slices.Equal(got, want) {
			t.Errorf("up to %s: paused is %v, and it has added %q", next, paused, got)
		}
	}
}
