package session

import (
	"testing"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// limited gives each script of a batch a minute.
func limited(b Batch) Batch {
	for i := range b.Scripts {
		b.Scripts[i].Timeout = time.Minute
	}
	for i := range b.Probes {
		b.Probes[i].Timeout = time.Minute
	}
	return b
}

func TestEachScriptHasItsOwnTimeout(t *testing.T) {
	const timedOut = ", a script timed out"
	late := func(e fault.TimeoutError) string {
		e.Limit = time.Minute
		return " (" + e.Error() + ")" + timedOut
	}
	rule(t, "time does not add up, and zero means no limit", func(r *trial) {
		b := limited(scripts("sleep 59s", "sleep 59s", "sleep 9h"))
		b.Scripts[2].Timeout = 0
		r.equal("results", r.send(b), "run 0, run 1, run 2")
	})
	rule(t, "a second shell kills a late script, and the rest does not run", func(r *trial) {
		r.want(limited(scripts("echo half; sleep 61s", "b")), "run 0 half"+late(fault.TimeoutError{What: "script", Line: "half"}),
			"dial, 1 echo half; sleep 61s, 2 stop 201 101")
		r.wantElapsed(60)
		r.want(scripts("b"), "lost: script timed out after 1m0s; last output: half", "")
	})
	rule(t, "a probe quotes no line of the one before", func(r *trial) {
		r.equal("results", r.send(limited(probes(probe(1, "echo a"), probe(2, "sleep 1h")))), "probe 1 a, probe 2"+late(fault.TimeoutError{What: "probe"}))
	})
	rule(t, "a change quotes no secret", func(r *trial) {
		r.cfg.Events.Mask.Add(sh.NewSecret("swordfish"))
		r.equal("results", r.send(limited(chain(probe(1, "warn swordfish; sleep 1h")))), "apply 1"+late(fault.TimeoutError{What: "remedy", Line: r.cfg.Events.Mask.Text("swordfish")}))
	})
	rule(t, "one that cannot be killed costs the connection", func(r *trial) {
		r.fake.unkillable = true
		r.want(limited(scripts("sleep 1h")), "run 0"+late(fault.TimeoutError{What: "script", Running: true}), "dial, 1 sleep 1h, 2 stop 201 101, hang up")
		r.wantElapsed(70)
	})
	rule(t, "what it prints and returns too late does not count", func(r *trial) {
		r.fake.unkillable = true
		b := limited(chain(probe(1, "sleep 61s; echo late"), probe(2, "sleep 2s")))
		b.Probes[1].Timeout = time.Second
		b.Printed = func(_ int, line string) { r.t.Errorf("printed %q", line) }
		r.equal("results", r.send(b), "apply 1"+late(fault.TimeoutError{What: "remedy"}))
		r.equal("answered", r.Status().Answered, time.Time{})
	})
}

func TestHostThatStopsRespondingIsGivenUp(t *testing.T) {
	rule(t, "a new shell has three times the dial timeout, and has run nothing", func(r *trial) {
		r.given(Batch{})
		r.Release()
		r.fake.hangsAt = "hello"
		r.want(Batch{}, "unreachable: the login succeeded, but the shell did not respond within 15s", "1 closed, hang up")
		r.wantElapsed(15)
	})
	// A third of the limit passes, then the program arrives, and then the limit counts.
	for dialTimeout, seconds := range map[time.Duration]int{5 * time.Second: 5 + 7 + 15, time.Second: 3 + 7 + 10} {
		rule(t, "one that stalls between scripts is killed, and not dialed again, with a dial timeout of "+dialTimeout.String(), func(r *trial) {
			r.cfg.DialTimeout, r.fake.hangsAt, r.fake.arrival = dialTimeout, "_m done", 7*time.Second
			r.send(scripts("sleep 1s")) // by then, sending no longer counts as a sign of life
			r.equal("stalled", Stalled(r.err), true)
			r.wantElapsed(1 + seconds)
			r.Recover()
			r.want(Batch{}, show(r.err), "dial, 1 sleep 1s, 2 stop 201 101, hang up")
		})
	}
}

func TestProgressIsReportedForChangesAndSlowProbes(t *testing.T) {
	rule(t, "even if reporting it panics", func(r *trial) {
		b := chain(probe(1, "sleep 2s; echo working"))
		b.Then = []Probe{probe(2, "sleep 999ms; echo state"), probe(3, "sleep 1001ms")}
		var progress fakeHost
		b.Applying = func(id int) { progress.note("applying", id) }
		b.Printed = func(id int, line string) { progress.note("printed", id, line); panic("bug") }
		b.Slow = func(id int) { progress.note("slow", id); panic("bug") }
		r.given(b)
		r.equal("progress", progress.log, []string{"applying 1", "printed 1 working", "slow 3"})
	})
	rule(t, "a guard counts as a probe", func(r *trial) {
		r.fake.hangsAt = `{ _g "$_P1"`
		b := limited(chain(probe(1, "a")))
		b.Slow = func(id int) { r.fake.note("slow", id) }
		r.want(b, "guard 1 (probe timed out after 1m0s), a script timed out", "dial, slow 1, 2 stop 201 101")
	})
}
