//go:build soak

package nodes_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/clustertest"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// Each step leaves two healthy nodes.
func TestSoakUnattended(t *testing.T) {
	l := start(t)
	l.Apply(t, "busybox", "hapx")
	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"refusals", l.refusals},
		{"overrides", l.overrides},
		{"unsaved configuration", l.unsaved},
		{"watchdog", l.watchdog},
		{"active node dies", l.activeDies},
		{"reboot with a new key", l.rebootsWithNewKey},
		{"two holders", l.twoHolders},
		{"boots alone", l.bootsAlone},
		{"three nodes", l.removesTheDead},
	} {
		if !t.Run(step.name, step.run) {
			return
		}
	}
}

const (
	soon  = "pacemaker: {maintenance_timeout: 5s}"
	never = "pacemaker: {maintenance_timeout: 1h}"
	holds = "ip -o address | grep -qF 192.168.4.20/"
)

func key(letter string) string { return "auth_key: " + strings.Repeat(letter, 128) }

// refused checks that a run fails with the message before it changes anything.
func (l trial) refused(t *testing.T, want string, args ...string) {
	t.Helper()
	if out, errs, code := l.Run(t, append([]string{"apply", "hapx"}, args...)...); code != 2 || !strings.Contains(out+errs, want) || strings.Contains(out, "  changed  ") {
		t.Errorf("exit %d, want 2 and %q:\n%s%s", code, want, out, errs)
	}
}

var firstFinding = regexp.MustCompile(`(?m)^failed .*\n  cause: .*\n(?:  .*\n)*?  hint: .*on (\S+), run: (.*)$|^failed .*\n  cause: .*`)

// firstStep checks the first finding of a recipe, and returns what its hint says to run.
func (l trial) firstStep(t *testing.T, recipe, want string) (host, command string) {
	t.Helper()
	out, errs, code := l.Run(t, "apply", recipe)
	m := firstFinding.FindStringSubmatch(out)
	if code == 0 || m == nil || !strings.Contains(m[0], want) || m[2] == "" {
		t.Fatalf("%s: exit %d, want a first finding %q with a command:\n%s%s", recipe, code, want, out, errs)
	}
	return m[1], m[2]
}

func (l trial) served(t *testing.T) {
	t.Helper()
	l.Eventually(t, "busybox", "curl -fsS -m 2 -o /dev/null "+statsPage)
}

// outage injects a fault, waits for the service, and logs what clients have seen.
func (l trial) outage(t *testing.T, what string, fault func()) labtest.Outage {
	t.Helper()
	clients := l.Watch(t, "busybox", statsPage, time.Second)
	fault()
	l.served(t)
	seen := clients.End(t)
	t.Logf("%s: %d of %d requests lost, at most %v between answers", what, seen.Lost, seen.Asked, seen.Longest.Round(time.Millisecond))
	return seen
}

// recovers boots all machines, and checks that one apply leaves one holder.
func (l trial) recovers(t *testing.T) {
	t.Helper()
	l.Apply(t, "vm")
	l.Apply(t, "hapx")
	active, passive := l.roles(t)
	l.On(t, active, holds)
	l.On(t, passive, "! "+holds)
	l.managed(t, 2)
	l.served(t)
}

func (l trial) roles(t *testing.T) (active, passive string) {
	t.Helper()
	if l.active(t, name(1)) == name(1) {
		return name(1), name(2)
	}
	return name(2), name(1)
}

func (l trial) refusals(t *testing.T) {
	changes := map[string]func(){
		"the key":           func() { l.nodes(t, first(2), key("a")) },
		"the transport":     func() { l.nodes(t, first(2), "corosync: {port: 5415}") },
		"the node list":     func() { l.nodes(t, first(3)) },
		"the quorum device": func() { l.nodes(t, first(2), "arbiter: busybox") },
	}
	_, passive := l.roles(t)
	for what, change := range changes {
		change()
		l.refused(t, "a change of "+what+" needs all nodes, but the limit leaves out", "--limit", name(1)+","+name(3))
	}
	l.nodes(t, first(3))
	l.refused(t, "the limit leaves out hapx-node01, hapx-node02", "--limit", name(3))
	l.On(t, passive, "systemctl stop pacemaker corosync")
	for what, change := range changes {
		change()
		l.refused(t, "a change of "+what+" needs all nodes, but corosync is stopped on "+passive)
	}
	l.nodes(t, first(2))
	l.recovers(t)
}

func (l trial) overrides(t *testing.T) {
	warns := func(want string) {
		t.Helper()
		if out := l.Apply(t, "hapx"); !strings.Contains(out, "warning: the service cannot fail over: "+want) {
			t.Errorf("no warning that %s:\n%s", want, out)
		}
	}
	active, passive := l.roles(t)
	l.On(t, passive, "crm_standby --lifetime reboot --update on")
	l.nodes(t, first(2), key("b"))
	l.killed(t, "handler restart corosync everywhere")
	l.Apply(t, "hapx")
	warns(passive + " is in standby")
	host, command := l.firstStep(t, "hapx/verify", "the service cannot fail over: "+passive+" is in standby")
	l.On(t, host, command)

	l.On(t, active, "crm_attribute --name maintenance-mode --update true")
	l.nodes(t, first(2), key("c"), soon)
	warns("an administrator has turned maintenance mode on")
	host, command = l.firstStep(t, "hapx/verify", "an administrator has turned maintenance mode on")
	l.On(t, host, command)
	l.recovers(t)
}

func (l trial) unsaved(t *testing.T) {
	const directory = " /var/lib/pacemaker/cib"
	l.On(t, name(2), "chmod 500"+directory+" && crm_attribute --name batch-limit --update 9")
	l.Eventually(t, name(2), "grep -q 'Disabling CIB disk writes' /var/log/pacemaker/pacemaker.log")
	l.On(t, name(2), "chmod 750"+directory+" && crm_attribute --name batch-limit --update 7")
	if out, _, code := l.Run(t, "apply", "hapx/verify"); code == 0 || !strings.Contains(out, "out of date since a write failed") {
		t.Errorf("verify exits %d:\n%s", code, out)
	}
	l.Apply(t, "hapx")
	l.On(t, name(2), "grep batch-limit"+directory+`/cib.xml | grep -q 'value="7"'`)
	l.Apply(t, "hapx/verify")
}

// ended waits until the node is out of maintenance mode.
func (l trial) ended(t *testing.T, node string) {
	t.Helper()
	l.Eventually(t, node, "said=$(cibadmin --query --scope crm_config) && ! echo $said | grep maintenance")
}

func (l trial) watchdog(t *testing.T) {
	active, passive := l.roles(t)
	l.nodes(t, first(2), key("d"), soon)
	l.killed(t, "handler enter maintenance mode")
	l.ended(t, passive)
	if out, _, code := l.Run(t, "apply", "hapx/upgrade"); code != 2 || !strings.Contains(out, "did not finish") {
		t.Errorf("the upgrade exits %d during an unfinished change:\n%s", code, out)
	}
	l.lossless(t, "after the watchdog")

	l.nodes(t, first(2), key("e"), "pacemaker: {maintenance_timeout: 20s}")
	l.killed(t, "handler enter maintenance mode")
	l.outage(t, "the active node dies in maintenance mode", func() {
		l.crash(t, active)
		l.ended(t, passive)
	})
	l.recovers(t)
}

func (l trial) activeDies(t *testing.T) {
	active, passive := l.roles(t)
	l.nodes(t, first(2), key("f"), never)
	l.killed(t, "handler enter maintenance mode")
	l.crash(t, active)
	l.Eventually(t, passive, "crm_mon -1 | grep -i offline")
	l.firstStep(t, "hapx/verify", "the service is down")
	host, command := l.firstStep(t, "hapx", "the service is down")
	l.On(t, host, command)
	l.served(t)
	l.recovers(t)
}

// The node that reboots has the new key, and its peer still runs with the old one.
func (l trial) rebootsWithNewKey(t *testing.T) {
	active, passive := l.roles(t)
	l.nodes(t, first(2), key("g"), soon)
	l.killed(t, "handler enter maintenance mode")
	l.ended(t, passive)
	l.crash(t, passive)
	l.Eventually(t, active, "crm_mon -1 | grep OFFLINE") // with fencing, only after that
	l.Apply(t, "vm")
	l.Eventually(t, passive, "journalctl -b -u hrun-maintenance | grep 'stays on: a node is offline, and another machine may hold'")
	l.On(t, passive, "! "+holds)
	l.On(t, active, holds)
	l.recovers(t)
}

func (l trial) twoHolders(t *testing.T) {
	_, passive := l.roles(t)
	l.On(t, passive, "systemctl stop pacemaker corosync && head -c 128 /dev/urandom >/etc/corosync/authkey && systemctl start corosync pacemaker")
	l.Eventually(t, passive, holds+" && pgrep "+clustertest.ProxyProcesses)
	l.recovers(t)
}

func (l trial) bootsAlone(t *testing.T) {
	alone := func() {
		l.crash(t, name(2))
		l.On(t, name(1), "systemctl stop pacemaker corosync && systemctl start corosync pacemaker")
		l.Eventually(t, name(1), "crm_mon -1 | grep 'Current DC: "+name(1)+".*WITHOUT quorum'")
	}
	alone()
	l.served(t)
	if out, _, _ := l.Run(t, "apply", "hapx/verify"); strings.Contains(out, "cancel_wait_for_all") || !strings.Contains(out, "may run resources anyway") {
		t.Errorf("verify:\n%s", out)
	}
	l.nodes(t, first(2), key("g"), "pacemaker: {quorum_policy: stop}")
	l.recovers(t)

	alone()
	host, command := l.firstStep(t, "hapx/verify", "the service is down")
	l.On(t, name(1), "! "+holds)
	l.On(t, host, command)
	l.served(t)
	l.recovers(t)

	active, passive := l.roles(t)
	l.crash(t, active)
	l.Eventually(t, passive, holds)
	l.recovers(t)
}

func (l trial) removesTheDead(t *testing.T) {
	l.nodes(t, first(3), key("g"), never)
	l.Apply(t, "hapx")
	l.On(t, name(1), "crm_resource -r haproxy-resource --move --node "+name(3)+" && crm_resource --wait && crm_resource -r haproxy-resource --clear")
	l.nodes(t, first(3), key("h"), never)
	l.killed(t, "handler enter maintenance mode")
	l.crash(t, name(3))
	l.Eventually(t, name(1), "crm_mon -1 | grep OFFLINE")
	l.firstStep(t, "hapx", "the service is down")
	l.nodes(t, first(3), key("h"), never, "removed: ["+name(3)+"]")
	l.Apply(t, "hapx")
	l.served(t)
	l.managed(t, 2)

	l.nodes(t, first(4), key("h"), "removed: ["+name(3)+"]")
	l.lossless(t, "2 to 3")
	l.nodes(t, first(4), key("h"), "removed: ["+name(3)+", "+name(4)+"]")
	l.refused(t, "the limit leaves out "+name(4), "--limit", name(1)+","+name(2))
	l.refused(t, "the limit leaves out "+name(1), "--limit", name(4))
	l.lossless(t, "3 to 2")
	l.managed(t, 2)
	for _, n := range first(2) {
		l.On(t, n, "! grep 'did not send monitor result' /var/log/pacemaker/pacemaker.log")
	}
}
