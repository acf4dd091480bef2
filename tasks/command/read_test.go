package command_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestReadConforms(t *testing.T) {
	taskstest.ConformInTurn(t, taskstest.Case{
		Setup: taskstest.Files(map[string]string{"/release": "2.4.1\n"}), InSync: true,
		Task: func(root string) tasks.Task {
			return command.Read{Name: "release", Script: "cat release", Directory: root, SecretEnvironment: map[string]sh.Secret{"HIDDEN": sh.NewSecret("hunter2")}}
		},
	})
}

func TestReadAddsNothingToItsScript(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h := taskstest.NewHost(t, kind, nil)
			for _, user := range []string{"", strings.TrimSpace(h.Run("id -un").Stdout)} {
				for _, status := range []string{"0", "1", "3"} {
					task := command.Read{
						Name: "a", Script: `printf '%s\n\n%s' "$PWD" "$PLAIN"; printf warning >&2; exit ` + sh.Script(status) + " # why",
						User: user, Directory: "/usr", Environment: map[string]string{"PLAIN": value},
					}
					want := taskstest.Result{Stdout: "/usr\n\n" + value, Stderr: "warning", Status: int(status[0] - '0')}
					if r := h.Run(task.Probe()); r != want {
						t.Errorf("%s, user %q: the result is %+v, want %+v", kind, user, r, want)
					}
				}
			}
		})
	}
}

func TestReadDoesNotRunInTheWrongPlace(t *testing.T) {
	h := taskstest.NewHost(t, "dash", nil)
	for _, task := range []command.Read{{User: "missing"}, {Directory: "/missing"}} {
		task.Name, task.Script = "a", "echo ran"
		if r := h.Run(task.Probe()); r.Status != 2 || r.Stdout != "" || !strings.Contains(r.Stderr, "missing") {
			t.Errorf("%#v: the result is %+v", task, r)
		}
	}
}

func TestReadPlansItsOutput(t *testing.T) {
	// A script may print what means something to the other tasks.
	for _, got := range []string{"", "2.4.1\n", "due\n", "no user\n"} {
		c, err := command.Read{Name: "a", Script: "true", User: "app"}.Plan(got)
		if err != nil || !c.Empty() || c.Output != got || c.Tentative == "" {
			t.Errorf("Plan(%q) = %+v, %v", got, c, err)
		}
	}
}
