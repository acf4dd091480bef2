//go:build lab

package cluster_test

import (
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// interrupted returns parts that interrupt a failover, and expect the cluster to recover
// within seconds without another run.
func (c *cluster) interrupted() []part {
	ended := func(name, after string, by func(*testing.T, *exec.Cmd)) part {
		return part{name, func(t *testing.T) {
			come := func(e labtest.Event) bool { return e.Task == after && e.Worked() }
			c.Interrupt(t, come, func(run *exec.Cmd) { by(t, run) }, labtest.Failover("hapx")...)
			c.expectRecovered(t)
		}}
	}
	const standby, crash = "standby of the active node", "crash of the active machine"
	return []part{
		ended("standby interrupted", standby, signal(syscall.SIGINT)),
		ended("standby killed", standby, signal(syscall.SIGKILL)),
		ended("standby without a shell", standby, c.shells),
		ended("crash interrupted", crash, signal(syscall.SIGINT)),
		ended("crash killed", crash, signal(syscall.SIGKILL)),
	}
}

func signal(s syscall.Signal) func(t *testing.T, run *exec.Cmd) {
	return func(t *testing.T, run *exec.Cmd) {
		t.Helper()
		if err := run.Process.Signal(s); err != nil {
			t.Error(err)
		}
	}
}

// shells kills the run's shells on the nodes, so that only the processes of their connections remain
// to be watched.
func (c *cluster) shells(t *testing.T, _ *exec.Cmd) {
	t.Helper()
	for _, node := range []string{"hapx-node01", "hapx-node02"} {
		c.On(t, node, `for lock in /var/lib/hrun/lock; do
	for process in /proc/[0-9]*; do
		case $(readlink "$process/fd/9" 2>/dev/null) in "$lock") kill -9 "${process#/proc/}" ;; esac
	done
done`)
	}
}

// expectRecovered expects that within seconds nothing of a failover is left: no process
// and no file of it, no node in standby, and nothing that hapx/verify finds. A machine
// that was crashed takes its time to boot.
func (c *cluster) expectRecovered(t *testing.T) {
	t.Helper()
	traces := func() (all string) {
		for _, host := range []string{"busybox", "hapx-node01", "hapx-node02"} {
			out, err := c.Try(t, host, "find /run/hrun -mindepth 1 2>/dev/null; ps -eo args | grep '[/]run/hrun/\\|[c]url --disable\\|[i]p -o -ts'; true")
			if err != nil {
				out += err.Error()
			}
			all += out
		}
		out, _ := exec.CommandContext(t.Context(), "sh", "-c", "ls -d /run/hrun/hapx-*; ps -eo args | grep '[s]h /run/hrun/hapx-crash'").Output()
		return all + string(out)
	}
	labtest.Await(t, 30*time.Second, "nothing is left", func() (string, bool) { left := traces(); return left, left == "" })
	labtest.Await(t, 90*time.Second, "the cluster is healthy", func() (string, bool) {
		out, errs, code := c.Run(t, "apply", "hapx/verify")
		return out + errs, code == 0
	})
	if out := c.On(t, "hapx-node01", "crm_mon -1 --output-as=xml | grep 'standby=\"true\"' || true"); strings.TrimSpace(out) != "" {
		t.Errorf("in standby:\n%s", out)
	}
}
