package cron

import (
	"errors"
	"os"
	"os/exec"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// Debian's busybox has no crond, but is called like that of other systems.
func TestCrondOfBusybox(t *testing.T) {
	testenv.NeedPrograms(t, "busybox")
	busybox, err := exec.LookPath("busybox")
	if err != nil {
		t.Fatal(err)
	}
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h := taskstest.NewHost(t, kind, nil)
			tools := t.TempDir()
			for _, tool := range []string{"readlink", "crond"} {
				if err := os.Symlink(busybox, tools+"/"+tool); err != nil {
					t.Fatal(err)
				}
			}
			r := h.Run("PATH=" + sh.Word(tools) + "\n" + backup.Probe()) // without a cron of this machine
			if _, err := backup.Plan(r.Stdout); !errors.Is(err, errUnread) {
				t.Errorf("%s: error is %v; %s", kind, err, r.Stderr)
			}
		})
	}
}
