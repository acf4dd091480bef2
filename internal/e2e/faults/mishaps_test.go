//go:build soak

package faults_test

import (
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/clustertest"
	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// mishap is a fault of a healthy cluster of two nodes, for [TestSoakSupervision].
type mishap struct {
	name   string
	before func(scene)                     // may be nil
	strike func(scene) (undo func())       // undo may be nil
	window time.Duration                   // for how long the damage is measured
	far    bool                            // clients ask the VIP on the far interface
	gain   func(with, without damage) bool // what the supervision must achieve, if anything
}

// comparison is the mishaps that share a lab.
type comparison struct {
	name    string
	layout  layout
	fenced  bool
	mishaps []mishap
}

func comparisons() []comparison {
	const (
		long, short = 50 * time.Second, 30 * time.Second
		blink       = 3500 * time.Millisecond
		outage      = 10 * time.Second
	)
	nodes := []string{"node1", "node2"}
	two, vrrp := layout{recipe: "hapx", nodes: nodes}, layout{recipe: "vrrp", nodes: nodes}
	oneHolder, served := damage.endsSoonerThan, damage.losesLessThan
	last, standby := scene.stopPeer, scene.peerInStandby
	return []comparison{
		{name: "daemons", layout: two, mishaps: []mishap{
			{name: "corosync killed", strike: runs(killCorosync), window: long, gain: oneHolder},
			{name: "corosync killed, last node", before: last, strike: scene.killAndImpersonate, window: long},
			{name: "corosync frozen", strike: runs("pkill -STOP -x corosync"), window: long, gain: oneHolder},
			{name: "corosync frozen, last node", before: last, strike: runs("pkill -STOP -x corosync"), window: long},
			{name: "corosync killed on both in a split", before: scene.split, strike: scene.killBothAndMend, window: long, gain: oneHolder},
			{name: "pacemaker frozen", strike: runs("pkill -STOP ^pacemaker"), window: short},
		}},
		{name: "links", layout: two, mishaps: []mishap{
			{name: "link blinks, last node", before: last, strike: loses(mainNIC, blink, false), window: short},
			{name: "link out for 10 s, last node", before: last, strike: loses(mainNIC, outage, false), window: short},
			{name: "switch blinks", strike: loses(mainNIC, blink, true), window: short},
			{name: "far switch out for 10 s", strike: loses(farNIC, outage, true), window: short, far: true},
			{name: "far link out for 10 s, peer standby", before: standby, strike: loses(farNIC, outage, false), window: short, far: true},
			{name: "far link lost", strike: lasting(unplug(farNIC)), window: short, far: true, gain: served},
			{name: "backends lost", strike: lasting(cutBackend), window: long, gain: served},
		}},
		{name: "fenced", layout: layout{recipe: "hapx", nodes: nodes, arbiter: true}, fenced: true, mishaps: []mishap{
			{name: "attrd frozen for 15 s, peer standby", before: standby, strike: pauses("-x pacemaker-attrd", 15*time.Second), window: short},
		}},
		{name: "vrrp", layout: vrrp, mishaps: []mishap{
			{name: "keepalived killed", strike: runs(killKeepalived), window: short, gain: oneHolder},
			{name: "keepalived killed, last node", before: last, strike: runs(killKeepalived), window: short},
			{name: "keepalived frozen", strike: runs("pkill -STOP -x keepalived"), window: long, gain: oneHolder},
			{name: "keepalived frozen, last node", before: last, strike: runs("pkill -STOP -x keepalived"), window: short},
			{name: "haproxy frozen", strike: runs("pkill -STOP " + clustertest.ProxyProcesses), window: short, gain: served},
			{name: "haproxy frozen for 5 s, last node", before: last, strike: pauses(clustertest.ProxyProcesses, 5*time.Second), window: short},
			{name: "backends lost", strike: lasting(cutBackend), window: long, gain: served},
		}},
	}
}

const (
	killCorosync = "pkill -KILL -x corosync"

	// If one process outlived the other, it would release the VIPs.
	killKeepalived = "pkill -STOP -x keepalived && pkill -KILL -x keepalived"
)

// scene is the cluster that a mishap strikes.
type scene struct {
	*cluster
	observer        *observer
	t               *testing.T
	active, passive string
}

func (s scene) stopPeer() {
	units := "pacemaker corosync"
	if s.recipe == "vrrp" {
		units = "keepalived"
	}
	s.On(s.t, s.passive, "systemctl stop "+units)
}

func (s scene) peerInStandby() {
	s.On(s.t, s.active, "crm_standby --node "+s.passive+" --update on && crm_resource --wait")
}

// isolate keeps the nodes from hearing each other, or ends that. Clients reach both.
func (s scene) isolate(onOrOff string) {
	for _, node := range s.nodes {
		port := s.ports(s.t, node, mainNIC)[0].Ifname
		local(s.t, "bridge -n "+hypervisor.Namespace(s.Name, "net")+" link set dev "+port+" isolated "+onOrOff)
	}
}

func (s scene) split() {
	s.isolate("on")
	labtest.Await(s.t, time.Minute, "both nodes hold a VIP", func() (string, bool) { return "", s.observer.twice() })
	s.On(s.t, s.passive, "crm_resource --wait")
}

func (s scene) killBothAndMend() func() {
	for _, node := range s.nodes {
		s.On(s.t, node, killCorosync)
	}
	time.Sleep(4 * time.Second)
	s.isolate("off")
	return nil
}

// killAndImpersonate lets the stopped peer answer for the VIP for a moment.
func (s scene) killAndImpersonate() func() {
	s.On(s.t, s.active, killCorosync)
	time.Sleep(2 * time.Second)
	s.ip(s.t, s.passive, "address add "+firstVIP+"/27 dev "+mainNIC)
	time.Sleep(3 * time.Second)
	s.ip(s.t, s.passive, "address del "+firstVIP+"/27 dev "+mainNIC)
	return nil
}

// runs strikes with a script on the active node.
func runs(script string) func(scene) func() {
	return func(s scene) func() {
		s.On(s.t, s.active, script)
		return nil
	}
}

// pauses freezes processes of the active node for a while. They are given as arguments of pkill.
func pauses(processes string, d time.Duration) func(scene) func() {
	return func(s scene) func() {
		s.On(s.t, s.active, "pkill -STOP "+processes)
		time.Sleep(d)
		s.On(s.t, s.active, "pkill -CONT "+processes+" || :")
		return nil
	}
}

// loses takes the carrier from the active node, or from both, for a while.
func loses(nic string, d time.Duration, both bool) func(scene) func() {
	return func(s scene) func() {
		ports := s.ports(s.t, s.active, nic)
		if both {
			ports = append(ports, s.ports(s.t, s.passive, nic)...)
		}
		set := func(state string) {
			for _, port := range ports.names() {
				s.ip(s.t, "net", "link set "+port+" "+state)
			}
		}
		set("down")
		time.Sleep(d)
		set("up")
		return nil
	}
}

// lasting strikes the active node with a fault of the series, until the window ends.
func lasting(inject func(*testing.T, *cluster, string) func()) func(scene) func() {
	return func(s scene) func() { return inject(s.t, s.cluster, s.active) }
}
