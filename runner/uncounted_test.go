package runner_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// judged always runs its script, and counts as a change if that prints something.
type judged struct{ command.Run }

func (j judged) Plan(got string) (tasks.Change, error) {
	c, err := j.Run.Plan(got)
	c.Steps[0].Do = uncounted.Unless(c.Steps[0].Do, "grep -q .")
	return c, err
}

func TestOnlyWorkThatCountsNotifies(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		task           tasks.Task
		checked, apply string
	}{
		{command.Exec{Line: "true"}, "planned planned", "changed changed"},
		{command.Exec{Line: "true", Uncounted: true}, "ok ok", "ok ok"},
		{judged{command.Run{Name: "work", Script: "echo done"}}, "planned planned", "changed changed"},
		{judged{command.Run{Name: "none", Script: "true"}}, "planned planned", "ok ok"},
	} {
		l := newLab(t, "a")
		build := everywhere(func(h *recipes.Host) {
			h.Task(c.task).Notify(h.Handler("log", command.Action{Script: l.appending("a", "handled", "").Script}))
		})
		outcomes := func(check bool) string {
			rec, _ := l.succeeds(check, build)
			return strings.ReplaceAll(strings.TrimPrefix(rec.results(), c.task.String()+"="), "handler log=", "")
		}
		l.expectText(outcomes(true), c.checked)
		l.expectText(outcomes(false), c.apply)
		l.expectText(outcomes(true), c.checked) // no handler is left pending
		if handled := l.read("a", "log") == "handled\n"; handled != (c.apply == "changed changed") {
			t.Errorf("%s: the handler has run: %t", c.task, handled)
		}
		if err := l.applyPlan(l.planned(build), build); err != nil {
			t.Errorf("%s: saved plan: %v", c.task, err)
		}
	}
}

func TestDelegatedWorkThatNeverCountsDoesNotNotify(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	build := func(p *recipes.Play) error {
		hosts := p.Inventory.Hosts()
		p.Stage("s", hosts[:1], recipes.RoleFunc(func(h *recipes.Host) error {
			log := h.Handler("log", command.Action{Script: l.appending("a", "handled", "").Script})
			h.Task(command.Exec{Line: "true", Uncounted: true}).On(hosts[1]).Notify(log)
			return nil
		}))
		return nil
	}
	for _, check := range []bool{true, false} {
		if rec, _ := l.succeeds(check, build); !strings.HasSuffix(rec.results(), "handler log=ok") {
			t.Errorf("check %t: %s", check, rec.results())
		}
	}
	l.expectNoFile("a", "log")
}

func TestDelegatedWorkNotifiesOnlyIfItTurnsOutToCount(t *testing.T) {
	t.Parallel()
	for scripts, want := range map[string]string{"true": "", "echo done": "handled\n", "echo done,true": "handled\n", "true,echo done": "handled\n"} {
		l := newLab(t, "a", "b")
		l.succeeds(false, func(p *recipes.Play) error {
			hosts := p.Inventory.Hosts()
			p.Stage("s", hosts[:1], recipes.RoleFunc(func(h *recipes.Host) error {
				log := h.Handler("log", command.Action{Script: l.appending("a", "handled", "").Script})
				for script := range strings.SplitSeq(scripts, ",") {
					h.Task(judged{command.Run{Name: script, Script: sh.Script(script)}}).On(hosts[1]).Notify(log)
				}
				return nil
			}))
			return nil
		})
		if want == "" {
			l.expectNoFile("a", "log")
		} else {
			l.expectText(l.read("a", "log"), want)
		}
	}
}

func TestPendingHandlerOutlivesIdleWork(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	running := func(script sh.Script) recipe {
		return everywhere(func(h *recipes.Host) {
			h.Task(judged{command.Run{Name: "work", Script: script}}).Notify(h.Handler("log", command.Action{Script: l.appending("a", "handled", "").Script}))
		})
	}
	if _, _, err := l.recorded(false, running("exit 199")); err == nil {
		t.Fatal("the failure has gone unnoticed")
	}
	l.succeeds(false, running("true"))
	l.expectText(l.read("a", "log"), "handled\n")
}

func TestUncountedWorkHasItsResult(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	pipe := l.path("a", "pipe")
	daemon := command.Exec{Line: "mkfifo " + pipe + "; cat " + pipe + " & printf out", Shell: "/bin/sh", Uncounted: true}
	l.succeeds(false, everywhere(func(h *recipes.Host) {
		h.After(h.Task(daemon), func(h *recipes.Host, r recipes.Result) error {
			h.Task(l.word("a", "result", fmt.Sprint(r.Changed, " ", r.Stdout)))
			return nil
		})
		h.Task(command.Run{Name: "end", Script: ": >" + sh.Word(pipe)})
	}))
	l.expectText(l.read("a", "result"), "false out\n")
}

func TestSavedPlanRunsUncountedWork(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	build := everywhere(func(h *recipes.Host) {
		h.Task(command.Exec{Line: string(l.appending("a", "ran", "").Script), Shell: "/bin/sh", Uncounted: true})
	})
	saved := l.planned(build)
	l.expectNoFile("a", "log")
	if err := l.applyPlan(saved, build); err != nil {
		t.Fatal(err)
	}
	l.expectText(l.read("a", "log"), "ran\n")
}
