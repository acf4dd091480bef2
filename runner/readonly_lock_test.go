package runner_test

import (
	"errors"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// locked reports whether a run has ever taken the lock of the host.
func (l *lab) locked(host string) bool {
	_, err := os.Stat(filepath.Join(l.dir, "state-"+host, "lock"))
	return err == nil
}

// A read-only play takes no lock, even if it gathers facts first.
func TestSurveysTakeNoLock(t *testing.T) {
	t.Parallel()
	for name, work := range map[string]bool{"surveys": false, "surveys and work": true} {
		for _, late := range []bool{false, true} { // the stages are known once the fact is
			l := newLab(t, "a", "b")
			l.write("a", "colour", "red\n")
			l.write("b", "colour", "red\n")
			l.write("a", "x", "red\n")
			l.write("b", "x", "red\n")
			_, changed, err := l.runRecipe(false, func(p *recipes.Play) error {
				colour, known := lineOf("colour", l.path("a", "colour")).On(p, l.host[0])
				if !known && late {
					return nil
				}
				build := recipes.RoleFunc(func(h *recipes.Host) error {
					h.Do(cell{Path: l.path(h.Name, "x"), Want: colour})
					return nil
				})
				p.Stage("survey", l.host, build).SetReadOnly(true)
				if work {
					p.Stage("work", l.host[:1], recipes.RoleFunc(func(h *recipes.Host) error {
						h.Do(cell{Path: l.path(h.Name, "y"), Want: "1"})
						return nil
					}))
				}
				return nil
			})
			if want := map[bool]int{true: 1}[work]; err != nil || l.locked("a") != work || changed["a"][1] != want {
				t.Errorf("%s, late %v: %v, %v, a locked: %v", name, late, err, changed, l.locked("a"))
			}
		}
	}
}

// So it looks at hosts that somebody else is working on.
func TestSurveyOfAHostThatIsLocked(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	x := func(h *recipes.Host) { h.Do(cell{Path: l.path("a", "x"), Want: "absent"}) }
	var looked, worked error
	holder := calling{cell{Path: l.path("a", "y"), Want: "absent"}, sync.OnceFunc(func() {
		_, _, looked = l.run(false, l.survey("s", x))
		_, _, worked = l.run(false, l.survey("s", x), l.stage("work", x))
	})}
	if _, _, err := l.run(false, l.stage("s", func(h *recipes.Host) { h.Do(holder) })); err != nil || looked != nil {
		t.Errorf("%v, and the concurrent read-only run: %v", err, looked)
	}
	var locked *runner.LockedError
	if !errors.As(worked, &locked) {
		t.Errorf("a play that works, too: %v", worked)
	}
}

// Probes from before the lock was taken are repeated under it.
func TestWorkGoesByWhatIsSeenUnderTheLock(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	l.write("a", "y", "1\n")
	waits, ended := make(chan struct{}), make(chan error)
	l.while("a", func() {
		go func() {
			opts := runner.Options{LockWait: 10 * time.Minute, Reporter: report.Func(once(says("held by "), func() { close(waits) }))}
			_, err := l.apply(t.Context(), opts, playOf(l.stage("work", func(h *recipes.Host) { h.Do(cell{Path: l.path("a", "y"), Want: "1"}) })))
			ended <- err
		}()
		<-waits
		l.write("a", "y", "2\n")
	})
	if err := <-ended; err != nil || l.read("a", "y") != "1\n" {
		t.Errorf("%v, y %q", err, l.read("a", "y"))
	}
}

func TestWorkGoesByTheFactsUnderTheLock(t *testing.T) {
	t.Parallel()
	for name, asksInRole := range map[string]bool{"in a role": true, "before any stage": false} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("a", "members", "root")
			probe := sh.Cmd("cat", l.path("a", "members"))
			addBob := func(p *recipes.Play) error {
				if !asksInRole {
					_, known := p.Fact(l.host[0], "members", probe)
					if !known {
						return nil
					}
				}
				p.Stage("add", l.host, asRole(func(h *recipes.Host) {
					members, known := h.Fact("members", probe)
					if known {
						h.Do(l.word("a", "members", members+"+bob"), l.appending("a", "added", "true"))
					}
				}))
				return nil
			}
			waits, ended := make(chan struct{}), make(chan error)
			l.while("a", func() {
				go func() {
					opts := runner.Options{LockWait: 10 * time.Minute, Reporter: report.Func(once(says("held by "), func() { close(waits) }))}
					_, err := l.apply(t.Context(), opts, addBob)
					ended <- err
				}()
				<-waits
				l.write("a", "members", "root+alice")
			})
			err := <-ended
			if got := l.read("a", "members") + l.read("a", "log"); err != nil || got != "root+alice+bob\nadded\n" {
				t.Errorf("got %q: %v", got, err)
			}
		})
	}
}

// calling is a task that calls a function when it is planned.
type calling struct {
	cell
	call func()
}

func (c calling) Plan(got string) (tasks.Change, error) {
	c.call()
	return c.cell.Plan(got)
}
