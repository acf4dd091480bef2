//go:build lab

package vrrp_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/duplicate"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// secondProxy starts haproxy by hand, beside the unit's. It overwrites the PID file, so only the unit tells
// which is managed. The run must still make its other repairs.
func secondProxy(t *testing.T, l pairOf) {
	pid := l.On(t, "lb2", "haproxy -D -f /etc/haproxy/haproxy.cfg -p /run/haproxy.pid >/dev/null 2>&1 && systemctl disable -q keepalived && cat /run/haproxy.pid")
	pid = strings.TrimSpace(pid)
	for _, recipe := range []string{"vrrp/verify", "vrrp"} {
		events, code := l.Events(t, recipe)
		failures := labtest.Failures(events)
		if code != 2 || !slices.Contains(labtest.With(events, "failed"), "lb2: "+duplicate.Task) || !strings.Contains(failures, "process "+pid+" listens on") {
			t.Errorf("%s: exit %d, want a failure for process %s:\n%s", recipe, code, pid, failures)
		}
	}
	l.On(t, "lb2", "systemctl is-enabled keepalived && kill -s USR1 "+pid+" && systemctl restart haproxy")
	l.Apply(t, "vrrp")
	l.well(t, "without the second haproxy")
}
