//go:build linux

package main

import (
	"context"
	_ "embed"
	"fmt"
	"net"
	"os"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/cmd/internal/bench/table"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

//go:embed testdata/hapx.sh
var hapxProbes string

// hapx creates the example's lab, and compares a run on both nodes with one ssh command
// that probes one node.
func hapx(t *trial) []table.Row {
	slot, err := labtest.Reserve()
	must(err)
	t.cleanup(func() error { slot.Release(); return nil })
	example, err := os.ReadFile("examples/hapx.yaml")
	must(err)
	inventory := func(port string) string {
		return t.write("*.yaml", strings.NewReplacer("lab: hapx", "lab: "+slot.Name, "22022", port,
			"ansible_connection: local", "ansible_connection: local\n          hrun_state: "+t.path("state"),
		).Replace(string(example)))
	}
	lab := inventory(slot.Port)
	down := []string{t.hrun, "apply", "vm/down", "--yes", "-i", lab}
	t.setUp(down...) // what a killed run has left
	t.cleanup(func() error {
		_, _, err := t.execute(context.WithoutCancel(t.ctx), down)
		return err
	})
	t.setUp(t.hrun, "apply", "vm", "busybox", "hapx", "-i", lab)
	key, err := labtest.Login(t.dir, "debian")
	must(err)
	known := t.path(".hrun/known_hosts")
	keys, err := os.ReadFile(known)
	must(err)

	compare := func(roundTrip time.Duration, goal float64) table.Row {
		_, port, err := net.SplitHostPort(t.delay("127.0.0.1:"+slot.Port, roundTrip))
		must(err)
		must(os.WriteFile(known, []byte(strings.ReplaceAll(string(keys), "]:"+slot.Port, "]:"+port)), 0o600))
		config := t.write("ssh_config", fmt.Sprintf(`Host busybox
 HostName 127.0.0.1
 Port %s
Host hapx-*
 ProxyJump busybox
Host *
 User debian
 IdentityFile %s
 IdentitiesOnly yes
 BatchMode yes
 UserKnownHostsFile %s
`, port, key, known))
		hrun := &contender{name: "hrun", command: []string{t.hrun, "apply", "hapx", "-i", inventory(port)}}
		ssh := &contender{name: "one `ssh` to one node", command: []string{
			"sh", "-c", `exec ssh -F "$0" hapx-node01 sudo sh <"$1"`, config, t.write("probes", hapxProbes),
		}}
		t.setUp(append(hrun.command, "--check", "--exit-code")...) // there is nothing to do
		t.race(hrun, ssh)
		return slower("`hapx` on two nodes, nothing to do"+over(roundTrip), hrun.wall(), ssh.wall(), goal)
	}
	return []table.Row{compare(0, 1.25), compare(farAway, 0)}
}
