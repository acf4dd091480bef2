package runner_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// behind dials a host only once another run has taken its lock.
type behind struct {
	*lab
	host string
}

func (b behind) Dial(ctx context.Context, h inventory.Host) (transport.Conn, error) {
	for h.Name == b.host && ctx.Err() == nil {
		if text, _ := os.ReadFile(filepath.Join(b.dir, "state-"+h.Name, "lock")); len(text) > 0 {
			break
		}
		time.Sleep(time.Millisecond)
	}
	return local.Dialer{}.Dial(ctx, h)
}

// Two runs that each have the lock that the other wants do not wait for each
// other: they work one after the other.
func TestTwoRunsOnTheSameHostsBothEnd(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	var both sync.WaitGroup
	for text, waits := range map[string]string{"first": "b", "second": "a"} {
		st := l.stage("s", func(h *recipes.Host) {
			h.Do(cell{Path: l.path(h.Name, "x"), Want: text})
		})
		both.Go(func() {
			opts := runner.Options{Dialers: via(behind{l, waits}), DialTimeout: time.Minute, LockWait: 10 * time.Minute}
			if _, err := l.apply(t.Context(), opts, playOf(st)); err != nil {
				t.Errorf("%s: %v", text, err)
			}
		})
	}
	both.Wait()
	if a, b := l.read("a", "x"), l.read("b", "x"); a != b {
		t.Errorf("a is %q, b is %q", a, b)
	}
}

// Whichever hosts runs have in common, and in whichever order they work on them:
// all end, and each host has the whole work of one.
func TestRunsThatOverlapAllEnd(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(1, 2))
	l := newLab(t, "a", "b", "c", "d")
	var all sync.WaitGroup
	for n := range 5 {
		text, on := fmt.Sprint("run", n), rng.Perm(4)[:2+rng.IntN(2)]
		stage := func(name string) *recipes.Stage {
			st := l.stage(name, func(h *recipes.Host) {
				if slices.Contains(on, int(h.Name[0]-'a')) {
					h.DoThen(cell{Path: l.path(h.Name, name), Want: text}, h.Handler(text, action{Name: text, Log: l.path(h.Name, "log")}))
				}
			})
			rng.Shuffle(len(st.Hosts), func(i, j int) { st.Hosts[i], st.Hosts[j] = st.Hosts[j], st.Hosts[i] })
			if rng.IntN(2) == 0 {
				st.Serial = recipes.Batches{recipes.Hosts(1)}
			}
			return st
		}
		stages, forks := []*recipes.Stage{stage("one"), stage("two")}, 1+rng.IntN(4)
		all.Go(func() {
			opts := runner.Options{Forks: forks, LockWait: 10 * time.Minute}
			if _, err := l.apply(t.Context(), opts, playOf(stages...)); err != nil {
				t.Errorf("%s: %v", text, err)
			}
		})
	}
	all.Wait()
	for _, h := range l.host {
		log := strings.Fields(l.read(h.Name, "log"))
		last := log[len(log)-1] + "\n"
		if one, two := l.read(h.Name, "one"), l.read(h.Name, "two"); one != last || two != last || len(log)%2 != 0 {
			t.Errorf("%s: one is %q, two is %q, log %s", h.Name, one, two, log)
		}
		for i := 0; i+1 < len(log); i += 2 {
			if log[i] != log[i+1] {
				t.Errorf("%s: another run came in between: %s", h.Name, log)
			}
		}
	}
}

// while has another run hold the lock of a host until f returns.
func (l *lab) while(host string, f func()) {
	l.t.Helper()
	holder := calling{cell{Path: l.path(host, "held"), Want: "absent"}, sync.OnceFunc(f)}
	st := l.stage("holder", func(h *recipes.Host) {
		if h.Name == host {
			h.Do(holder)
		}
	})
	if _, _, err := l.run(false, st); err != nil {
		l.t.Error(err)
	}
}

// A run that does not get all its locks changes nothing on any host, be it of an
// earlier stage; and says who has the lock while it waits.
func TestRunThatLacksALockChangesNothing(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	only := func(name string) *recipes.Stage {
		return l.stage("on "+name, func(h *recipes.Host) {
			if h.Name == name {
				h.Do(cell{Path: l.path(h.Name, "x"), Want: "1"})
			}
		})
	}
	l.while("b", func() {
		waits := ""
		rec := &record{}
		opts := runner.Options{Reporter: report.Tee(rec, report.Func(func(e report.Event) {
			if e.Kind == report.Progress && strings.HasPrefix(e.Line, "held by ") {
				waits = e.Host + " " + e.Task + " " + e.Line
			}
		}))}
		_, err := l.apply(t.Context(), opts, playOf(only("a"), only("b")))
		var locked *runner.LockedError
		var stopped *runner.StoppedError
		if !errors.As(err, &locked) || locked.Host != "b" || !errors.As(err, &stopped) || stopped.Host != "a" || stopped.Locked != "b" {
			t.Error(err)
		}
		if _, err := os.Stat(l.path("a", "x")); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("a was changed: %v", err)
		}
		if want := "b waiting for the lock held by " + locked.Holder; waits != want {
			t.Errorf("said %q, want %q", waits, want)
		}
		if got := rec.results(); got != "cell x=skipped cell x=skipped" {
			t.Error(got)
		}
	})
}

// A host that the run has no more work for is free for others, while the run goes
// on elsewhere.
func TestLockIsGivenBackWithTheLastWork(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	write := func(host, name string) *recipes.Stage {
		return l.stage(name, func(h *recipes.Host) {
			if h.Name == host {
				h.Do(cell{Path: l.path(host, name), Want: "1"})
			}
		})
	}
	meanwhile := l.stage("last", func(h *recipes.Host) {
		if h.Name == "b" {
			h.Do(calling{cell{Path: l.path("b", "last"), Want: "1"}, sync.OnceFunc(func() {
				if _, _, err := l.run(false, write("a", "other")); err != nil {
					t.Errorf("another run on a: %v", err)
				}
			})})
		}
	})
	if _, _, err := l.run(false, write("a", "first"), meanwhile); err != nil {
		t.Error(err)
	}
}

// Work that is done on the control node for some hosts keeps out runs for the same
// hosts and runs that manage the machine, and no others.
func TestLockOfTheControlNode(t *testing.T) {
	t.Parallel()
	l := newLab(t, "desk")
	stage := func(other string, do func()) *recipes.Stage {
		inv, err := inventory.New(inventory.Host{Name: other})
		if err != nil {
			t.Fatal(err)
		}
		desk := l.host[0]
		if other != "" {
			desk = recipes.Scoped(inv, desk)
		}
		return (&recipes.Play{}).Stage("s", []inventory.Host{desk}, recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(calling{cell{Path: l.path("desk", "x"), Want: "absent"}, sync.OnceFunc(do)})
			return nil
		}))
	}
	nothing := func() {}
	_, _, err := l.run(false, stage("red", func() {
		for other, free := range map[string]bool{"blue": true, "red": false} {
			var locked *runner.LockedError
			if _, _, err := l.run(false, stage(other, nothing)); free && err != nil || !free && !errors.As(err, &locked) {
				t.Errorf("%s: %v", other, err)
			}
		}
		whole := l.stage("s", func(h *recipes.Host) { h.Do(cell{Path: l.path("desk", "x"), Want: "absent"}) })
		var locked *runner.LockedError
		if _, _, err := l.run(false, whole); !errors.As(err, &locked) {
			t.Errorf("the machine itself: %v", err)
		}
	}))
	if err != nil {
		t.Error(err)
	}
}
