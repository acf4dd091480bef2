//go:build lab

package cluster_test

import (
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// all returns the command that builds the cluster from scratch, with further arguments.
func all(args ...string) []string { return append([]string{"vm", "busybox", "hapx"}, args...) }

// broughtUp kills the runs that build the cluster at arbitrary points. Each continues the previous
// one, the last finishes, and together they do what check predicted.
func (c *cluster) broughtUp(t *testing.T) {
	random := soak.Random(t)
	c.foreseesMachines(t)
	kill := func(changes int) []string {
		pause := time.Duration(random.IntN(400)) * time.Millisecond
		events := c.Interrupt(t, func(e labtest.Event) bool {
			if e.Worked() {
				changes--
			}
			return changes == 0
		}, labtest.Kill(pause), all("--lock-wait", "5m")...)
		if failed := labtest.With(events, "failed"); len(failed) > 0 {
			t.Errorf("before it was killed, these failed: %q", failed)
		}
		changed := labtest.Worked(events)
		t.Logf("killed %s after %s", pause, changed[len(changed)-1])
		return changed
	}
	for range soak.Cases(1, 3) {
		kill(1 + random.IntN(3)) // while the machines are made
	}
	c.Apply(t, "vm", "--lock-wait", "5m")
	foreseen := c.foreseen(t)
	var changed []string
	for range soak.Cases(1, 4) {
		changed = append(changed, kill(1+random.IntN(12))...)
	}
	events, code := c.Events(t, all("--lock-wait", "5m")...)
	if code != 0 {
		t.Fatalf("the last run: exit %d\n%s", code, labtest.Failures(events))
	}
	expectForeseen(t, foreseen, append(changed, labtest.Worked(events)...), labtest.With(events, "ok"))
	c.Apply(t, all("--assert-idempotent")...)
	c.expectHealthy(t)
}

// foreseesMachines runs a check without any machines. It changes nothing, and their tasks wait.
func (c *cluster) foreseesMachines(t *testing.T) {
	t.Helper()
	out, errs, code := c.Run(t, append([]string{"apply"}, all("--check", "--exit-code")...)...)
	if code != 3 || !strings.Contains(out, "does not exist yet: stage machines will create it") || !strings.Contains(out, "  waiting=") || strings.Contains(out, "unreachable=1") {
		t.Errorf("check from nothing: exit %d\n%s%s", code, out, errs)
	}
	c.expectNoTraces(t)
}

// removed removes everything without a trace.
func (c *cluster) removed(t *testing.T) {
	c.Apply(t, "busybox/down", "vm/down", "--yes")
	c.expectNoTraces(t)
}

// expectNoTraces expects this machine to have nothing of the lab.
func (c *cluster) expectNoTraces(t *testing.T) {
	t.Helper()
	labtest.Await(t, 10*time.Second, "nothing of the lab is there", func() (string, bool) { // what was killed is reaped by its parent process
		look := exec.CommandContext(t.Context(), "sh", "-c", `grep -h hrun-$lab- /proc/[0-9]*/mountinfo 2>/dev/null | sort -u
grep -hE "hrun/$lab(/|$)" /proc/[0-9]*/cgroup 2>/dev/null
find /sys/fs/cgroup -maxdepth 3 -path "*/hrun/$lab"
find /var/lib/hrun/lab/$lab /run/netns/hrun-$lab-* /run/systemd/nspawn/propagate/hrun-$lab-* 2>/dev/null
grep -H "key $lab/" .hrun/known_hosts 2>/dev/null
find . -type f ! -path ./lab.yaml ! -path './.hrun/secrets/*' ! -path ./.hrun/.gitignore ! -path './state/*' ! -name 'test-login*' ! -name ssh_config
exit 0`)
		look.Dir, look.Env = c.Dir, append(look.Environ(), "lab="+c.Name)
		left, err := look.CombinedOutput()
		return string(left), err == nil && len(left) == 0
	})
}
