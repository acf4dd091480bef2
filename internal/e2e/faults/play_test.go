//go:build soak

package faults_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/soak"
)

// These limits end a wait for something that may never happen.
const (
	healLimit   = 45 * time.Second // until the operator steps in
	hintLimit   = 25 * time.Second // until the operator tries the next hint
	settleLimit = 90 * time.Second // for what must happen, also on a busy machine
)

// play is a round in progress.
type play struct {
	*cluster
	*observer
	round
	result

	t        *testing.T
	began    time.Time
	journal  []string  // shown if the round fails or needs the operator
	broken   string    // the node with the fault
	undo     func()    // nil unless the fault is in place
	off      bool      // the broken node is off
	repaired time.Time // when it was undone
}

func (c *cluster) play(t *testing.T, r round, results *tally) {
	p := &play{cluster: c, round: r, t: t, began: time.Now()}
	defer func() {
		if t.Failed() && c.series.Err() != nil { // an abandoned round does not count
			return
		}
		if t.Failed() {
			p.diagnose()
		}
		if len(p.journal) > 0 && (t.Failed() || p.healed != "by itself") {
			t.Log("\n" + strings.Join(p.journal, "\n"))
		}
		soak.Progress(t, results.add(c.layout.name, r, p.result, t.Failed()))
	}()
	c.prepare(t, r.before)
	p.began = time.Now()
	p.observer = &observer{lab: c.Lab, nodes: c.nodes, before: r.before.vips(), after: r.after().vips()}
	inventory := c.describe(t, r.after())
	func() {
		stop := p.watch(t.Context())
		defer func() { p.outage, p.doubled = stop() }()
		awaitRecovery := p.breakDown()
		awaitRecovery()
		p.endure()
		p.finish()
	}()
	if p.fault.daemon != nil && p.doubled.longest > releaseLimit {
		p.fail("two nodes hold a VIP for too long after a daemon has failed")
	}
	if p.fault.heals {
		p.healUnaided()
	}
	p.failOver()
	p.awaitGreen()
	c.applied = inventory
}

// breakDown starts the change, kills hrun, and injects the fault.
func (p *play) breakDown() (awaitRecovery func()) {
	active := p.connected(p.observer.before[0])
	last := func(e event) bool { return strings.Contains(e.Task, p.step) }
	if percent, err := strconv.Atoi(strings.TrimSuffix(p.step, "%")); err == nil {
		// After the last change, there would be nothing left to interrupt.
		left := 1 + percent*(len(p.hrun(p.t, nil, p.recipe, "--check").with("planned"))-1)/100
		last = func(event) bool { left--; return left == 0 }
	}
	killed := p.hrun(p.t, func(e event) bool {
		if !e.Worked() || !last(e) {
			return false
		}
		p.killedAt = e.Host + ": " + e.Task
		return true
	}, p.recipe)
	p.note("the change, killed after %q: %s", p.killedAt, killed)
	if killed.code > 0 || len(killed.with("failed")) > 0 {
		p.abort("the change fails on a healthy cluster")
	}
	if killed.code == 0 {
		p.killedAt = ""
	}

	active = slices.Concat(p.connected(p.observer.after[0]), p.connected(p.observer.before[0]), active)
	if len(active) == 0 {
		p.abort("no node held the VIP before the change")
	}
	others := slices.DeleteFunc(slices.Clone(p.layout.nodes), func(node string) bool { return node == active[0] })
	broken := map[string]string{"active": active[0], "passive": others[0], "passive2": others[len(others)-1]}[p.victim]
	p.broken = broken
	if p.fault.nic != "" {
		p.apart.Store(&broken)
	}
	awaitRecovery = p.expectRecovery()
	p.undo, p.off = p.fault.inject(p.t, p.cluster, broken), p.fault.name == "crash"
	p.note("%s on %s", p.fault.name, broken)
	return awaitRecovery
}

// endure covers the time with the fault. The cluster gets a chance to heal, and then an administrator
// runs verify and follows its hints.
func (p *play) endure() {
	p.healed = "by itself"
	served := p.steady(healLimit, p.serves)
	verify := p.judge()
	if !served {
		p.healed = p.restore(verify)
	}
	if p.undo == nil {
		return
	}
	// While clients are served, the most urgent hint and an apply must do no lasting harm.
	var next []advice
	if urgent := verify.urgent(p.fault.repair); served && slices.ContainsFunc(urgent, p.possible) {
		next = append(next, urgent[slices.IndexFunc(urgent, p.possible)])
	}
	if slices.Contains(verify.advice(""), advice{verb: apply}) {
		next = append(next, advice{verb: apply})
	}
	for _, a := range next {
		if p.undo != nil && !slices.Contains(p.followed, a.String()) {
			if last := p.follow(a); !p.steady(healLimit, p.serves) {
				p.harmed = true
				p.healed = p.restore(last)
			}
		}
	}
	if p.undo != nil && p.fault.nic != "" && !p.off && p.fault.name != "frozen_node" {
		vip := p.observer.after[0]
		if p.fault.nic == farNIC {
			vip = farVIP
		}
		p.stuck = slices.Contains(p.holders()[vip], p.broken)
	}
}

// judge runs verify while the fault is in place, and compares its verdict with the truth.
func (p *play) judge() run {
	before := p.servesAll()
	verify := p.verify()
	if verify.code == 0 {
		p.verdicts = append(p.verdicts, "green")
		if !p.steady(5*time.Second, p.servesAll) || p.twice() {
			p.abort("verify is green, but a VIP does not answer or has two holders")
		}
		p.failOver()
		return verify
	}
	// Red cannot be wrong here, because verify also reports drift and faults that clients
	// do not notice. The count shows how often that is the only reason.
	verdict := "red: served, but the change is unfinished or a node is damaged"
	switch {
	case !before || !p.servesAll():
		verdict = "red: not served"
	case p.fault.nic == mainNIC || p.fault.nic == farNIC && len(p.layout.nodes) == 2:
		verdict = "red: served, but the next failure cannot be survived"
	case p.recipe == "hapx":
		if out, _ := p.Try(p.t, p.witness(), "timeout 10 crm_attribute --name maintenance-mode --query --quiet"); out == "true\n" {
			verdict = "red: served, but in maintenance mode"
		}
	}
	p.verdicts = append(p.verdicts, verdict)
	return verify
}

// finish undoes the fault. One apply must then complete the change.
func (p *play) finish() {
	p.repair()
	for {
		last := p.apply()
		if last.code == 0 {
			break
		}
		// hrun may refuse to start while a node is still rejoining.
		if len(last.with("changed")) > 0 || time.Since(p.repaired) > healLimit {
			p.abort("the last apply fails")
		}
		time.Sleep(5 * time.Second)
	}
	p.awaitGreen()
	p.verdicts = append(p.verdicts, "green")
	if !p.steady(5*time.Second, p.servesAll) {
		p.abort("verify is green, but a VIP does not answer")
	}
	held := p.holders()
	for _, vip := range everyVIP() {
		want := 0
		if slices.Contains(p.observer.after, vip) {
			want = 1
		}
		if len(held[vip]) != want {
			p.abort(fmt.Sprintf("after the last apply, %s is on %q, want %d nodes", vip, held[vip], want))
		}
	}
}

// healUnaided repeats the fault on the healthy cluster, which must then recover by itself.
// During an unfinished change, it may have had no node to move to.
func (p *play) healUnaided() {
	active := p.connected(p.observer.after[0])
	p.note("%s again, on %q", p.fault.name, active)
	undo := p.fault.inject(p.t, p.cluster, active[0])
	healed := p.steady(settleLimit, p.servesAll)
	undo()
	if !healed {
		p.abort("a healthy cluster does not recover by itself")
	}
	p.awaitGreen()
}

// awaitGreen waits for verify to accept a cluster that has no fault and no unfinished
// change.
func (p *play) awaitGreen() {
	for began := time.Now(); ; time.Sleep(5 * time.Second) {
		verify := p.verify()
		if verify.code == 0 {
			return
		}
		if time.Since(began) > settleLimit {
			p.abort("verify stays red without a fault and after a successful apply")
		}
	}
}

// failOver tests a green verdict: it crashes the active node, and expects another to
// serve. It then repairs everything.
func (p *play) failOver() {
	active := p.connected(p.observer.after[0])
	if len(active) != 1 {
		p.abort(fmt.Sprintf("verify is green, but the VIP is on %q", active))
	}
	p.note("crashing %s, to see a failover", active[0])
	p.trying.Store(true)
	defer p.trying.Store(false)
	boot := crash(p.t, p.cluster, active[0])
	if !p.steady(settleLimit, p.servesAll) {
		p.abort("verify was green, but the service does not fail over")
	}
	if p.fault.nic == mainNIC {
		p.repair() // booting needs all machines
	}
	boot()
	p.repair()
	p.repaired = time.Now()
}

// witness returns a member of the cluster that has no fault.
func (p *play) witness() string {
	if p.broken == "node1" {
		return "node2"
	}
	return "node1"
}

func (p *play) verify() run { return p.do(p.recipe + "/verify") }

func (p *play) apply() run {
	r := p.do(p.recipe, "--lock-wait", "3m") // the killed run's last script may still be running
	if r.code == 0 && p.twice() && !p.steady(10*time.Second, func() bool { return !p.twice() }) {
		p.fail("two nodes hold a VIP after a successful apply")
	}
	return r
}

func (p *play) do(args ...string) run {
	if p.undo != nil && p.fault.nic == mainNIC {
		args = append(args, "--timeout", "5")
	}
	r := p.hrun(p.t, nil, args...)
	p.note("%s: %s", args[0], r)
	return r
}

func (p *play) note(format string, args ...any) {
	p.journal = append(p.journal, fmt.Sprintf("%s %4.0fs VIPs %v: ", time.Now().Format(time.TimeOnly), time.Since(p.began).Seconds(), p.holders())+fmt.Sprintf(format, args...))
}

func (p *play) fail(why string) {
	p.note("FAILED: %s", why)
	p.failures = append(p.failures, why)
	p.t.Error(why)
}

// abort ends the round. The next one gets a new lab.
func (p *play) abort(why string) {
	p.fail(why)
	p.t.FailNow()
}

// diagnose adds the state of the nodes to the journal.
func (p *play) diagnose() {
	if p.observer == nil {
		p.failures = append(p.failures, "the healthy cluster cannot be set up")
		return
	}
	script := "journalctl -u keepalived -u 'vrrp*' -n 30 --no-pager"
	if p.recipe == "hapx" {
		script = "timeout 10 crm_mon -1rf; corosync-quorumtool -s | tail -n 12; journalctl -u corosync -u pacemaker -u 'hrun*' --since -10m --no-pager | grep -v ' haproxy\\[' | tail -n 40"
	}
	for _, node := range p.layout.nodes {
		out, _ := p.Try(p.t, node, script) // the output says why
		p.note("%s:\n%s", node, out)
	}
}

// steady reports whether a condition holds three times in a row, a second apart,
// starting within the limit.
func (p *play) steady(limit time.Duration, holds func() bool) bool {
	for began, times := time.Now(), 0; ; time.Sleep(time.Second) {
		p.checkStopped(p.t)
		if !holds() {
			times = 0
			if time.Since(began) > limit {
				return false
			}
		} else {
			times++
			if times == 3 {
				return true
			}
		}
	}
}
