package runner_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestStepOnAHostThatHasWorkOfItsOwn(t *testing.T) {
	t.Parallel()
	for name, targets := range map[string]map[string]int{
		"one way":    {"a": 1},
		"each other": {"a": 1, "b": 0},
		"itself":     {"a": 0, "b": 1},
	} {
		for _, inAfter := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, in After %t", name, inAfter), func(t *testing.T) {
				t.Parallel()
				l := newLab(t, "a", "b")
				build := everywhere(func(h *recipes.Host) {
					reload := h.Handler("reload", action{Name: "reload", Log: l.path(h.Name, "log")})
					read := h.Task(command.Read{Name: "read", Script: "echo 1"})
					delegate := func(h *recipes.Host, _ recipes.Result) error {
						if i, ok := targets[h.Name]; ok {
							// The state directory tells which host's shell runs the script.
							entry := l.word(h.Name, "entry", "1")
							entry.Do = sh.Lines(entry.remedy(), `echo "$hrun_state" >`+sh.Word(l.path(h.Name, "where")))
							h.Task(entry).On(l.host[i]).Notify(reload)
						}
						return nil
					}
					if inAfter {
						h.After(read, delegate)
					} else {
						h.AddError(delegate(h, recipes.Result{}))
					}
					h.Task(l.word(h.Name, "own", "1"))
				})
				rec, sum := l.succeeds(true, build)
				for owner := range targets {
					if sum.Hosts[owner].Planned != 3 {
						t.Errorf("check of %s: %s", owner, rec.on(owner))
					}
					l.expectNoFile(owner, "entry")
				}
				rec, sum = l.succeeds(false, build)
				for owner, i := range targets {
					if sum.Hosts[owner].Changed != 3 {
						t.Errorf("apply of %s: %s", owner, rec.on(owner))
					}
					l.expectText(l.read(owner, "where"), l.host[i].Connection.State+"\n")
					l.expectText(l.read(owner, "log"), "reload\n")
				}
				l.expectText(l.read("a", "own")+l.read("b", "own"), "1\n1\n")
				rec, sum = l.succeeds(false, build)
				if changes(sum) != 0 {
					t.Errorf("second apply: %s", rec.results())
				}
			})
		}
	}
}

func TestDelegatedResultIsTheOwners(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	l.succeeds(false, everywhere(func(h *recipes.Host) {
		other := l.host[map[string]int{"a": 1, "b": 0}[h.Name]]
		token := h.Task(l.appending(h.Name, "token", `basename "$hrun_state"`)).On(other)
		h.After(token, func(h *recipes.Host, r recipes.Result) error {
			h.Task(l.word(h.Name, "token", strings.TrimSpace(r.Stdout)))
			return nil
		})
	}))
	l.expectText(l.read("a", "token")+l.read("b", "token"), "state-b\nstate-a\n")
	l.expectText(l.read("a", "log")+l.read("b", "log"), "token\ntoken\n")
}

func TestConditionOfADelegatedTaskSurvivesItsFailure(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	build := everywhere(func(h *recipes.Host) {
		conf := h.Task(l.word(h.Name, "conf", "1"))
		if h.Name == "a" {
			h.Task(l.appending("a", "register", sh.Cmd("test", "-e", l.path("b", "well")))).On(l.host[1]).IfChanged(conf)
		}
	})
	if _, sum, err := l.recorded(false, build); err == nil || sum.Hosts["a"].Failed != 1 || sum.Hosts["b"].Failed != 0 {
		t.Errorf("%v %+v", err, sum.Hosts)
	}
	l.write("b", "well", "")
	l.succeeds(false, build)
	l.succeeds(false, build)
	l.expectText(l.read("a", "log"), "register\nregister\n")
}

func TestDelegatedRunIsNotRepeatedAfterALoss(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	_, sum, err := l.recorded(false, everywhere(func(h *recipes.Host) {
		if h.Name == "a" {
			h.Task(l.appending("a", "x", "kill -9 $$")).On(l.host[1]).Retry(3, time.Millisecond)
		}
		h.Task(l.word(h.Name, "own", "1"))
	}))
	if err == nil || sum.Hosts["a"].Failed != 1 {
		t.Errorf("%v %+v", err, sum.Hosts)
	}
	l.expectText(l.read("a", "log"), "x\n")
	l.expectNoFile("a", "own")
}
