package runner_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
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
			err := l.afterWaiting(addBob, func() { l.write("a", "members", "root+alice") })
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

// afterWaiting applies a recipe while another run has the lock of a, and calls change once it waits.
func (l *lab) afterWaiting(r recipe, change func()) error {
	waits, ended := make(chan struct{}), make(chan struct{})
	var err error
	l.while("a", func() {
		go func() {
			defer close(ended)
			opts := runner.Options{LockWait: 10 * time.Minute, Reporter: report.Func(once(says("held by "), func() { close(waits) }))}
			_, err = l.apply(l.t.Context(), opts, r)
		}()
		select {
		case <-waits:
			change()
		case <-ended:
			l.t.Errorf("the run has not waited: %v", err)
		}
	})
	<-ended
	return err
}

func TestFactsAreReadOnceWithoutAnotherRun(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	logging := func(name string) sh.Script { return sh.Cmd("echo", name) + " >>" + sh.Word(l.path("a", "log")) }
	_, err := l.apply(t.Context(), runner.Options{}, func(p *recipes.Play) error {
		_, known := p.Fact(l.host[0], "one", logging("one"))
		if known {
			p.Stage("work", l.host, asRole(func(h *recipes.Host) {
				h.Fact("two", logging("two"))
				h.Do(l.word("a", "x", "1"))
			}))
		}
		return nil
	})
	if got := l.read("a", "log"); err != nil || got != "one\ntwo\n" {
		t.Errorf("asked for %q: %v", got, err)
	}
}

func TestNoHostGoesByAFactThatCannotBeReadAgain(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	l.write("a", "leader", "old")
	err := l.afterWaiting(func(p *recipes.Play) error {
		leader, known := p.Fact(l.host[0], "leader", sh.Cmd("cat", l.path("a", "leader")))
		if known {
			p.Stage("follow", l.host, asRole(func(h *recipes.Host) { h.Do(l.word(h.Name, "follows", leader)) }))
		}
		return nil
	}, func() { l.remove("a", "leader") })
	if got := l.read("b", "follows"); err == nil || got == "old\n" {
		t.Errorf("b follows %q: %v", got, err)
	}
}

func TestFactsAreReadAgainInTheirAccounts(t *testing.T) {
	t.Parallel()
	testenv.NeedListed(t, "root", "sudo")
	l := newLab(t, "a", "b")
	for _, dir := range []string{filepath.Dir(l.dir), l.dir, l.path("b", "")} {
		err := os.Chmod(dir, 0o777)
		if err != nil {
			t.Fatal(err)
		}
	}
	l.host[1].Connection.Become.User = "nobody"
	l.write("b", "version", "1")
	probe := "printf %s $(id -un) $(" + sh.Cmd("cat", l.path("b", "version")) + ")"
	var seen [2]string
	err := l.afterWaiting(func(p *recipes.Play) error {
		var known bool
		seen[0], known = p.Fact(l.host[1], "login", probe)
		if known {
			p.Stage("first", l.host[:1], asRole(func(h *recipes.Host) { h.Do(l.word("a", "x", "1")) }))
			p.Stage("second", l.host[1:], asRole(func(h *recipes.Host) {
				h.Become()
				seen[1], _ = h.Fact("other", probe)
			}))
		}
		return nil
	}, func() { l.write("b", "version", "2") })
	if err != nil || seen != [2]string{"root2", "nobody2"} {
		t.Errorf("got %q: %v", seen, err)
	}
}

func TestFactsAreReadAgainAfterAStageOnAnotherHost(t *testing.T) {
	t.Parallel()
	for name, buildUsesFact := range map[string]bool{"independent": false, "built from the fact": true} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a", "b")
			l.write("a", "members", "root")
			err := l.afterWaiting(func(p *recipes.Play) error {
				members, known := p.Fact(l.host[0], "members", sh.Cmd("cat", l.path("a", "members")))
				if !known {
					return nil
				}
				input := map[bool]string{true: members, false: "source"}[buildUsesFact]
				var build recipes.Step
				p.Stage("build", l.host[1:], asRole(func(h *recipes.Host) { build = h.Task(l.word("b", "built", input)) }))
				if _, known := p.Result(build); known {
					p.Stage("add", l.host[:1], asRole(func(h *recipes.Host) { h.Do(l.word("a", "members", members+"+bob")) }))
				}
				return nil
			}, func() { l.write("a", "members", "root+alice") })
			got := l.read("a", "members")
			stopped := got == "root+alice" && strings.Contains(fmt.Sprint(err), "another run has changed the facts since this one read them")
			if stopped != buildUsesFact || !stopped && (err != nil || got != "root+alice+bob\n") {
				t.Errorf("got %q: %v", got, err)
			}
		})
	}
}

func TestHostThatHasFailedKeepsItsFactsAfterAWait(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	err := l.afterWaiting(func(p *recipes.Play) error {
		address, known := p.Fact(l.host[1], "address", "printf here")
		if known {
			p.Stage("work", l.host, asRole(func(h *recipes.Host) {
				h.Fact("healthy", sh.Cmd("test", h.Name, "=", "a"))
				h.Do(l.word(h.Name, "peer", address))
			})).MaxFail = recipes.Hosts(2)
		}
		return nil
	}, func() {})
	if got := l.read("a", "peer"); got != "here\n" {
		t.Errorf("got %q: %v", got, err)
	}
}

func TestFactOfADelegateIsNotReadAgainAfterItsChange(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b", "c")
	l.write("c", "state", "before")
	err := l.afterWaiting(func(p *recipes.Play) error {
		state, known := p.Fact(l.host[2], "state", sh.Cmd("cat", l.path("c", "state")))
		if !known {
			return nil
		}
		p.Stage("change", l.host[1:2], asRole(func(h *recipes.Host) { h.Task(l.word("c", "state", "after")).On(l.host[2]) }))
		var last recipes.Step
		p.Stage("more", l.host[1:2], asRole(func(h *recipes.Host) { last = h.Task(l.word("b", "x", "1")) }))
		if _, known := p.Result(last); known {
			p.Stage("use", l.host[:1], asRole(func(h *recipes.Host) { h.Do(l.word("a", "seen", state)) }))
		}
		return nil
	}, func() {})
	if got := l.read("a", "seen"); err != nil || got != "before\n" {
		t.Errorf("got %q: %v", got, err)
	}
}
