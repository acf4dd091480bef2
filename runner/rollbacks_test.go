package runner_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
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
