package runner_test

import (
	"errors"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type addedCheck struct{ Title, Was string }

func (c addedCheck) String() string { return c.Title }
func (addedCheck) Probe() sh.Script { return ":" }

func (c addedCheck) Plan(string) (change tasks.Change, err error) {
	change.Add(tasks.Step{Field: "port", Was: c.Was, Want: "new", Do: ":"})
	return change, nil
}

func TestPlanMayLackAnIdleCheckOfABuiltInRecipe(t *testing.T) {
	t.Parallel()
	const title = "corosync-qdevice has loaded its other settings"
	for check, applies := range map[addedCheck]bool{{title, "new"}: true, {title, "old"}: false, {"the user's own", "new"}: false} {
		l := newLab(t, "a")
		job := func(first ...tasks.Task) *runner.Job {
			return recipes.Must(l.client(runner.Options{StrictPlan: true}).Prepare(t.Context(), recipe(func(p *recipes.Play) error {
				p.Stage("s", l.host, asRole(func(h *recipes.Host) {
					h.Do(first...)
					h.Do(command.Run{Name: "work", Script: "true"})
				}))
				return nil
			})))
		}
		saved, _, err := job().Plan(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		_, err = job(check).ApplyPlan(t.Context(), saved)
		if applies && err != nil || !applies && !errors.As(err, new(*plan.StaleError)) {
			t.Errorf("%+v: %v", check, err)
		}
	}
}
