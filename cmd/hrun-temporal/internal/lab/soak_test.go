//go:build lab && soak

package lab

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const (
	lost     = "not known whether the script has run"
	allSteps = "slow last restart"
)

// trial is a run on Temporal whose hosts are all held up in the step "slow".
type trial struct {
	*lab
	t       *testing.T
	program string
	always  string // the hosts on which that step has no probe
	run     *process
	release func()
	rivals  []*process
}

// forEachTrial tests a recipe and three playbooks. Each has a change with a handler, the step
// "slow", and the step "last". No step may overlap another on its host.
func forEachTrial(t *testing.T, test func(*testing.T, *trial)) {
	for _, c := range []struct{ program, always string }{{"slow", "n1 s1"}, {"slow.yml", everywhere}, {"probed.yml", ""}, {"guarded.yml", ""}} {
		t.Run(c.program, func(t *testing.T) {
			l := newLab(t)
			r := &trial{lab: l, t: t, program: c.program, always: c.always, release: l.hold(t, "slow")}
			r.run = l.apply(t, temporal, c.program, "--id", "trial")
			awaitStart(t, "slow", l.hosts...)
			test(t, r)
			for _, h := range l.hosts {
				if steps := h.read("/tmp/overlaps"); steps != "" {
					t.Errorf("on %s, these steps have started during another: %s", h.name, steps)
				}
			}
		})
	}
}

// compete starts an in-process run for each host, and returns when they wait for the locks.
func (r *trial) compete() {
	for _, h := range r.hosts {
		r.rivals = append(r.rivals, r.control.start(r.t, inProcess, "apply", "rival", "-i", "hosts.ini", "--limit", h.name, "--lock-wait", "5m"))
	}
	for _, h := range r.hosts {
		await(r.t, "the rival on "+h.name, func() bool { return h.contenders() > 1 })
	}
}

// contenders returns the number of process groups that have the host's lock file open.
func (h *host) contenders() int {
	groups := map[string]bool{}
	dirs, _ := filepath.Glob(h.Root() + "/proc/[0-9]*")
	for _, dir := range dirs {
		file, _ := os.Readlink(dir + "/fd/9")
		if stat := strings.Fields(read(dir + "/stat")); filepath.Base(file) == "lock" && len(stat) > 4 {
			groups[stat[4]] = true
		}
	}
	return len(groups)
}

func (r *trial) awaitRivals() {
	for _, p := range r.rivals {
		p.exits(0)
	}
}

// expectUndisturbed requires that each step has run once, and the rival only afterwards.
func (r *trial) expectUndisturbed(hosts ...*host) {
	r.t.Helper()
	for _, h := range hosts {
		if log, starts := h.log(), len(h.starts("slow")); log != allSteps+" rival" || starts != 1 {
			r.t.Errorf("%s has the steps %q, and has started the slow one %d times", h.name, log, starts)
		}
	}
}

// results returns what the output says of each host's tasks.
func results(p *process) map[string]string {
	all := map[string]string{}
	for host, events := range p.events() {
		for _, e := range events {
			if e["kind"] == "task" {
				all[host] += fmt.Sprint(e["result"], " ", e["error"], "; ")
			}
		}
	}
	return all
}

func (r *trial) expectAllChanged(p *process, hosts ...*host) {
	r.t.Helper()
	for _, h := range hosts {
		if got := results(p)[h.name]; got != strings.Repeat("changed <nil>; ", 4) {
			r.t.Errorf("the results of %s are %s", h.name, got)
		}
	}
}

func TestSoakKillTheClient(t *testing.T) {
	forEachTrial(t, func(t *testing.T, r *trial) {
		r.compete()
		r.run.kill()
		r.release()
		r.awaitRivals() // so the run has ended with no client
		r.expectUndisturbed(r.hosts...)
		r.expectAllChanged(r.client.start(t, temporal, "attach", "trial").exits(0), r.hosts...)
	})
}

func TestSoakKillTheServer(t *testing.T) {
	forEachTrial(t, func(t *testing.T, r *trial) {
		r.compete()
		r.server.Kill()
		r.release()
		for _, h := range r.hosts { // the workers now have results that they cannot store
			await(t, "the end of the slow step", func() bool { return h.log() != "" })
		}
		r.run.awaitText("waiting for the Temporal server")
		r.server.Restart()
		r.expectAllChanged(r.run.exits(0), r.hosts...)
		r.awaitRivals()
		r.expectUndisturbed(r.hosts...)
	})
}

func TestSoakKillAWorker(t *testing.T) {
	forEachTrial(t, func(t *testing.T, r *trial) {
		r.replaceWorker()
		r.expectTakeover()
	})
}

// Neither the hosts nor the server learn of the death, and no other process can tell from
// the worker's process ID. The rivals wait for the locks all through the takeover.
func TestSoakKillAWorkerWithItsMachine(t *testing.T) {
	forEachTrial(t, func(t *testing.T, r *trial) {
		apart := []string{"unshare", "--pid", "--mount-proc", "--kill-child"}
		r.control.wrapper = apart
		r.compete()
		r.north.loseCloses()
		r.north.machine = r.newMachine(t, "replacement", r.north.hosts...)
		r.north.wrapper = apart
		r.replaceWorker()
		r.expectTakeover()
	})
}

// These rivals see that the worker is dead, and take over its locks before its replacement can.
func TestSoakKillAWorkerWhileRivalsWait(t *testing.T) {
	forEachTrial(t, func(t *testing.T, r *trial) {
		r.compete()
		r.north.worker.kill()
		awaitStart(t, "rival", r.north.hosts...)
		r.north.startWorker(t)
		r.expectTakeover()
	})
}

func (r *trial) replaceWorker() {
	r.north.worker.kill()
	r.north.startWorker(r.t)
}

// expectTakeover follows the run until the new worker of the north site has finished it.
func (r *trial) expectTakeover() {
	var inDoubt, done []*host
	for _, h := range r.north.hosts {
		await(r.t, "the end of the script on "+h.name, func() bool { return !h.runs(h.starts("slow")[0]) })
		if strings.Contains(r.always, h.name) {
			inDoubt = append(inDoubt, h)
		} else {
			await(r.t, "a second start on "+h.name, func() bool { return len(h.starts("slow")) == 2 })
			done = append(done, h)
		}
	}
	r.release()
	r.run.exits(2 * min(len(inDoubt), 1))
	r.awaitRivals()
	for _, h := range append(done, r.south.hosts...) {
		r.expectAllChanged(r.run, h)
		r.expectOwnSteps(h, allSteps)
	}
	for _, h := range inDoubt {
		if got, starts := results(r.run)[h.name], len(h.starts("slow")); !strings.Contains(got, lost) || starts != 1 {
			r.t.Errorf("%s has started its command %d times, with the results %s", h.name, starts, got)
		}
		r.expectNextRunFinishes(h)
	}
}

// expectNextRunFinishes requires that a host that has failed still has its pending handler.
func (r *trial) expectNextRunFinishes(h *host) {
	r.t.Helper()
	r.expectOwnSteps(h, "")
	r.apply(r.t, temporal, r.program, "--limit", h.name).exits(0)
	r.expectOwnSteps(h, allSteps)
}

// expectOwnSteps compares a host's steps, apart from those of rivals.
func (r *trial) expectOwnSteps(h *host, want string) {
	r.t.Helper()
	if got := strings.Join(strings.Fields(strings.ReplaceAll(h.log(), "rival", "")), " "); got != want {
		r.t.Errorf("%s has the steps %q, want %q", h.name, got, want)
	}
}

func TestSoakARivalKeepsTheLockOfADeadWorker(t *testing.T) {
	forEachTrial(t, func(t *testing.T, r *trial) {
		n1, n2, releaseRival := r.hosts[0], r.hosts[1], r.hold(t, "rival")
		r.north.worker.kill()
		rival := r.apply(t, inProcess, "rival", "--limit", n2.name)
		awaitStart(t, "rival", n2)
		r.north.startWorker(t)
		await(t, "the takeover", func() bool { return !n1.runs(n1.starts("slow")[0]) })
		r.release()
		if !strings.Contains(fmt.Sprint(r.run.exits(2).events()[n2.name]), "locked:true") {
			t.Error("n2 is not reported as locked")
		}
		releaseRival()
		rival.exits(0)
		r.expectNextRunFinishes(n2)
	})
}

// Two runs with separate state directories do not share a lock.
func TestSoakTheWitnessSeesAnOverlap(t *testing.T) {
	l := newLab(t)
	l.hold(t, "slow")
	l.apply(t, temporal, "slow", "--limit", "n1")
	awaitStart(t, "slow", l.hosts[0])
	l.apply(t, inProcess, "rival", "--limit", "n1", "-e", "hrun_state=/tmp/other").exits(0)
	if got := l.hosts[0].read("/tmp/overlaps"); got != "rival\n" {
		t.Errorf("the overlaps are %q", got)
	}
}
