package runner_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// sharedSchema returns a recipe whose hosts share the files of a. A change of one must be followed by a migration, which
// fails as long as a has the file "broken".
func (l *lab) sharedSchema(version string, follow func(h *recipes.Host, change recipes.Step, script sh.Script)) recipe {
	return func(p *recipes.Play) error {
		p.StageOnce("schema", l.host, asRole(func(h *recipes.Host) {
			script := sh.Lines(sh.Cmd("test", "!", "-e", l.path("a", "broken")), sh.Cmd("printf", h.Name)+" >>"+sh.Word(l.path("a", "log")))
			follow(h, h.Task(l.word("a", "schema", version)), script)
		}))
		return nil
	}
}

func TestOnceStageGoesToTheHostWithItsPendingWork(t *testing.T) {
	t.Parallel()
	for name, follow := range map[string]func(*recipes.Host, recipes.Step, sh.Script){
		"handler": migrating,
		"condition": func(h *recipes.Host, change recipes.Step, s sh.Script) {
			h.Task(command.Run{Name: "migrate", Script: s}).IfChanged(change)
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a", "b", "c", "d")
			l.write("a", "broken", "")
			for _, host := range []string{"c", "d"} {
				_, err := l.apply(t.Context(), runner.Options{Limit: host}, l.sharedSchema(host, follow))
				if err == nil {
					t.Fatal("the migration has not failed")
				}
			}
			l.remove("a", "broken")
			final := l.sharedSchema("d", follow)
			rec, _ := l.succeeds(true, final)
			if planned := rec.on("c"); !strings.Contains(planned, "planned") {
				t.Errorf("the check has nothing for c: %s", rec.results())
			}
			for _, want := range []struct {
				log   string
				warns bool
			}{{"c", true}, {"cd", false}, {"cd", false}} {
				result, err := l.client(runner.Options{}).Apply(t.Context(), final)
				if got := l.read("a", "log"); err != nil || got != want.log || (len(result.Warnings) > 0) != want.warns {
					t.Errorf("migrated on %q, want %q; warnings: %v; error: %v", got, want.log, result.Warnings, err)
				}
			}
		})
	}
}

func migrating(h *recipes.Host, change recipes.Step, s sh.Script) {
	change.Notify(h.Handler("migrate", command.Action{Script: s}))
}

func TestStandbyThatCannotBeAskedGetsOneWarning(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	schema := l.sharedSchema("1", migrating)
	result, err := l.client(runner.Options{Dialers: via(holes{"b": true})}).Apply(t.Context(), schema, schema)
	if err != nil || len(result.Warnings) != 1 || !strings.HasPrefix(result.Warnings[0], "b: it is not known") {
		t.Errorf("warnings: %q, error: %v", result.Warnings, err)
	}
	result, err = l.client(runner.Options{Dialers: via(holes{"b": true})}).Check(t.Context(), schema, schema)
	if got := result.Hosts["b"].Unchecked; err != nil || got != 1 {
		t.Errorf("the check has %d unchecked tasks for b; error: %v", got, err)
	}
}

func TestStandbyIsAskedWithoutItsLock(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	l.owe("b", "another recipe's")
	l.while("b", func() {
		result, err := l.client(runner.Options{}).Apply(t.Context(), l.sharedSchema("1", migrating))
		if err != nil || len(result.Warnings) > 0 {
			t.Errorf("warnings: %q, error: %v", result.Warnings, err)
		}
	})
}

func TestOnceStagesWithOneHandlerFinishIt(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	schema := l.sharedSchema("1", migrating)
	l.write("a", "broken", "")
	_, _ = l.apply(t.Context(), runner.Options{Limit: "b"}, schema) // it fails
	l.remove("a", "broken")
	_, err := l.client(runner.Options{}).Apply(t.Context(), schema, schema)
	if got := l.read("a", "log"); err != nil || got != "b" {
		t.Errorf("migrated on %q: %v", got, err)
	}
}

func TestStandbyThatTakesOverIsWaitedFor(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	l.owe("b", "migrate")
	l.while("b", func() {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		stopsWaiting := report.Func(func(e report.Event) {
			if e.Kind == report.Progress && e.Host == "b" && strings.HasPrefix(e.Line, "held by ") {
				cancel()
			}
		})
		_, err := l.apply(ctx, runner.Options{Reporter: stopsWaiting, LockWait: time.Hour}, l.sharedSchema("1", migrating))
		if ctx.Err() == nil {
			t.Errorf("the run has not waited: %v", err)
		}
	})
}
