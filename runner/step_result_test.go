package runner_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestRunKeepsItsOutputAndRunsOncePerApply(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	build := everywhere(func(h *recipes.Host) {
		h.After(h.Task(l.appending("a", "migrate", "printf out; printf err >&2")), func(h *recipes.Host, r recipes.Result) error {
			h.Task(l.word("a", "result", fmt.Sprint(r.Changed, " ", r.Stdout, " ", r.Stderr)))
			return nil
		})
	})
	rec, _ := l.succeeds(true, build)
	l.expectText(rec.results(), "command migrate=planned tasks after command migrate=waiting")
	l.expectNoFile("a", "log")
	l.succeeds(false, build)
	l.expectText(l.read("a", "log")+l.read("a", "result"), "migrate\ntrue out err\n")
	rec, _ = l.succeeds(false, build)
	l.expectText(rec.results(), "command migrate=changed cell result=ok")
	l.expectText(l.read("a", "log"), "migrate\nmigrate\n")
}

func TestRunIsRetriedAfterAFailureButNotAfterALoss(t *testing.T) {
	t.Parallel()
	for end, want := range map[sh.Script]string{"exit 1": "x\nx\nx\n", "kill -9 $$": "x\n"} {
		l := newLab(t, "a")
		_, _, err := l.recorded(false, everywhere(func(h *recipes.Host) {
			h.Task(l.appending("a", "x", end)).Retry(3, time.Millisecond)
		}))
		if got := l.read("a", "log"); err == nil || got != want {
			t.Errorf("%s: log %q, %v", end, got, err)
		}
	}
}

func TestReadsThatAddTasksShareTheirTrips(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	build := everywhere(func(h *recipes.Host) {
		for i := range 30 {
			name := fmt.Sprint("f", i)
			h.After(h.Task(command.Read{Name: name, Script: sh.Cmd("echo", fmt.Sprint(i))}), func(h *recipes.Host, r recipes.Result) error {
				h.Task(l.word("a", name, strings.TrimSpace(r.Stdout)))
				return nil
			})
		}
	})
	for _, changed := range []int{30, 0} {
		_, sum := l.succeeds(false, build)
		if a := sum.Hosts["a"]; a.Changed != changed || a.OK != 60-changed || a.Trips > 3 {
			t.Errorf("%+v", a)
		}
	}
}

func TestHostJoinsFromAResult(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "new")
	joiner := l.host[1]
	l.host = l.host[:1]
	build := func(p *recipes.Play) error {
		var create recipes.Step
		p.Stage("create", p.Inventory.Hosts(), asRole(func(h *recipes.Host) { create = h.Task(l.appending("a", "create", "printf new")) }))
		r, known := p.Result(create)
		if !known {
			return nil
		}
		p.Stage("set up", []inventory.Host{{Name: r.Stdout, Connection: joiner.Connection}}, asRole(func(h *recipes.Host) {
			h.Task(l.word(h.Name, "conf", "1"))
		}))
		return nil
	}
	rec, sum := l.succeeds(true, build)
	if a := sum.Hosts["a"]; a.Planned != 1 || a.Waiting != 1 || len(sum.Hosts) != 1 {
		t.Errorf("%+v: %s", sum.Hosts, rec.results())
	}
	rec, _ = l.succeeds(false, build)
	l.expectText(rec.results(), "command create=changed cell conf=changed")
	l.expectText(l.read("a", "log")+l.read("new", "conf"), "create\n1\n")

	l.remove("new", "conf")
	if err := l.applyPlan(l.planned(build), build); err != nil {
		t.Errorf("saved plan: %v", err)
	}
	l.expectText(l.read("a", "log")+l.read("new", "conf"), "create\ncreate\n1\n")
}

func TestSecretConcealedInAfterIsMasked(t *testing.T) {
	t.Parallel()
	const token = "s3cr3t-t0ken-value"
	l := newLab(t, "a")
	l.write("a", "token", token)
	rec, _, err := l.recorded(false, everywhere(func(h *recipes.Host) {
		read := sh.Cmd("cat", l.path("a", "token"))
		h.After(h.Task(command.Run{Name: "token", Script: read}), func(h *recipes.Host, r recipes.Result) error {
			h.Conceal(sh.NewSecret(r.Stdout))
			h.Task(l.word("a", "copy", r.Stdout))
			return nil
		})
		h.Task(command.Run{Name: "leak", Script: sh.Lines("printf 'bad token ' >&2", read+" >&2", "exit 1")})
	}))
	shown := fmt.Sprintf("%v %+v", err, rec.events)
	if strings.Contains(shown, token) || !strings.Contains(rec.find("command leak").Stderr, "bad token ") {
		t.Error(shown)
	}
	l.expectText(l.read("a", "copy"), token+"\n")
}
