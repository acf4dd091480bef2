//go:build soak

package faults_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/clustertest"
)

// releaseLimit is how long a node may keep a VIP that another has taken over, once a
// daemon has failed. It has to rejoin first.
const releaseLimit = time.Minute

// daemon is a program that must come back by itself.
type daemon struct {
	name    string
	pattern string // the arguments of pgrep that select all its processes
	unit    string // empty for haproxy, which may come back on another node
	in      func(layout) bool
	stays   bool // frozen, until a run resumes it: that does not affect clients
}

// daemonFaults kills and freezes each daemon.
func daemonFaults() (all []fault) {
	hapx := func(l layout) bool { return l.recipe == "hapx" }
	for _, d := range []daemon{
		{"haproxy", clustertest.ProxyProcesses, "", nil, false},
		{"corosync", "'^corosync$'", "corosync", hapx, false},
		{"pacemaker", "'^pacemaker'", "pacemaker", hapx, true},
		{"qdevice", "'^corosync-qdevic'", "corosync-qdevice", func(l layout) bool { return l.arbiter }, true},
		{"keepalived", "'^keepalived$'", "keepalived", func(l layout) bool { return l.recipe == "vrrp" }, false},
	} {
		all = append(all,
			fault{name: "killed_" + d.name, inject: d.signal(true), in: d.in, daemon: &d},
			fault{name: "frozen_" + d.name, inject: d.signal(false), in: d.in, daemon: &d},
		)
	}
	return all
}

// signal freezes or kills a daemon, which may have no process in the middle of a change.
// Undoing it starts nothing: that is up to the node, or to the next apply.
func (d daemon) signal(kill bool) func(*testing.T, *cluster, string) func() {
	return func(t *testing.T, c *cluster, node string) func() {
		send := func(name string) string { return "pkill -" + name + " " + d.pattern + "; [ $? -le 1 ]\n" }
		script := send("STOP") // or a process could clean up after its killed parent
		if kill {
			script += send("KILL")
		}
		c.Eventually(t, node, script)
		return func() { c.Eventually(t, node, send("CONT")) }
	}
}

// expectRecovery looks at the broken node before the fault. The function that it returns
// waits until the node has replaced the daemon, without hrun. Clients cannot tell, because
// a node with a dead cluster daemon goes on serving.
func (p *play) expectRecovery() (await func()) {
	d := p.fault.daemon
	if d == nil || d.unit == "" || d.stays && strings.HasPrefix(p.fault.name, "frozen_") {
		return func() {}
	}
	runs := "systemctl is-active --quiet " + d.unit + " && pgrep -r D,R,S " + d.pattern
	recovered := "! pgrep -r T " + d.pattern
	// The killed run's last script may still be stopping a node that leaves.
	if ran := p.Eventually(p.t, p.broken, runs+" || :"); strings.TrimSpace(ran) != "" && !p.round.after()["node3_removed"] {
		recovered += " && " + runs
	}
	return func() {
		back := p.steady(settleLimit, func() bool {
			_, err := p.Try(p.t, p.broken, recovered)
			return err == nil
		})
		p.note("%s is back: %v", d.name, back)
		// A keepalived that holds the VIPs is left alone until another router advertises.
		alone := d.name == "keepalived" && slices.Contains(p.holders()[p.observer.before[0]], p.broken) && !p.twice()
		if !back && !alone {
			p.fail("a daemon does not come back by itself")
		}
	}
}
