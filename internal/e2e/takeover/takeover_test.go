//go:build lab && soak

// Package takeover_test applies hapx and vrrp to clusters that an earlier build has made.
package takeover_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/clustertest"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// commit is the last one whose recipes did not compare the daemons with their files.
const commit = "02efbcd0"

func TestSoakTakeover(t *testing.T) {
	earlier := build(t)
	for _, c := range []clustertest.Cluster{
		{Recipe: "hapx", Nodes: [2]string{"hapx-node01", "hapx-node02"}, VIP: "192.168.4.20"},
		{Recipe: "vrrp", Nodes: [2]string{"lb1", "lb2"}, VIP: "192.168.1.100"},
	} {
		t.Run(c.Recipe, func(t *testing.T) {
			c.Lab = labtest.Start(t, "../../../examples/"+c.Recipe+".yaml", "keepalived, nftables", "keepalived, logrotate, rsyslog, nftables")
			c.Page = "https://" + c.VIP + ":6443/healthz"
			labtest.Existing(c.Name, c.Inventory, c.Port, earlier).Apply(t, "busybox", c.Recipe)
			c.Takeover(t)
			c.OptionalSettings(t)
		})
	}
}

// build compiles the commit from the clone's history, and returns the path of its hrun.
func build(t *testing.T) string {
	dir := t.TempDir()
	const script = `git -c 'safe.directory=*' -C ../../.. archive "$1" | tar -xC "$2" &&
		go build -C "$2" -trimpath -buildvcs=false -o hrun ./cmd/hrun`
	cmd := exec.CommandContext(t.Context(), "sh", "-c", script, "sh", commit, dir)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("building %s: %v\n%s", commit, err, out)
	}
	return filepath.Join(dir, "hrun")
}
