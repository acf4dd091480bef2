//go:build soak

package nodes_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/clustertest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const statsPage = "http://admin:admin@192.168.4.20:32700/"

// Each step starts from the cluster that the previous one has left.
func TestSoakChanges(t *testing.T) {
	l := start(t)
	l.Apply(t, "busybox")
	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"takeover", l.takeover},
		{"fencing", l.fencesNobody},
		{"active node leaves", l.activeLeaves},
		{"sizes", l.sizes},
		{"arbiter", l.sizesWithArbiter},
		{"restarts", l.restarts},
		{"shared arbiter", l.sharedArbiter},
	} {
		if !t.Run(step.name, step.run) {
			return
		}
	}
}

// first returns the names of the first n machines.
func first(n int) (names []string) {
	for i := range n {
		names = append(names, name(i+1))
	}
	return names
}

// resize keeps the first n machines as nodes, and removes the others.
func (l trial) resize(t *testing.T, n int, lines ...string) {
	l.nodes(t, first(all), append(lines, "removed: ["+strings.Join(first(all)[n:], ", ")+"]")...)
}

// lossless applies hapx, after one killed run for each of the given tasks. It fails
// if a request is lost or pacemaker stops a resource.
func (l trial) lossless(t *testing.T, what string, kills ...string) {
	t.Helper()
	const stops = "grep -Ec 'Result of stop operation for (virtual-ip|haproxy|foreign)' /var/log/pacemaker/pacemaker.log; [ $? -le 1 ]"
	active := l.active(t, name(1))
	before := l.On(t, active, stops)
	clients := l.Watch(t, "busybox", statsPage, 3*time.Second)
	for _, at := range kills {
		l.killed(t, at)
	}
	out := l.Apply(t, "hapx")
	l.On(t, active, "crm_resource --wait")
	seen := clients.End(t)
	t.Logf("%s: %d of %d requests lost, at most %v between answers", what, seen.Lost, seen.Asked, seen.Longest.Round(time.Millisecond))
	if after := l.On(t, active, stops); seen.Lost > 0 || after != before {
		t.Errorf("%s: %d requests lost; stop operations went from %q to %q\n%s", what, seen.Lost, before, after, out)
	}
	l.settled(t)
}

// managed checks that the cluster has all its votes and is out of maintenance mode.
func (l trial) managed(t *testing.T, votes int) {
	t.Helper()
	l.counts(t, fmt.Sprint("Expected votes: ", votes), fmt.Sprint("Total votes: ", votes))
	if known := l.On(t, name(1), "crm_node --list"); strings.Contains(known, "lost") {
		t.Errorf("pacemaker remembers a removed node:\n%s", known)
	}
	if properties := l.On(t, name(1), "cibadmin --query --scope crm_config"); strings.Contains(properties, "maintenance") {
		t.Errorf("maintenance mode is left:\n%s", properties)
	}
}

// announces checks the exit code and the output of check mode.
func (l trial) announces(t *testing.T, code int, want string) {
	t.Helper()
	if out, errs, got := l.Run(t, "apply", "hapx", "--check"); got != code || !strings.Contains(out+errs, want) {
		t.Errorf("check exits %d, want %d and %q:\n%s%s", got, code, want, out, errs)
	}
}

func (l trial) sizes(t *testing.T) {
	l.resize(t, 5)
	l.announces(t, 0, "the node list changes in maintenance mode: clients notice nothing")
	l.lossless(t, "2 to 5", "handler enter maintenance mode", "handler reload corosync")
	l.managed(t, 5)
	l.resize(t, 3)
	l.lossless(t, "5 to 3")
	l.managed(t, 3)
	l.resize(t, 5)
	l.lossless(t, "3 to 5")
	l.managed(t, 5)
	l.resize(t, 2)
	l.lossless(t, "5 to 2", "unit corosync", "corosync node list")
	l.managed(t, 2)
}

func (l trial) fencesNobody(t *testing.T) {
	for _, n := range first(4) {
		l.On(t, n, "printf %s "+sh.Quote(agent)+" >/usr/sbin/fence_hruntest && chmod 755 /usr/sbin/fence_hruntest")
	}
	for _, to := range []struct {
		nodes   int
		setting string
	}{{2, "wait_for_all: false"}, {4, "crypto_hash: sha512"}, {2, "crypto_hash: sha256"}} {
		l.resize(t, to.nodes, "corosync: {"+to.setting+"}",
			"pacemaker: {fencing: [{id: power, agent: fence_hruntest, nodes: ["+strings.Join(first(to.nodes), ", ")+"]}]}")
		l.lossless(t, fmt.Sprintf("to %d with %s and fencing", to.nodes, to.setting))
		l.managed(t, to.nodes)
	}
	for _, n := range first(4) {
		l.On(t, n, "! cat /var/log/fence_hruntest.log")
	}
}

func (l trial) activeLeaves(t *testing.T) {
	l.resize(t, 3, "pacemaker: {absent: [power]}")
	l.Apply(t, "hapx")
	l.On(t, name(1), "crm_resource -r haproxy-resource --move --node "+name(3)+" && crm_resource --wait && crm_resource -r haproxy-resource --clear")
	l.resize(t, 2)
	l.announces(t, 0, "a removed node runs resources, which move to another node")
	clients := l.Watch(t, "busybox", statsPage, time.Second)
	l.Apply(t, "hapx")
	t.Logf("%+v", clients.End(t))
	l.On(t, name(3), "! pgrep "+clustertest.ProxyProcesses+" && ! ip -o address | grep -F 192.168.4.20/")
	l.managed(t, 2)
}

func (l trial) sizesWithArbiter(t *testing.T) {
	for _, to := range []struct{ nodes, votes int }{{2, 3}, {5, 9}, {2, 3}} {
		l.resize(t, to.nodes, "arbiter: busybox")
		l.lossless(t, fmt.Sprintf("to %d and an arbiter", to.nodes))
		l.managed(t, to.votes)
	}
}

func (l trial) restarts(t *testing.T) {
	const arbiter = "arbiter: busybox"
	const links = "corosync: {crypto_cipher: aes128, links: [{addresses: {hapx-node01: 10.77.0.1, hapx-node02: 10.77.0.2}}]}"
	l.nodes(t, first(2), arbiter, links)
	l.announces(t, 2, "no interface has the address 10.77.0.1")
	for i, n := range first(2) {
		l.On(t, n, fmt.Sprintf("ip address add 10.77.0.%d/24 dev enp0s3.41 && ip address add 192.168.4.%d/27 dev enp0s3.41", i+1, i+26))
	}
	l.announces(t, 0, "corosync restarts in maintenance mode: clients notice nothing")
	l.lossless(t, "a cipher and a second link", "corosync transport", "handler restart corosync everywhere")
	l.managed(t, 3)
	l.Eventually(t, name(1), "[ $(corosync-cfgtool -s | grep -cw connected) = 2 ]")

	l.Edit(t, "192.168.4.21/", "192.168.4.26/", "192.168.4.22/", "192.168.4.27/")
	l.lossless(t, "new addresses")
	l.managed(t, 3)
	l.On(t, name(1), "corosync-cfgtool -s | grep -F 192.168.4.26")

	for i, n := range first(2) {
		l.On(t, n, fmt.Sprintf("ip address add fd77::%d/64 dev enp0s3.41 nodad", i+1))
	}
	l.nodes(t, first(2), links, "vip_networks: [192.168.4.0/27]")
	l.Edit(t, "192.168.4.21/27", "fd77::1/64", "192.168.4.22/27", "fd77::2/64")
	l.lossless(t, "IPv6 addresses, and no arbiter")
	l.managed(t, 2)
	l.On(t, name(1), "corosync-cfgtool -s | grep -F fd77::1")
	l.nodes(t, first(2), arbiter, links)
	l.lossless(t, "IPv4 addresses and the arbiter again")

	l.On(t, name(1), "crm_attribute --name maintenance-mode --update true")
	l.Edit(t, "cluster: haproxy-cluster", "cluster: renamed")
	l.nodes(t, first(2), arbiter, "auth_key: "+strings.Repeat("k", 128))
	// The arbiter rejects the new name until a late stage. The next run must reach it, even once the nodes have rejoined.
	l.killed(t, "handler restart corosync everywhere")
	l.Eventually(t, name(1), "crm_mon -1 | grep -q 'Online: . hapx-node01 hapx-node02 .'")
	l.lossless(t, "a new key and name, in an administrator's maintenance mode")
	l.On(t, name(1), `[ "$(crm_attribute --name maintenance-mode --query --quiet)" = true ] && crm_attribute --name maintenance-mode --delete`)
	l.managed(t, 3)
}

// sharedArbiter builds a second cluster from the spare machines.
func (l trial) sharedArbiter(t *testing.T) {
	l.Edit(t, "    # Parameters of the vm recipe", "    hapx_spares: {cluster: spares, vip: 192.168.4.19/27, arbiter: busybox}\n    # Parameters of the vm recipe")
	l.Apply(t, "hapx", "hapx@spares")
	l.Apply(t, "hapx", "hapx@spares", "--assert-idempotent")
	if clients := l.On(t, "busybox", "corosync-qnetd-tool -l"); strings.Count(clients, "Cluster ") != 2 || strings.Count(clients, "Node ID") != all {
		t.Errorf("want five nodes in two clusters:\n%s", clients)
	}
	l.managed(t, 3)
}
