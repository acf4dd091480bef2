//go:build lab

package cluster_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// expectRefusals expects every recipe to refuse a split cluster, with these texts and
// without a change.
func (c *cluster) expectRefusals(t *testing.T, wants ...string) {
	t.Helper()
	const change = "hapx -e hapx.pacemaker.stickiness=150 -e hapx.proxy.max_connections=999"
	for _, args := range soak.Sample(t, 2, change, change+" --limit "+first, change+" --limit "+second, "hapx/upgrade --limit "+second, "hapx/failover") {
		events, code := c.Events(t, strings.Fields(args)...)
		said := labtest.Failures(events)
		if changed := labtest.With(events, "changed"); code != 2 || len(changed) > 0 {
			t.Errorf("%s: exit %d, changed %q\n%s", args, code, changed, said)
		}
		for _, want := range wants {
			if !strings.Contains(said, want) {
				t.Errorf("%s: want %q in\n%s", args, want, said)
			}
		}
	}
}

// givenUp breaks haproxy.cfg on all nodes until pacemaker gives up, and expects one run
// to bring the service back.
func (c *cluster) givenUp(t *testing.T, nodes ...string) {
	t.Helper()
	for _, n := range nodes {
		c.On(t, n, "echo nonsense >>/etc/haproxy/haproxy.cfg")
	}
	c.On(t, first, "crm_resource --fail --resource haproxy-resource --node $(crm_resource --quiet --locate --resource haproxy-resource)")
	c.Eventually(t, first, "crm_resource --wait && crm_mon -1 --inactive | grep 'haproxy-resource.*Stopped'")
	if out := c.Apply(t, "hapx", "--check"); !strings.Contains(out, "resources are started") {
		t.Errorf("check does not foresee the restart:\n%s", out)
	}
	t.Log(c.Apply(t, "hapx"))
	c.expectConverged(t)
}
