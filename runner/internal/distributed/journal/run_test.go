package journal_test

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes"
)

func TestWorkersDoWhatOneProcessDoes(t *testing.T) {
	for _, sc := range soak.Subset(t, len(scenarios())/3, scenarios()...) {
		t.Run(sc.name, func(t *testing.T) {
			t.Parallel()
			alone, spread := newLab(t), newLab(t)
			one, two := sc.setup(alone), sc.setup(spread)
			for i, check := range []bool{true, false} {
				one.check, two.check = check, check
				want, got := alone.run(t.Context(), one), spread.run(spread.engine(two).Client(t.Context()), two)
				if diff := cmp.Diff(want, got) + cmp.Diff(alone.files(), spread.files()); diff != "" {
					t.Fatalf("run %d (-one process +workers):\n%s", i+1, diff)
				}
				if files := fmt.Sprint(spread.files()); i == 1 && !got.mentions(sc.shows) && !strings.Contains(files, sc.shows) {
					t.Fatalf("no sign of %q in %+v\n%s", sc.shows, got, files)
				}
			}
		})
	}
}

// takeOver runs a scenario in which workers die, and compares it with an undisturbed run. It
// reports whether any has died.
func takeOver(t *testing.T, sc scenario, check bool, dies func(queue string, page int) bool) bool {
	t.Helper()
	alone, spread := newLab(t), newLab(t)
	one, two := sc.setup(alone), sc.setup(spread)
	one.check, two.check = check, check
	var died atomic.Bool
	e := spread.engine(two)
	e.Dies = func(queue string, page int) bool {
		dead := dies(queue, page)
		died.CompareAndSwap(false, dead)
		return dead
	}
	want, got := alone.run(t.Context(), one), spread.run(e.Client(t.Context()), two)
	got.Lost = 0
	for _, h := range spread.hosts {
		if log := spread.words(h.Name, "log"); len(slices.Compact(slices.Sorted(slices.Values(log)))) < len(log) {
			t.Errorf("%s has run a command twice: %v", h.Name, log)
		}
	}
	if got.mentions("not known whether the script has run") {
		if got.Status != 2 {
			t.Errorf("exit status %d after a lost outcome: %+v", got.Status, got)
		}
	} else if diff := cmp.Diff(want, got) + cmp.Diff(alone.files(), spread.files()); diff != "" {
		t.Errorf("(-undisturbed +taken over):\n%s", diff)
	}
	return died.Load()
}

// Each worker stores a few pages at most, so the run goes through many takeovers.
func TestWorkersThatKeepDyingFinishTheRun(t *testing.T) {
	all := scenarios()
	for _, sc := range soak.Subset(t, len(all)/3, all...) {
		i := slices.IndexFunc(all, func(other scenario) bool { return other.name == sc.name })
		t.Run(sc.name, func(t *testing.T) {
			t.Parallel()
			if !takeOver(t, sc, false, func(_ string, page int) bool { return (page+i)%5 == 4 }) {
				t.Error("no worker has died")
			}
		})
	}
}

// conditional is a run in which a command on a1 follows a change, and a later task uses its output.
func conditional(l *lab) setup {
	return stages(func(p *recipes.Play) {
		p.Stage("one", l.hosts[:1], role(func(h *recipes.Host) {
			wrote := h.Task(word{l.path(h.Name, "conf"), "new"})
			ran := h.Task(l.command(h.Name, "migrate")).IfChanged(wrote)
			h.Task(l.command(h.Name, "between"))
			h.After(ran, func(h *recipes.Host, r recipes.Result) error {
				h.Do(word{l.path(h.Name, "printed"), strings.TrimSpace(r.Stdout) + "."})
				return nil
			})
		}))
	})
}

// A conditional task and the marker that follows it have one ID, but each has its own verdict.
func TestATakeoverKeepsTheResultOfAConditionalTask(t *testing.T) {
	t.Parallel()
	n := 0
	for !t.Failed() && takeOver(t, scenario{setup: conditional}, false, func(queue string, page int) bool { return queue == "a" && page == n }) {
		n++
	}
	if n == 0 {
		t.Error("no worker has died")
	}
}

// The host removes the marker in the command's round trip, so it can be ahead of the journal.
func TestALostConditionalCommandIsReportedAlthoughItsMarkerIsGone(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	s := conditional(l)
	e := l.engine(s)
	var died atomic.Bool
	e.Dies = func(queue string, _ int) bool {
		if queue != "a" || !l.exists("a1", "log") || died.Swap(true) {
			return false
		}
		for slices.Contains(slices.Collect(maps.Values(l.files())), "pending") && t.Context().Err() == nil {
			time.Sleep(time.Millisecond)
		}
		return true
	}
	got := l.run(e.Client(t.Context()), s)
	if !got.mentions("command migrate failed the worker was lost") || got.Status != 2 {
		t.Errorf("got %+v", got)
	}
	if diff := cmp.Diff(map[string]string{"/a1/conf": "new", "/a1/log": "migrate"}, l.files()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// unfinishedOnce is a stage that runs once, and whose handler an earlier run has left pending on b2.
func unfinishedOnce(l *lab) setup {
	if err := os.MkdirAll(l.path("state", "b2", "owed"), 0o755); err != nil {
		l.t.Fatal(err)
	}
	l.write("boot 1\n", "state", "b2", "owed", "to-restart")
	return stages(func(p *recipes.Play) {
		p.StageOnce("once", l.hosts, role(func(h *recipes.Host) { l.configure(h, nil) }))
		p.Stage("last", l.hosts[:2], role(func(h *recipes.Host) { h.Do(word{l.path(h.Name, "last"), "yes"}) }))
	})
}

func TestWorkersAgreeOnTheHostOfAnUnfinishedOnceStage(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	s := unfinishedOnce(l)
	got := l.run(l.engine(s).Client(t.Context()), s)
	if diff := cmp.Diff(map[string]string{"/b2/conf": "new", "/b2/restarted": "yes", "/a1/last": "yes", "/b1/last": "yes"}, l.files()); diff != "" {
		t.Fatalf("%+v (-want +got):\n%s", got, diff)
	}
	n := 0
	for !t.Failed() && takeOver(t, scenario{setup: unfinishedOnce}, false, func(queue string, page int) bool { return queue == "b" && page == n }) {
		n++
	}
	if n == 0 {
		t.Error("no worker has died")
	}
}
