//go:build lab

package hapx_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/liveness"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

func TestLabDriftIsSeenExactlyAndCuredExactly(t *testing.T) {
	active, passive := cluster.active(t)
	pids := cluster.On(t, active, "pidof corosync; pidof pacemakerd")
	master := cluster.On(t, active, "pgrep -o "+liveness.Processes)
	worker := cluster.On(t, active, "pgrep -n "+liveness.Processes)

	cluster.On(t, active, "sed -i 's/timeout connect 4s/timeout connect 9s/' /etc/haproxy/haproxy.cfg")
	cluster.On(t, passive, "sed -i 's/timeout connect 4s/timeout connect 9s/' /etc/haproxy/haproxy.cfg")
	cluster.On(t, "hapx-node01", "crm configure show virtual-ip-resource | sed 's/interval=20s*/interval=33s/' >/tmp/vip && crm -F configure load update /tmp/vip && rm /tmp/vip && cibadmin -Q | grep -q 33s")
	cluster.On(t, passive, "systemctl disable pacemaker")

	es, code := cluster.Events(t, "hapx", "-C", "-D", "--exit-code")
	if code != 3 {
		t.Errorf("check: exit %d, want 3", code)
	}
	seen := labtest.With(es, "planned", "waiting", "failed")
	t.Logf("check foresees %q", seen)
	for _, want := range []string{active + ": file /etc/haproxy/haproxy.cfg", passive + ": file /etc/haproxy/haproxy.cfg"} {
		if !slices.Contains(seen, want) {
			t.Errorf("check does not foresee %q", want)
		}
	}
	for _, e := range es {
		if e.Result != "planned" {
			continue
		}
		for _, s := range e.Steps {
			t.Logf("%s: %s: %s: %s -> %s %s %s", e.Host, e.Task, s.Field, s.Was, s.Want, s.Diff, s.Expect)
		}
	}
	if n := len(seen); n != 5 { // two files, the reload on the active node, the unit, the cluster's configuration
		t.Errorf("check foresees %d tasks, want 5", n)
	}

	es, code = cluster.Events(t, "hapx")
	if changed := labtest.With(es, "changed"); code != 0 || !sameSet(changed, seen) {
		t.Errorf("apply: exit %d, changed %q, foreseen %q", code, changed, seen)
	}
	if now := cluster.On(t, active, "pidof corosync; pidof pacemakerd"); now != pids {
		t.Errorf("corosync or pacemaker was restarted: %q became %q", pids, now)
	}
	if now := cluster.On(t, active, "pgrep -o "+liveness.Processes); now != master {
		t.Errorf("haproxy was restarted, not reloaded: master %s became %s", master, now)
	}
	if now := cluster.On(t, active, "pgrep -n "+liveness.Processes); now == worker {
		t.Errorf("haproxy was not reloaded: its worker is still %s", worker)
	}
	if out, _ := cluster.Try(t, passive, "pgrep "+liveness.Processes); strings.TrimSpace(out) != "" {
		t.Errorf("haproxy was started where it must not run: %s", out)
	}
	if out, code := cluster.apply(t, "-C", "--exit-code"); code != 0 {
		t.Errorf("afterwards check exits %d:\n%s", code, out)
	}
}

// The passive node runs no haproxy to reload, and the rollback copy is hrun's own business.
func TestLabEditOnThePassiveNodeIsOneChange(t *testing.T) {
	_, passive := cluster.active(t)
	cluster.On(t, passive, "sed -i 's/timeout connect 4s/timeout connect 9s/' /etc/haproxy/haproxy.cfg")
	want := []string{passive + ": file /etc/haproxy/haproxy.cfg"}

	es, _ := cluster.Events(t, "hapx", "-C")
	if seen := labtest.With(es, "planned", "waiting", "failed"); !slices.Equal(seen, want) {
		t.Errorf("check foresees %q, want %q", seen, want)
	}
	es, code := cluster.Events(t, "hapx")
	if changed := labtest.With(es, "changed"); code != 0 || !slices.Equal(changed, want) {
		t.Errorf("apply: exit %d, changed %q, want %q", code, changed, want)
	}
}

func TestLabForeignObjectsAreLeftAlone(t *testing.T) {
	cluster.On(t, "hapx-node01", "crm configure primitive foreign ocf:heartbeat:Dummy op monitor interval=7s && crm_resource --wait")
	defer cluster.On(t, "hapx-node01", "crm resource stop foreign && crm_resource --wait && crm configure delete foreign")
	if out, code := cluster.apply(t, "-C", "--exit-code"); code != 0 {
		t.Errorf("check minds a foreign resource: exit %d\n%s", code, out)
	}
	cluster.On(t, "hapx-node01", "crm_attribute --name no-quorum-policy --update stop")
	cluster.converge(t)
	if out := cluster.On(t, "hapx-node01", "crm configure show foreign; crm_attribute --name no-quorum-policy --query"); !strings.Contains(out, "interval=7s") || !strings.Contains(out, "value=ignore") {
		t.Errorf("%s", out)
	}
}

func sameSet(a, b []string) bool {
	a, b = slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b))
	return slices.Equal(a, b)
}
