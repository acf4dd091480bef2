package systemd

import (
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// silent returns a host whose systemctl fails. The directories in /run show its init system.
func silent(t *testing.T, run string) *taskstest.Host {
	t.Helper()
	h := taskstest.NewHost(t, "dash", map[string]string{"systemctl": "echo 'Failed to connect to bus' >&2; exit 3"})
	h.Isolate("-m")
	if err := h.Run("mount -t tmpfs none /run && mkdir -p " + sh.Word("/run/"+run)).Err(); err != nil {
		t.Fatal(err)
	}
	return h
}

func asking() []tasks.Task {
	return []tasks.Task{
		Running("x"), Off("x"), backup, UnitFile{Name: backup.Name, Absent: true}, limits,
		DefaultTarget("multi-user.target"), Current{Unit: "x", Files: []string{"/etc/x"}},
	}
}

// That a host has no systemd is nothing that another task cures.
func TestWithoutSystemd(t *testing.T) {
	for run, want := range map[string]string{"openrc": "this host runs OpenRC, not systemd", "": "PID 1 is "} {
		h := silent(t, run)
		for _, task := range asking() {
			_, err := h.Plan(task)
			if final := (*tasks.FinalError)(nil); !errors.As(err, &final) || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: error is %v, want a final one with %q", task, err, want)
			}
		}
		if r := h.Run(Restart("x").Fits()); r.Status != 1 || !strings.Contains(r.Stderr, "systemd is not running on this host") {
			t.Errorf("a restart fits: %d, %s", r.Status, r.Stderr)
		}
	}
}

// Where systemd runs and does not answer, the probe must not pass for an answer.
func TestProbeFailsIfSystemdDoesNotAnswer(t *testing.T) {
	h := silent(t, "systemd/system")
	if err := h.Run(Restart("x").Fits()).Err(); err != nil {
		t.Error(err)
	}
	for _, task := range asking() {
		if r := h.Run(task.Probe()); r.Status != 3 || r.Stdout != "" {
			t.Errorf("probe of %s exited with %d and printed %q", task, r.Status, r.Stdout)
		}
	}
}
