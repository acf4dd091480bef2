//go:build soak

package faults_test

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Clients ask, and the nodes' addresses are read, at this interval.
const sampling = 250 * time.Millisecond

// Two runs of one fault may differ by this much on a busy machine.
const (
	lostNoise  = 10
	twiceNoise = 5 * time.Second
)

// damage is what a fault has cost.
type damage struct {
	asked, lost int
	twice       time.Duration // with two holders of a VIP
}

func (d damage) String() string {
	return fmt.Sprintf("%3d of %3d lost, two holders for %4.1f s", d.lost, d.asked, d.twice.Seconds())
}

func (d damage) losesLessThan(other damage) bool  { return d.lost+lostNoise < other.lost }
func (d damage) endsSoonerThan(other damage) bool { return d.twice+twiceNoise < other.twice }

// Each fault strikes once with hrun's supervision, and once without. The supervision may
// lose more requests only if it ends a time with two holders sooner.
func TestSoakSupervision(t *testing.T) {
	binary, series := labtest.Binary(t), untilStopped(t)
	for _, group := range comparisons() {
		t.Run(group.name, func(t *testing.T) {
			c := &cluster{layout: group.layout, binary: binary, series: series}
			t.Cleanup(func() { c.remove(t) })
			now := settings{"far_vip": true}
			for _, m := range group.mishaps {
				t.Run(m.name, func(t *testing.T) {
					// Starting with the mode that the cluster is in saves a switch.
					first := now["no_supervision"]
					cost := map[bool]damage{}
					for _, off := range []bool{first, !first} {
						now["no_supervision"] = off
						c.ready(t, now, group.fenced)
						cost[off] = c.suffer(t, m)
					}
					with, without := cost[false], cost[true]
					soak.Progress(t, fmt.Sprintf("%-7s %-36s supervised: %v; unsupervised: %v", group.name, m.name, with, without))
					if without.losesLessThan(with) && !with.endsSoonerThan(without) {
						t.Error("the supervision leaves the service worse off than its absence")
					}
					if m.gain != nil && !m.gain(with, without) {
						t.Error("the supervision does not cover this fault")
					}
				})
				c.checkStopped(t)
			}
		})
	}
}

// ready provides a healthy cluster with the settings, and checks which services it runs.
func (c *cluster) ready(t *testing.T, s settings, fenced bool) {
	t.Helper()
	if c.applied == "" {
		c.remove(t)
		c.create(t, settings{})
		agent, err := os.ReadFile("../nodes/testdata/fence_hruntest")
		if err != nil {
			t.Fatal(err)
		}
		for _, node := range c.nodes {
			c.On(t, node, "printf %s "+sh.Quote(string(agent))+" >/usr/sbin/fence_hruntest && chmod 755 /usr/sbin/fence_hruntest")
		}
	}
	c.applied = ""
	s["fencing"] = fenced
	inventory := c.describe(t, s)
	for _, recipe := range []string{c.recipe, c.recipe + "/verify"} {
		labtest.Await(t, 2*time.Minute, recipe+" succeeds", func() (string, bool) {
			r := c.hrun(t, nil, recipe) // it may refuse while a node is still rejoining
			return r.String(), r.code == 0
		})
	}
	want := "hrun-backends hrun-guard hrun-links hrun-maintenance hrun-reach hrun-started proxy-loaded proxy-state\n"
	switch {
	case c.recipe == "vrrp" && s["no_supervision"]:
		want = "proxy-loaded proxy-state vrrp-health\n"
	case c.recipe == "vrrp":
		want = "proxy-loaded proxy-state proxy-watchdog vrrp-backends vrrp-health vrrp-reaches-backend vrrp-watchdog\n"
	case s["no_supervision"]:
		want = "hrun-started proxy-loaded proxy-state\n"
	case fenced:
		want = "hrun-backends hrun-links hrun-maintenance hrun-reach hrun-started proxy-loaded proxy-state\n"
	}
	// A service that still runs without its unit file would be listed too.
	const programs = `cd /usr/local/sbin && echo $(LC_ALL=C ls; systemctl list-units --plain --no-legend --state=not-found 'hrun-*' 'vrrp-*' 'proxy-*')`
	if got := c.On(t, c.nodes[0], programs); got != want {
		t.Fatalf("the node has %q, want %q", got, want)
	}
	c.applied = inventory
}

// suffer lets a mishap strike the healthy cluster, and returns what it has cost by the end
// of its window. It leaves dead and frozen daemons to the next apply.
func (c *cluster) suffer(t *testing.T, m mishap) damage {
	t.Helper()
	inventory := c.applied
	c.applied = "" // a test that ends here leaves a broken lab
	o := &observer{lab: c.Lab, nodes: c.nodes}
	s := scene{cluster: c, observer: o, t: t, active: o.holders()[firstVIP][0]}
	s.passive = c.nodes[1-slices.Index(c.nodes, s.active)]
	if m.before != nil {
		m.before(s)
	}
	vip := firstVIP
	if m.far {
		vip = farVIP
	}
	end := time.Now().Add(m.window)
	stop := o.measure(t.Context(), vip)
	undo := m.strike(s)
	time.Sleep(time.Until(end))
	cost := stop()
	if undo != nil {
		undo()
	}
	for _, node := range c.nodes {
		if log := c.On(t, node, "cat /var/log/fence_hruntest.log 2>/dev/null || :"); log != "" {
			t.Fatalf("%s has fenced a node: %s", node, log)
		}
	}
	if m.before != nil && c.recipe == "hapx" { // that may have set a standby
		c.On(t, s.active, "! timeout 20 crm_mon -1 2>/dev/null | grep standby || crm_standby --delete --node "+s.passive)
	}
	c.applied = inventory
	return cost
}

// measure sends requests at a fixed rate, however long each takes, until stop is called.
func (o *observer) measure(ctx context.Context, vip string) (stop func() damage) {
	ctx, cancel := context.WithCancel(ctx)
	var d damage
	var lost atomic.Int64
	var running sync.WaitGroup
	running.Go(func() {
		for last := time.Now(); ctx.Err() == nil; {
			time.Sleep(sampling)
			d.asked++
			running.Go(func() {
				if !o.answers(vip) {
					lost.Add(1)
				}
			})
			now := time.Now()
			if o.twice() {
				d.twice += now.Sub(last)
			}
			last = now
		}
	})
	return func() damage {
		cancel()
		running.Wait()
		d.lost = int(lost.Load())
		return d
	}
}
