//go:build lab && soak

package managers_test

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// A move that fails, is killed or loses a node to a reboot after the old cluster has stopped brings that cluster back.
func TestSoakRollback(t *testing.T) {
	c := cluster{labtest.Start(t, "testdata/lab.yaml",
		"suite: bookworm", "suite: bookworm\n      packages: [nftables]",
		"    vrrp:\n", "    vrrp:\n      firewall: {enabled: true}\n", "    hapx:\n", "    hapx:\n      firewall: {enabled: true}\n")}
	c.Apply(t, "busybox", "vrrp")
	c.rollsBack(t, "vrrp", "hapx", mistake{proxy: "max_connections: 1000000", want: "given up on haproxy-resource on every node"})
	c.interrupted(t, "vrrp", "hapx", func(*exec.Cmd) { _, _ = c.Try(t, "node2", "systemctl reboot") }) // it may end the connection
	c.On(t, "node1", failedRestore)
	c.finishes(t, "vrrp", "hapx")

	c.rollsBack(t, "hapx", "vrrp", mistake{parameter: "router: {scripts: [{name: mine, command: /usr/bin/test -w /etc/passwd}]}"})
	c.interrupted(t, "hapx", "vrrp", func(run *exec.Cmd) { _ = run.Process.Kill() })
	c.finishes(t, "hapx", "vrrp")
}

// failedRestore leaves the unit as a slow restore of an earlier version did.
const failedRestore = `unit=/etc/systemd/system/hrun-move.service
printf '[Service]\nType=oneshot\nExecStart=/bin/false\n' >$unit && systemctl daemon-reload &&
! systemctl start hrun-move && rm $unit && systemctl daemon-reload && systemctl is-failed hrun-move`

// rollsBack moves with a mistake that no trial finds.
func (c cluster) rollsBack(t *testing.T, from, to string, m mistake) {
	t.Helper()
	undo := c.make(t, to, m)
	defer undo()
	events, code := c.Events(t, from+"/retire", to, "--yes")
	want := "the " + from + " cluster has been restored, and holds 192.168.4.18, 192.168.4.20 again"
	if code != 2 || !warns(events, want) {
		t.Fatalf("exit %d, want 2 and the warning %q:\n%s\n%+v", code, want, labtest.Failures(events), events[max(0, len(events)-4):])
	}
	if !slices.ContainsFunc(events, func(e labtest.Event) bool { return strings.Contains(e.Error+e.Stderr, m.want) }) {
		t.Errorf("the failures lack %q:\n%s", m.want, labtest.Failures(events))
	}
	c.restored(t, from)
}

// interrupted calls end while hrun sets the new cluster up.
func (c cluster) interrupted(t *testing.T, from, to string, end func(run *exec.Cmd)) {
	t.Helper()
	configured := func(e labtest.Event) bool { return e.Result == "changed" && e.Task == "file /etc/haproxy/haproxy.cfg" }
	c.Interrupt(t, configured, end, from+"/retire", to, "--yes")
	c.restored(t, from)
}

// restored checks that the nodes are as the old recipe has left them.
func (c cluster) restored(t *testing.T, recipe string) {
	t.Helper()
	for _, node := range nodes() {
		c.Eventually(t, node, "test ! -e /var/lib/hrun-move && test ! -e /etc/systemd/system/hrun-move.service")
	}
	c.works(t, recipe)
}

// finishes repeats the move after one that was interrupted.
func (c cluster) finishes(t *testing.T, from, to string) {
	t.Helper()
	events, code := c.Events(t, from+"/retire", to, "--yes")
	if code != 0 || !warns(events, "an earlier move did not finish") {
		t.Fatalf("exit %d, want 0 and a warning about the earlier move:\n%s", code, labtest.Failures(events))
	}
	c.restored(t, to)
	c.unchanged(t, from+"/retire", to, "--yes")
}

func warns(events []labtest.Event, text string) bool {
	return slices.ContainsFunc(events, func(e labtest.Event) bool { return strings.Contains(e.Warning, text) })
}
