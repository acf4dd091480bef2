package runner_test

import (
	"errors"
	"os"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// everywhere returns a recipe of one stage on all hosts.
func everywhere(build func(h *recipes.Host)) recipe {
	return func(p *recipes.Play) error { return p.On("all", asRole(build)) }
}

func asRole(build func(h *recipes.Host)) recipes.RoleFunc {
	return func(h *recipes.Host) error { build(h); return nil }
}

func adding(all ...tasks.Task) recipes.RoleFunc {
	return func(h *recipes.Host) error {
		for _, t := range all {
			h.Task(t)
		}
		return nil
	}
}

// word returns a task that keeps a word in a file of a host.
func (l *lab) word(host, file, want string) cell { return cell{Path: l.path(host, file), Want: want} }

// appending returns a task that appends its name to the host's log, and then runs more.
func (l *lab) appending(host, name string, more sh.Script) command.Run {
	return command.Run{Name: name, Script: sh.Lines("echo "+sh.Word(name)+" >>"+sh.Word(l.path(host, "log")), more)}
}

// recorded checks or applies a recipe, and returns what was reported.
func (l *lab) recorded(check bool, r recipe) (*record, report.Summary, error) {
	rec := &record{}
	opts := runner.Options{Reporter: rec}
	opts.Hurry(time.Millisecond)
	sum, err := l.play(l.t.Context(), check, opts, r)
	return rec, sum, err
}

// succeeds is like recorded, but ends the test if the run fails.
func (l *lab) succeeds(check bool, r recipe) (*record, report.Summary) {
	l.t.Helper()
	rec, sum, err := l.recorded(check, r)
	if err != nil {
		l.t.Fatalf("%v: %s", err, rec.results())
	}
	return rec, sum
}

func (l *lab) expectText(got, want string) {
	l.t.Helper()
	if got != want {
		l.t.Errorf("got  %q\nwant %q", got, want)
	}
}

func (l *lab) expectNoFile(host, file string) {
	l.t.Helper()
	if _, err := os.Stat(l.path(host, file)); !errors.Is(err, os.ErrNotExist) {
		l.t.Errorf("%s on %s should not exist: %v", file, host, err)
	}
}

func TestStopChangeStart(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	l.write("a", "service", "running\n")
	build := everywhere(func(h *recipes.Host) {
		h.Task(l.word("a", "service", "stopped"))
		h.Task(l.appending("a", "copy", sh.Cmd("cp", l.path("a", "service"), l.path("a", "seen"))))
		h.Task(l.word("a", "service", "running"))
	})
	rec, _ := l.succeeds(true, build)
	l.expectText(rec.results(), "cell service=planned command copy=planned cell service=waiting")
	rec, _ = l.succeeds(false, build)
	l.expectText(rec.results(), "cell service=changed command copy=changed cell service=changed")
	l.expectText(l.read("a", "seen")+l.read("a", "service"), "stopped\nrunning\n")
}

func TestOnStopsTheRunOnlyIfAllItsHostsFail(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b", "c")
	build := func(p *recipes.Play) error {
		return errors.Join(
			p.On("a,b", asRole(func(h *recipes.Host) {
				h.Task(command.Run{Name: "test", Script: sh.Cmd("test", "-e", l.path(h.Name, "well"))})
			})),
			p.On("c", asRole(func(h *recipes.Host) { h.Task(l.word("c", "later", "1")) })),
		)
	}
	if _, sum, err := l.recorded(false, build); err == nil || sum.Hosts["a"].Failed+sum.Hosts["b"].Failed != 2 {
		t.Errorf("%v %+v", err, sum.Hosts)
	}
	l.expectNoFile("c", "later")
	l.write("a", "well", "")
	if _, _, err := l.recorded(false, build); err == nil {
		t.Error("b has not failed")
	}
	l.expectText(l.read("c", "later"), "1\n")
}

func TestBlocksAndConditionsInSyncCostOneTrip(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	build := everywhere(func(h *recipes.Host) {
		conf := h.Task(l.word("a", "conf", "1"))
		h.Try(asRole(func(h *recipes.Host) {
			h.Task(l.appending("a", "migrate", "true")).IfChanged(conf)
			h.Task(l.word("a", "link", "1"))
		})).Rollback(asRole(func(h *recipes.Host) {
			h.Task(l.appending("a", "revert", "true"))
		})).Always(asRole(func(h *recipes.Host) { h.Task(l.word("a", "tidy", "1")) }))
		h.After(conf, func(*recipes.Host, recipes.Result) error { return nil })
		h.Task(l.word("a", "last", "1"))
	})
	l.succeeds(false, build)
	for _, check := range []bool{true, false} {
		rec, sum := l.succeeds(check, build)
		if a := sum.Hosts["a"]; a.Trips != 1 || a.Changed+a.Planned+a.Waiting != 0 {
			t.Errorf("check %t: %+v: %s", check, a, rec.results())
		}
	}
	l.expectText(l.read("a", "log"), "migrate\n")
}

func TestBlockInSyncDrainsNothing(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	build := everywhere(func(h *recipes.Host) {
		h.RollingUpdate(&recipes.Rolling{
			Name:   "web",
			Before: []tasks.Task{l.appending(h.Name, "drain", "true")},
			After:  []tasks.Task{l.appending(h.Name, "enable", "true")},
		})
		h.Try(asRole(func(h *recipes.Host) { h.Task(l.word(h.Name, "conf", "1")) })).
			Rollback(asRole(func(h *recipes.Host) { h.Task(l.appending(h.Name, "revert", "true")) }))
	})
	l.write("a", "conf", "1\n")
	l.succeeds(false, build)
	l.succeeds(false, build)
	l.expectNoFile("a", "log")
	l.expectText(l.read("b", "log"), "drain\nenable\n")
}

func TestIfChangedSurvivesAKilledShell(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	l.write("a", "die", "")
	die := sh.Word(l.path("a", "die"))
	build := everywhere(func(h *recipes.Host) {
		conf := h.Task(l.word("a", "conf", "1"))
		h.Task(command.Run{Name: "crash", Script: "if [ -e " + die + " ]; then rm " + die + "; kill -9 $$; exit 1; fi"})
		h.Task(l.appending("a", "migrate", "true")).IfChanged(conf)
	})
	if _, _, err := l.recorded(false, build); !errors.As(err, new(*runner.HostError)) {
		t.Fatalf("the host was not lost: %v", err)
	}
	l.expectText(l.read("a", "conf"), "1\n")
	l.expectNoFile("a", "log")
	rec, _ := l.succeeds(true, build)
	l.expectText(string(rec.find("command migrate").Result), "planned")
	l.succeeds(false, build)
	l.succeeds(false, build)
	l.expectText(l.read("a", "log"), "migrate\n")
}
