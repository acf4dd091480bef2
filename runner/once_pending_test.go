package runner_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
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

// dependentWork adds a change, and a migration that has to follow it.
type dependentWork func(h *recipes.Host, change, migrate tasks.Task)

func ifChanged(h *recipes.Host, change, migrate tasks.Task) {
	cause := h.Task(change)
	h.Task(migrate).IfChanged(cause)
}

func withHandler(h *recipes.Host, change, migrate tasks.Task) {
	migrating(h, h.Task(change), migrate.(command.Run).Script)
}

func inAfter(add dependentWork) dependentWork {
	return func(h *recipes.Host, change, migrate tasks.Task) {
		h.After(h.Task(command.Read{Name: "read", Script: "printf x"}), func(h *recipes.Host, r recipes.Result) error {
			if r.Stdout == "x" {
				add(h, change, migrate)
			}
			return nil
		})
	}
}

func TestOnceStageFindsPendingWorkOfAnyKind(t *testing.T) {
	t.Parallel()
	nothing := func(*recipes.Host) error { return nil }
	for name, add := range map[string]dependentWork{
		"in After":     inAfter(ifChanged),
		"nested After": inAfter(inAfter(ifChanged)),
		"namesakes in After": inAfter(func(h *recipes.Host, change, migrate tasks.Task) {
			ifChanged(h, command.Read{Name: "other", Script: "true"}, migrate)
			ifChanged(h, change, migrate)
		}),
		"notified in After": func(h *recipes.Host, change, migrate tasks.Task) {
			h.Handler("migrate", command.Action{Script: migrate.(command.Run).Script})
			inAfter(withHandler)(h, change, migrate)
		},
		"After in Try": func(h *recipes.Host, change, migrate tasks.Task) {
			h.Try(func(h *recipes.Host) error { inAfter(ifChanged)(h, change, migrate); return nil }).Always(nothing)
		},
		"in Rescue": func(h *recipes.Host, change, migrate tasks.Task) {
			h.Try(asRole(func(h *recipes.Host) { h.Do(command.Run{Name: "fail", Script: "false"}) }).On).
				Rescue(func(h *recipes.Host) error { ifChanged(h, change, migrate); return nil })
		},
		"Always in After": inAfter(func(h *recipes.Host, change, migrate tasks.Task) {
			h.Try(asRole(func(h *recipes.Host) { h.Do(command.Read{Name: "try", Script: "true"}) }).On).
				Always(func(h *recipes.Host) error { ifChanged(h, change, migrate); return nil })
		}),
		"delegated": inAfter(func(h *recipes.Host, change, migrate tasks.Task) {
			other := h.Host
			other.Name = "c"
			other.Connection.State = strings.TrimSuffix(other.Connection.State, h.Name) + other.Name
			cause := h.Task(change).On(other)
			h.Task(migrate).On(other).IfChanged(cause)
		}),
		"deferred": func(h *recipes.Host, change, migrate tasks.Task) {
			later := func(t tasks.Task) tasks.Task {
				build := func([]recipes.Answer) (recipes.Resolved, error) { return recipes.Resolved{Task: t}, nil }
				return recipes.Deferred{Name: t.String(), From: []inventory.Host{h.Host}, Source: "true", Make: build}
			}
			ifChanged(h, later(change), later(migrate))
		},
		"rolling update": func(h *recipes.Host, change, migrate tasks.Task) {
			h.RollingUpdate(&recipes.Rolling{Name: "deploy", After: []tasks.Task{migrate}})
			h.Do(change)
		},
		"rolling handler": func(h *recipes.Host, change, migrate tasks.Task) {
			withHandler(h, change, migrate)
			h.Handlers[0].Rolling = &recipes.Rolling{Name: "deploy"}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLab(t, "a", "b", "c")
			schema := func(p *recipes.Play) error {
				p.StageOnce("schema", l.host, asRole(func(h *recipes.Host) {
					script := sh.Lines(sh.Cmd("test", "!", "-e", l.path("a", "broken")), sh.Cmd("printf", h.Name)+" >>"+sh.Word(l.path("a", "log")))
					add(h, l.word("a", "schema", "1"), command.Run{Name: "migrate", Script: script})
				}))
				return nil
			}
			l.write("a", "broken", "")
			_, err := l.apply(t.Context(), runner.Options{Limit: "b"}, schema)
			if err == nil {
				t.Fatal("the migration has not failed")
			}
			l.remove("a", "broken")
			rec, sum := l.succeeds(true, schema)
			if b := sum.Hosts["b"]; b.Planned+b.Waiting == 0 {
				t.Errorf("the check has nothing for b: %s", rec.results())
			}
			for range 2 {
				result, err := l.client(runner.Options{}).Apply(t.Context(), recipe(schema))
				if got := l.read("a", "log"); err != nil || got != "b" || len(result.Warnings) > 0 {
					t.Errorf("migrated on %q; warnings: %v; error: %v", got, result.Warnings, err)
				}
			}
		})
	}
}

func TestOnceStageGoesToTheHostWithItsOwnCopy(t *testing.T) {
	t.Parallel()
	l := releases{newLab(t, "a", "b"), addHandler}
	deploy := func(version, limit string) error {
		_, err := l.apply(t.Context(), runner.Options{Limit: limit}, func(p *recipes.Play) error {
			p.StageOnce("deploy", l.host, asRole(func(h *recipes.Host) {
				addHandler(l, h, version)
				h.Do(l.word(h.Name, "deployed", version))
			}))
			return nil
		})
		return err
	}
	l.write("a", "locked-one", "")
	if deploy("one", "b") == nil {
		t.Fatal("the migration has not failed")
	}
	l.remove("a", "locked-one")
	err := errors.Join(deploy("two", "b"), deploy("three", ""), deploy("one", ""))
	l.expectText(fmt.Sprint(err, l.read("a", "deployed")), "<nil>three\n")
	l.expectMigrations("two three one")
}

func TestStandbyIsNotAskedForAPlainAfter(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	result, err := l.client(runner.Options{Dialers: via(holes{"b": true})}).Apply(t.Context(), recipe(func(p *recipes.Play) error {
		p.StageOnce("schema", l.host, asRole(func(h *recipes.Host) {
			h.After(h.Task(l.word("a", "first", "1")), func(h *recipes.Host, r recipes.Result) error {
				h.Do(command.Run{Name: "second", Script: sh.Cmd("echo", r.Stdout)})
				return nil
			})
		}))
		return nil
	}))
	if err != nil || len(result.Warnings) > 0 {
		t.Errorf("warnings: %q, error: %v", result.Warnings, err)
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

func TestOnceStagePrefersAHandlerToAConditionThatAfterMayNotAddAgain(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	steps := service{l: l}
	site := func(version, conf string) recipe {
		return func(p *recipes.Play) error {
			p.StageOnce("schema", p.Inventory.Hosts(), asRole(func(h *recipes.Host) {
				h.After(h.Task(command.Read{Name: "version", Script: sh.Cmd("printf", version)}), func(h *recipes.Host, r recipes.Result) error {
					if r.Stdout == "old" {
						schema := h.Task(l.word("a", "schema", "1"))
						h.Task(command.Run{Name: "convert", Script: "false"}).IfChanged(schema)
					}
					return nil
				})
				h.Task(l.word("a", "conf", conf)).Notify(h.Handler("migrate", command.Action{Script: steps.step("migrate", "true")}))
			}))
			return nil
		}
	}
	l.write("a", "broken", "migrate\n")
	_, onFirst := l.apply(t.Context(), runner.Options{}, site("old", "1"))
	_, onStandby := l.apply(t.Context(), runner.Options{Limit: "b"}, site("new", "2"))
	if onFirst == nil || onStandby == nil {
		t.Fatalf("the first runs have ended with %v and %v", onFirst, onStandby)
	}
	l.write("a", "broken", "")
	_, err := l.apply(t.Context(), runner.Options{}, site("new", "2"))
	if got := l.read("a", "log"); err != nil || got != "migrate\n" {
		t.Errorf("the log is %q; error: %v", got, err)
	}
}
