package runner_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestEventsHaveTheCommandsOfARecipe(t *testing.T) {
	t.Parallel()
	secret := map[string]sh.Secret{"KEY": sh.NewSecret("hunter22")}
	for name, c := range map[string]struct {
		add  func(*recipes.Host)
		want report.Command
	}{
		"output": {
			func(h *recipes.Host) {
				h.Do(command.Run{Name: "x", Script: "echo hunter22; echo b >&2", SecretEnvironment: secret})
			},
			report.Command{Line: "echo (secret); echo b >&2", Stdout: "(secret)\n", Stderr: "b\n"},
		},
		"failure": {
			func(h *recipes.Host) { h.Do(command.Run{Name: "x", Script: "exit 4"}) },
			report.Command{Line: "exit 4", Status: 4},
		},
		"guard": {
			func(h *recipes.Host) { h.Do(command.Command{Name: "x", Script: "true", Unless: "exit 5"}) },
			report.Command{Line: "exit 5", Status: 5},
		},
		"reading": {
			func(h *recipes.Host) { h.Do(command.Read{Name: "x", Script: "exit 6"}) },
			report.Command{Line: "exit 6", Status: 6},
		},
		"handler": {
			func(h *recipes.Host) {
				h.Task(command.Run{Name: "x", Script: "true"}).Notify(h.Handler("y", command.Action{Script: "exit 7"}))
			},
			report.Command{Line: "exit 7", Status: 7},
		},
	} {
		l := newLab(t, "a")
		rec, _, _ := l.run(false, (&recipes.Play{}).Stage("s", l.host, recipes.RoleFunc(func(h *recipes.Host) error { c.add(h); return nil })))
		var got report.Command
		for _, e := range rec.events {
			if e.Command != nil {
				got = *e.Command
			}
		}
		if got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
