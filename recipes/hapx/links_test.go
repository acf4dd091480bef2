package hapx_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes/hapx"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Pacemaker's own scheduler places a service that runs on the node a.
func TestPlacementFollowsTheLinks(t *testing.T) {
	testenv.NeedPrograms(t, "cibadmin")
	expectPlaces(t, "100", map[string]string{ // the main VIP, haproxy, the additional VIP
		"":                     "a a a",
		"a/eth0":               "b b b",
		"a/eth1":               "b b b",
		"b/eth0 b/eth1":        "a a a",
		"a/eth0 b/eth0":        "a a a",
		"a/eth1 b/eth1":        "a a a",
		"a/eth0 b/eth1":        "b b b",
		"a/eth1 b/eth0":        "a a a",
		"a/eth0 b/standby":     "a a a",
		"a/eth1 b/isolated":    "a a a",
		"a/eth0 a/eth1 b/eth1": "b b b",

		"a/eth0 a/eth1 a/isolated b/standby": "a a a",
	})
}

func TestLinksOutweighAnyStickiness(t *testing.T) {
	testenv.NeedPrograms(t, "cibadmin")
	for _, stickiness := range []string{"30000", "INFINITY"} {
		expectPlaces(t, stickiness, map[string]string{"": "a a a", "a/eth0": "b b b", "a/eth1": "b b b", "a/eth1 b/eth1": "a a -"})
	}
}

// expectPlaces takes the faults of the nodes, and where the resources must run then.
func expectPlaces(t *testing.T, stickiness string, places map[string]string) {
	p, err := buildLayout(t, "", `hapx: {nic: eth0, addresses: [{vip: 192.168.4.9/27, nic: eth1}], pacemaker: {stickiness: "`+stickiness+`"}}`)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	run := func(script sh.Script) string {
		cmd := exec.CommandContext(t.Context(), "sh", "-ec", string(script))
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "CIB_file="+filepath.Join(dir, "cib.xml"))
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return string(out)
	}
	c := configuration(t, p)
	c.Settle, c.NeedsQuorum = -1, false
	change, err := c.Plan(run("cibadmin --empty >cib.xml\n" + c.Probe()))
	if err != nil {
		t.Fatal(err)
	}
	run("set +e\n" + change.Script())
	if again, err := c.Plan(run(c.Probe())); err != nil || !again.Empty() {
		t.Fatalf("a second run plans %+v, %v", again, err)
	}
	run(`for id in a b; do cibadmin --create --scope nodes --xml-text "<node id='$id' uname='$id'/>"; done
crm_simulate -x cib.xml --node-up a --simulate --save-output one.xml
crm_simulate -x one.xml --node-up b --simulate --save-output both.xml`)
	for down, want := range places {
		script := sh.Script("cp both.xml cib.xml\n")
		for _, d := range strings.Fields(down) {
			node, fault, _ := strings.Cut(d, "/")
			name, value := "hrun-link-"+fault, "down"
			switch fault {
			case "standby":
				name, value = "standby", "on"
			case "isolated":
				name, value = "hrun-backends", "isolated"
			}
			script += sh.Cmd("crm_attribute", "--node", node, "--name", name, "--update", value) + "\n"
		}
		_, status, _ := strings.Cut(run(script+"crm_simulate -x cib.xml --simulate"), "Revised Cluster Status")
		var got []string
		for _, m := range regexp.MustCompile(`(?m)\):\s+(?:Started (\w)|Stopped)`).FindAllStringSubmatch(status, -1) {
			got = append(got, (m[1] + "-")[:1])
		}
		if !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("with %q down, the places are %v, want %s", down, got, want)
		}
	}
}

func TestDeadLinkFailsTheRunAfterItsChanges(t *testing.T) {
	world := recipestest.Simulate(t, recipestest.Build(t, recipestest.Inventory(t, twoNodes), hapx.Recipe{}))
	world.Prints("hapx-node02", "the interfaces of the VIPs are up", "link enp0s3.41 down\n")
	if done := world.Apply(); !strings.Contains(done, "cluster configuration") || !strings.Contains(done, "failed: enp0s3.41 is down on hapx-node02") {
		t.Error(done[max(0, len(done)-500):])
	}
}
