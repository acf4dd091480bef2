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

// applyPlan applies a saved plan as the command does: it checks all hosts first.
func (l *lab) applyPlan(saved plan.Plan, build recipe) error {
	job, err := l.client(runner.Options{}).Prepare(l.t.Context(), build)
	if err == nil {
		_, err = job.ApplyPlan(l.t.Context(), saved)
	}
	return err
}

// eachWayToApply runs a test with Job.ApplyPlan, and with Plan.Approver alone.
func eachWayToApply(t *testing.T, test func(t *testing.T, l *lab, apply func(plan.Plan, recipe) error)) {
	t.Run("ApplyPlan", func(t *testing.T) {
		l := newLab(t, "a")
		test(t, l, l.applyPlan)
	})
	t.Run("Approver", func(t *testing.T) {
		l := newLab(t, "a")
		test(t, l, func(saved plan.Plan, build recipe) error {
			_, err := l.carry(saved, build)
			return err
		})
	})
}

func TestPlanApprovesUnknownWorkOnlyBelowAWaitingStep(t *testing.T) {
	t.Parallel()
	eachWayToApply(t, func(t *testing.T, l *lab, apply func(plan.Plan, recipe) error) {
		build := func(more ...tasks.Task) recipe {
			return everywhere(func(h *recipes.Host) {
				h.After(h.Task(command.Run{Name: "name", Script: "printf made"}), func(h *recipes.Host, r recipes.Result) error {
					h.Task(l.word("a", r.Stdout, "1"))
					return nil
				})
				h.Do(more...)
			})
		}
		saved := l.planned(build())
		if err := apply(saved, build()); err != nil {
			t.Error(err)
		}
		l.expectText(l.read("a", "made"), "1\n")
		if err := apply(saved, build(l.word("a", "extra", "1"))); !errors.As(err, new(*plan.StaleError)) {
			t.Errorf("with another task: %v", err)
		}
		l.expectNoFile("a", "extra")
	})
}

func TestPlanApprovesARollback(t *testing.T) {
	t.Parallel()
	eachWayToApply(t, func(t *testing.T, l *lab, apply func(plan.Plan, recipe) error) {
		build := everywhere(func(h *recipes.Host) {
			h.Try(asRole(func(h *recipes.Host) { h.Task(l.appending("a", "activate", "exit 1")) })).
				Rollback(asRole(func(h *recipes.Host) { h.Task(l.appending("a", "revert", "true")) }))
		})
		if err := apply(l.planned(build), build); !errors.As(err, new(*runner.TaskError)) || errors.As(err, new(*plan.StaleError)) {
			t.Error(err)
		}
		l.expectText(l.read("a", "log"), "activate\nrevert\n")
	})
}

func TestChangedGateMakesAPlanStale(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	build := func(gate sh.Script) recipe {
		return everywhere(func(h *recipes.Host) {
			h.RollingUpdate(&recipes.Rolling{Name: "web", Gate: []tasks.Task{l.appending("a", "gate", gate)}})
			h.Task(l.word("a", "conf", "1"))
		})
	}
	saved := l.planned(build("true"))
	if err := l.applyPlan(saved, build("echo other")); !errors.As(err, new(*plan.StaleError)) {
		t.Errorf("with another gate: %v", err)
	}
	l.expectNoFile("a", "conf")
	l.expectNoFile("a", "log")
	if err := l.applyPlan(saved, build("true")); err != nil {
		t.Error(err)
	}
	l.expectText(l.read("a", "conf")+l.read("a", "log"), "1\ngate\n")
}
