//go:build soak

package nodes_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/clustertest"
	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

const vip = "192.168.4.20"

// fenced is a cluster of two nodes that can power each other off.
type fenced struct {
	trial
	*pdu
}

// Each step leaves two healthy nodes, and must account for every node that is fenced.
func TestSoakFencing(t *testing.T) {
	l := start(t)
	l.fencing = "fencing: [{id: power, agent: fence_hruntest, nodes: [" + strings.Join(first(2), ", ") + "]}]"
	f := fenced{l, l.powered(t, first(2))}
	l.nodes(t, first(2))
	l.Apply(t, "busybox", "hapx", "hapx/verify")
	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"refusals", f.refusals},
		{"frozen proxy", f.frozenProxy},
		{"moved VIP", f.movedVIP},
		{"watchdog", f.activeIsFenced(f.watchdog)},
		{"reboot with a new key", f.passiveIsFenced(f.rebootsWithNewKey)},
		{"device does not answer", f.deviceIsDead},
		{"healthy node wins", f.activeIsFenced(f.healthyNodeWins)},
		{"dead link wins", f.deadLinkWins},
		{"arbiter", f.activeIsFenced(f.arbiterDecides)},
		{"second link", f.secondLink},
	} {
		if !t.Run(step.name, func(t *testing.T) { step.run(t); f.saw(t) }) {
			return
		}
	}
}

func (f fenced) activeIsFenced(step func(*testing.T)) func(*testing.T) {
	return func(t *testing.T) {
		active, passive := f.roles(t)
		step(t)
		f.saw(t, passive+" fences "+active)
	}
}

func (f fenced) passiveIsFenced(step func(*testing.T)) func(*testing.T) {
	return func(t *testing.T) {
		active, passive := f.roles(t)
		step(t)
		f.saw(t, active+" fences "+passive)
	}
}

// A stop that failed would get the node fenced.
func (f fenced) frozenProxy(t *testing.T) {
	active, _ := f.roles(t)
	seen := f.outage(t, "frozen proxy", func() { f.On(t, active, "pkill -STOP "+clustertest.ProxyProcesses) })
	if seen.Longest > 30*time.Second {
		t.Errorf("clients waited for %v", seen.Longest)
	}
	f.On(t, active, "pkill -STOP "+clustertest.ProxyProcesses+"; crm_standby -v on && timeout 60 crm_resource --wait && ! pgrep "+clustertest.ProxyProcesses+" && crm_standby -D")
	f.recovers(t)
}

// After a restart, pacemaker no longer knows the old address.
func (f fenced) movedVIP(t *testing.T) {
	f.nodes(t, first(2), key("a"))
	f.lossless(t, "a new key")
	for _, move := range [][2]string{{vip, "192.168.4.17"}, {"192.168.4.17", vip}} {
		f.Edit(t, "vip: "+move[0], "vip: "+move[1])
		f.Apply(t, "hapx", "hapx/verify")
		if old, now := f.holders(t, move[0], first(2)...), f.holders(t, move[1], first(2)...); len(old) != 0 || len(now) != 1 {
			t.Errorf("%s is on %q, and %s on %q", move[0], old, move[1], now)
		}
	}
}

// The watchdog ends maintenance mode, but nothing moves until someone confirms that the
// node is off.
func (f fenced) deviceIsDead(t *testing.T) {
	active, passive := f.roles(t)
	f.hear()
	defer f.hear(first(2)...)
	f.nodes(t, first(2), key("i"), "pacemaker: {maintenance_timeout: 15s, fencing_timeout: 10s}")
	f.killed(t, "handler enter maintenance mode")
	f.crash(t, active)
	f.ended(t, passive)
	f.Eventually(t, passive, "stonith_admin --history "+active+" --verbose | grep failed")
	f.On(t, passive, "! "+holds)
	if out, _, _ := f.Run(t, "apply", "hapx/verify"); !strings.Contains(out, active+" could not be fenced") {
		t.Errorf("verify does not report the failed attempt:\n%s", out)
	}
	host, command := f.firstStep(t, "hapx/verify", "the service is down: "+active+" is unreachable; "+active+" has not been fenced")
	f.On(t, host, command)
	f.served(t)
	f.On(t, passive, "for request in "+requests+"/*; do echo confirmed >$request; done")
	f.recovers(t)
	f.On(t, passive, "stonith_admin --cleanup --history "+active)
}

func (f fenced) healthyNodeWins(t *testing.T) {
	f.nodes(t, first(2), key("i"))
	f.warnsOfRace(t, true)
	active, passive := f.roles(t)
	f.hear(passive)
	defer f.hear(first(2)...)
	f.outage(t, "dead link", func() { f.ip(t, active, "link set "+nic+" down") })
	f.recovers(t)
}

func (f fenced) warnsOfRace(t *testing.T, want bool) {
	t.Helper()
	if out := f.Apply(t, "hapx"); strings.Contains(out, "can fence the healthy one") != want {
		t.Errorf("a warning of the fence race is expected: %v\n%s", want, out)
	}
}

// The winner cannot serve. The loser boots, and fences it in turn.
func (f fenced) deadLinkWins(t *testing.T) {
	active, passive := f.roles(t)
	f.cable(t, "busybox", active, "10.78.0.")
	f.ip(t, "busybox", "route add "+f.Host(t, active).Address.Addr().String()+" via 10.78.0.2")
	f.hear(active)
	f.ip(t, active, "link set "+nic+" down")
	f.Eventually(t, active, "crm_mon -1 | grep OFFLINE && crm_mon -1A | grep ': down'")
	f.saw(t, active+" fences "+passive)
	out, _, code := f.Run(t, "apply", "hapx/verify")
	if want := "the service is down: the interface of a VIP is down on " + active + ", and " + passive + " is unreachable"; code == 0 || !strings.Contains(firstFinding.FindString(out), want) {
		t.Errorf("verify exits %d, want %q first:\n%s", code, want, out)
	}
	f.hear(first(2)...)
	f.outage(t, "the fenced node boots", func() { f.Apply(t, "vm") })
	f.saw(t, passive+" fences "+active)
	f.ip(t, "busybox", "link delete "+spare)
	f.recovers(t)
}

// The node without a link has no quorum, so it does not even ask.
func (f fenced) arbiterDecides(t *testing.T) {
	f.nodes(t, first(2), key("i"), "arbiter: busybox")
	f.warnsOfRace(t, false)
	active, passive := f.roles(t)
	f.hear(active)
	f.outage(t, "dead link, with an arbiter", func() {
		f.ip(t, active, "link set "+nic+" down")
		labtest.Await(t, 3*time.Minute, "the node releases the VIP, and its peer asks to fence it", func() (string, bool) {
			return "", len(f.holders(t, vip, active)) == 0 && len(f.waiting(passive)) > 0
		})
		f.hear(first(2)...)
	})
	f.Apply(t, "vm")
	f.Apply(t, "hapx")
}

func (f fenced) secondLink(t *testing.T) {
	f.cable(t, name(1), name(2), "10.77.0.")
	f.nodes(t, first(2), key("i"), "corosync: {links: [{addresses: {hapx-node01: 10.77.0.1, hapx-node02: 10.77.0.2}}]}")
	f.warnsOfRace(t, false)
	active, passive := f.roles(t)
	f.outage(t, "dead link, with a second one", func() { f.ip(t, active, "link set "+nic+" down") })
	if now := f.holders(t, vip, first(2)...); !slices.Equal(now, []string{passive}) {
		t.Errorf("the VIP is on %q", now)
	}
	f.ip(t, active, "link set "+nic+" up")
	f.Eventually(t, active, "! crm_mon -1A | grep ': down' && [ $(corosync-cfgtool -s | grep -cw connected) = 2 ]")
	f.Apply(t, "hapx", "hapx/verify")
}

// spare is the interface at both ends of a cable.
const spare = "spare0"

// cable connects two machines directly, with the first two addresses of a network.
func (l trial) cable(t *testing.T, a, b, network string) {
	l.ip(t, a, "link add "+spare+" type veth peer name "+spare+" netns "+hypervisor.Namespace(l.Name, b))
	for machine, host := range map[string]string{a: "1", b: "2"} {
		l.ip(t, machine, "address add "+network+host+"/24 dev "+spare)
		l.ip(t, machine, "link set "+spare+" up")
	}
}
