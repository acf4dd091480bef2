//go:build lab

package clustertest

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// processes prints what a restart or a reload of a daemon, or a move of the VIP, would change.
const processes = `pgrep -l -P 1 '^(corosync|pacemakerd|keepalived)$'
pgrep ` + ProxyProcesses + `
journalctl --unit=keepalived --unit=pacemaker --output=cat | grep -E 'Reloading|Entering|Result of (start|stop)'
true`

// Takeover applies the recipe to a cluster that an earlier build has made.
func (c Cluster) Takeover(t *testing.T) {
	onNodes := func(script string) string { return c.On(t, c.Nodes[0], script) + c.On(t, c.Nodes[1], script) }
	c.roles(t)
	before := onNodes(processes)
	t.Log(before)
	c.lossless(t, "the takeover", func() {
		c.Apply(t, c.Recipe, "--check")
		applied, code := c.Events(t, c.Recipe)
		t.Logf("changed: %q", labtest.With(applied, "changed"))
		if code != 0 || labtest.Total(applied).Changed == 0 {
			t.Fatalf("exit %d, want 0 and changes\n%s", code, labtest.Failures(applied))
		}
		onNodes(`find /etc/haproxy /etc/corosync /etc/keepalived -type f -exec touch {} + 2>/dev/null; true`)
		again, code := c.Events(t, c.Recipe)
		if sum := labtest.Total(again); code != 0 || sum.Changed != 0 || sum.Trips != 1 {
			t.Errorf("the second run: exit %d, %+v\n%s", code, sum, labtest.Findings(again))
		}
		c.Apply(t, c.Recipe+"/verify")
	})
	if after := onNodes(processes); after != before {
		t.Errorf("a daemon has restarted or reloaded, or the VIP has moved:\n%s\nbecame\n%s", before, after)
	}
}
