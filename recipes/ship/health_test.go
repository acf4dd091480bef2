//go:build linux

package ship

import (
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// look checks the release "new" once. The test's own process stands for that of the running release.
func look(t *testing.T, running string, settle time.Duration, check sh.Script) (printed string, holds bool) {
	t.Helper()
	host := `journalctl() { echo the log; }
readlink() { echo /opt/app/releases/` + running + `/files; }
systemctl() { case $4 in EnvironmentFiles) echo /opt/app/releases/new/environment ;; MainPID) echo $PPID ;; *) echo 0 ;; esac; }
`
	s := Service{Name: "app", Settle: settle, Within: time.Second, Health: condition.Command{Name: "ok", Script: check}}
	cmd := exec.CommandContext(t.Context(), "sh", "-c", host+string(healthy{service: s, release: "new"}.Look()))
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // as a wait does
	output, err := cmd.CombinedOutput()
	return string(output), err == nil
}

func TestHealthCheck(t *testing.T) {
	for _, c := range []struct {
		running string
		settle  time.Duration
		check   sh.Script
		want    string
		holds   bool
	}{
		{"new", 0, "true", "", true},
		{"new", 0, "echo refused; exit 1", "the log\nthe health check fails: refused\n", false},
		{"new", 0, "sleep 60", "the log\nthe health check has not finished in time\n", false},
		{"new", time.Hour, "true", "", false},
		{"old", 0, "true", "the process of another release is still running\n", false},
	} {
		got, holds := look(t, c.running, c.settle, c.check)
		if got != c.want || holds != c.holds {
			t.Errorf("%s prints %q, and holds: %t", c.check, got, holds)
		}
	}
}
