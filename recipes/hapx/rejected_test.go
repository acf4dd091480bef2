package hapx_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/hapx"
	"github.com/hrun-dev/hrun/recipes/recipestest"
)

// haproxy keeps its old port if it rejects the file, so that port must stay open.
func TestRejectedConfigurationLeavesFirewallAlone(t *testing.T) {
	inv := recipestest.Inventory(t, twoNodes)
	var old hapx.Recipe
	old.Firewall.Enabled = new(true)
	moved := old
	moved.Proxy.Bind = "*:8443"
	world := recipestest.SimulateAfter(t, recipestest.Build(t, inv, old), recipestest.Build(t, inv, moved))
	world.Fail("hapx-node01", "file /etc/haproxy/haproxy.cfg")
	world.Fail("hapx-node02", "file /etc/haproxy/haproxy.cfg")
	const rule = "tcp dport { 8443 }"
	if got := world.Apply(); strings.Contains(got, rule) {
		t.Errorf("the firewall was changed for a rejected file:\n%s", got)
	}
	if got := world.Apply(); !strings.Contains(got, rule) {
		t.Errorf("the firewall was not changed for an accepted file:\n%s", got)
	}
}
