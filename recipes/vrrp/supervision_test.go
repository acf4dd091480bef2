package vrrp_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vrrp"
)

func unsupervised(t *testing.T) *recipestest.World {
	inv := recipestest.Inventory(t, pair("", ""))
	return recipestest.SimulateAfter(t, recipestest.Build(t, inv, vrrp.Recipe{}), recipestest.Build(t, inv, vrrp.Recipe{NoSupervision: true}))
}

// The watchdog would miss the heartbeats after the reload, and keepalived its scripts before it.
func TestSupervisionIsRemovedAroundTheReload(t *testing.T) {
	const watchdog, scripts = "no vrrp-watchdog or vrrp-backends", "no scripts for the supervision"
	world := unsupervised(t)
	world.Prints("lb1", watchdog, "/usr/local/sbin/vrrp-watchdog\n")
	world.Prints("lb1", scripts, "/usr/libexec/keepalived/heartbeat\n")
	rest := world.Check()
	for _, step := range []string{watchdog, "-vrrp_script hrun_heartbeat", "handler reload keepalived", scripts} {
		var found bool
		_, rest, found = strings.Cut(rest, step)
		if !found {
			t.Fatalf("%q is missing, or too early:\n%s", step, world.Check())
		}
	}
}

func TestSupervisionStaysWhileSystemdWaitsForIt(t *testing.T) {
	world := unsupervised(t)
	world.Prints("lb2", "the supervision can be removed", "wrong armed\n")
	if done := world.Apply(); !strings.Contains(done, "failed: armed") || strings.Contains(done, "keepalived.conf") {
		t.Error(done)
	}
}
