package runner_test

import (
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/ship"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestStrictPlanRunsOnlyTheRollbackThatItLists(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"listed": "old, restarted\n", "a rescue": "bad", "added by After": "bad", "from a result": "bad", "an earlier plan": "bad",
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("a", "current", "old")
			l.write("a", "previous", "old")
			current, previous := l.path("a", "current"), l.path("a", "previous")
			planned := false
			build := recipe(func(p *recipes.Play) error {
				var step recipes.Step
				p.Stage("look", l.host, asRole(func(h *recipes.Host) { step = h.Task(command.Read{Name: "previous", Script: sh.Cmd("cat", previous)}) }))
				r, known := p.Result(step)
				if !known {
					return nil
				}
				if planned && name == "from a result" { // the check before the run has had its value
					l.write("a", "previous", "other")
				}
				return p.On("a", asRole(func(h *recipes.Host) {
					restart := h.Handler("restart", command.Action{Script: "echo , restarted >>" + sh.Word(current)})
					revert := asRole(func(h *recipes.Host) {
						h.Task(file.Content{Path: current, Body: r.Stdout}).Notify(restart)
						h.Flush()
					})
					block := h.Try(asRole(func(h *recipes.Host) {
						h.Do(file.Content{Path: current, Body: "bad"}, command.Run{Name: "health", Script: "false"})
					}))
					switch name {
					case "a rescue":
						block.Rescue(revert)
					case "added by After":
						block.Rollback(asRole(func(h *recipes.Host) {
							h.After(step, func(h *recipes.Host, _ recipes.Result) error { return revert(h) })
						}))
					default:
						block.Rollback(revert)
					}
				}))
			})
			client := l.client(runner.Options{StrictPlan: true})
			saved, _, err := recipes.Must(client.Prepare(t.Context(), build)).Plan(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if name == "an earlier plan" {
				saved.Rollbacks = nil
			}
			planned = true
			_, err = recipes.Must(client.Prepare(t.Context(), build)).ApplyPlan(t.Context(), saved)
			if got := l.read("a", "current"); err == nil || got != want {
				t.Errorf("the release is %q, want %q; error %v", got, want, err)
			}
		})
	}
}

func TestRollbackDigestCoversTheWholeStep(t *testing.T) {
	type holding struct {
		tasks.Task
		More any
	}
	digest := func(more any, option string) string {
		play := recipestest.Build(t, recipestest.Inventory(t, "[web]\na\n"), everywhere(func(h *recipes.Host) {
			restart := h.Handler("restart", command.Action{Script: "true"})
			h.Try(asRole(func(h *recipes.Host) { h.Do(file.Content{Path: "/new"}) })).Rollback(asRole(func(h *recipes.Host) {
				first := h.Task(file.Absent{Path: "/new"})
				step := h.Task(holding{file.Content{Path: "/old"}, more}).On(inventory.Host{Name: "b"})
				switch option {
				case "if":
					step.IfChanged(first)
				case "notify":
					step.Notify(restart)
				case "ignore":
					step.IgnoreFailure()
				case "address":
					step.On(inventory.Host{Name: "b", Connection: inventory.Connection{Address: "127.0.0.2"}})
				}
			}))
		}))
		return runner.RollbackDigests(play)["3 -> b: file /old"]
	}
	for _, option := range []string{"if", "notify", "ignore", "address"} {
		if got := digest(nil, option); got == "" || got == digest(nil, "") || got != digest(nil, option) {
			t.Errorf("%s: digest %q", option, got)
		}
	}
	for _, more := range []any{func() {}, &struct{ sync.Mutex }{}} {
		if digest(more, "") != "" {
			t.Errorf("a task with a %T has a digest", more)
		}
	}
}

func TestRollbackDigestsOfAShippedService(t *testing.T) {
	service := ship.Service{Name: "app", Command: []string{"/bin/sh", "run"}, Files: map[string]string{"run": "sleep 9"}}
	const earlier = "history # Healthy releases, the latest first. Written by hrun, format 1.\nhistory aaaaaaaaaaaa-1\nrelease aaaaaaaaaaaa-1\nunit # old\n"
	for survey, want := range map[string]int{"": 4, earlier: 6} {
		known := recipes.Facts{"a": {"shipped releases of app": "machine x86_64\n" + survey}}
		play := recipestest.BuildKnowing(t, known, recipestest.Inventory(t, "[web]\na\n"), recipe(func(p *recipes.Play) error { return p.On("a", service) }))
		if got := runner.RollbackDigests(play); len(got) != want {
			t.Errorf("want %d digests: %q", want, got)
		}
	}
}
