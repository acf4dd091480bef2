package runner_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestManyHostsMeetAtABarrierWithFewForks(t *testing.T) {
	t.Parallel()
	names := make([]string, 200)
	for i := range names {
		names[i] = fmt.Sprint("h", i)
	}
	l := newLab(t, names...)
	sum, err := l.apply(t.Context(), runner.Options{Forks: 4}, everywhere(func(h *recipes.Host) {
		h.Task(command.Run{Name: "arrive", Script: ": >" + sh.Word(l.path("h0", h.Name))})
		h.Barrier("all")
		count := h.Task(command.Read{Name: "count", Script: "set -- " + sh.Word(l.path("h0", "")) + "/*; echo $#"})
		h.After(count, func(_ *recipes.Host, r recipes.Result) error {
			if strings.TrimSpace(r.Stdout) != "200" {
				return fmt.Errorf("only %q have arrived", r.Stdout)
			}
			return nil
		})
	}))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		if c := sum.Hosts[name]; c.Changed != 1 || c.OK != 1 {
			t.Fatalf("%s: %+v", name, c)
		}
	}
}

func TestBarriersInDifferentOrdersFail(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	_, sum, err := l.recorded(false, everywhere(func(h *recipes.Host) {
		for _, name := range map[string][]string{"a": {"x", "y"}, "b": {"y", "x"}}[h.Name] {
			h.Barrier(name)
		}
		h.Task(l.word(h.Name, "later", "1"))
	}))
	if err == nil || !strings.Contains(err.Error(), "different orders") || sum.Hosts["a"].Failed != 1 || sum.Hosts["b"].Failed != 1 {
		t.Errorf("%v %+v", err, sum.Hosts)
	}
	l.expectNoFile("a", "later")
	l.expectNoFile("b", "later")
}

func TestMaxFailStopsHostsAtABarrier(t *testing.T) {
	t.Parallel()
	for maxFail, want := range []string{"prepare\nrevert\ntidy\n", "prepare\ncommit\ntidy\nlater\n"} {
		l := newLab(t, "a", "b", "c")
		_, _, err := l.recorded(false, func(p *recipes.Play) error {
			p.Stage("s", p.Inventory.Hosts(), asRole(func(h *recipes.Host) {
				logs := func(name string) recipes.RoleFunc {
					return asRole(func(h *recipes.Host) { h.Task(l.appending(h.Name, name, "true")) })
				}
				h.Try(asRole(func(h *recipes.Host) {
					h.Task(l.appending(h.Name, "prepare", sh.Cmd("test", h.Name, "!=", "c")))
					h.Barrier("prepared")
					h.Task(l.appending(h.Name, "commit", "true"))
				})).Rollback(logs("revert")).Always(logs("tidy"))
				h.Task(l.appending(h.Name, "later", "true"))
			})).MaxFail = recipes.Hosts(maxFail)
			return nil
		})
		if !errors.As(err, new(*runner.TaskError)) || errors.As(err, new(*runner.StoppedError)) != (maxFail == 0) {
			t.Errorf("MaxFail %d: %v", maxFail, err)
		}
		l.expectText(l.read("a", "log"), want)
		l.expectText(l.read("b", "log"), want)
		l.expectText(l.read("c", "log"), "prepare\nrevert\ntidy\n")
	}
}

func TestBarrierDoesNotWaitForALostHost(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	build := everywhere(func(h *recipes.Host) {
		h.Task(l.appending(h.Name, "prepare", map[string]sh.Script{"a": "true", "b": "kill -9 $$"}[h.Name]))
		h.Barrier("prepared")
		h.Task(l.appending(h.Name, "commit", "true"))
	})
	rec, _ := l.succeeds(true, build)
	l.expectText(rec.on("b"), "command prepare=planned command commit=planned")
	if _, _, err := l.recorded(false, build); !errors.As(err, new(*runner.HostError)) {
		t.Errorf("b was not lost: %v", err)
	}
	l.expectText(l.read("a", "log"), "prepare\ncommit\n")
	l.expectText(l.read("b", "log"), "prepare\n")
}
