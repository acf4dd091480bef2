//go:build lab

package hapx_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/duplicate"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

func TestLabSecondProxyFailsTheRun(t *testing.T) {
	active, _ := cluster.active(t)
	cluster.On(t, active, "haproxy -D -f /etc/haproxy/haproxy.cfg -p /run/second.pid")
	for _, run := range [][]string{{"hapx/verify"}, {"hapx", "-C"}, {"hapx"}} {
		events, code := cluster.Events(t, run...)
		failed := labtest.With(events, "failed")
		if code != 2 || len(failed) != 1 || failed[0] != active+": "+duplicate.Task {
			t.Errorf("%q: exit %d with the failures %q\n%s", run, code, failed, labtest.Failures(events))
		}
	}
	out, _ := cluster.apply(t)
	_, remedy, found := strings.Cut(out, "connections end, run: ")
	if !found {
		t.Fatalf("there is no remedy:\n%s", out)
	}
	remedy, _, _ = strings.Cut(remedy, "\n")
	cluster.On(t, active, remedy)
	cluster.Apply(t, "hapx", "--assert-idempotent")

	events, _ := cluster.Events(t, "hapx/verify")
	if !strings.Contains(labtest.Failures(events), "only a restart restores it") {
		t.Errorf("the health check does not explain the lost socket:\n%s", labtest.Failures(events))
	}
	cluster.On(t, active, "crm_resource --restart --resource haproxy-resource")
	cluster.Apply(t, "hapx/verify")
}
