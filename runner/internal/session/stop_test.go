package session

import (
	"context"
	"testing"
	"time"
)

func TestCanceledRunStopsItsScript(t *testing.T) {
	const (
		unkilled = "web: a script could not be killed: it may still be running, and holding the lock"
		waiting  = "web: waiting for the package manager, which is in the middle of installing; interrupt again to stop waiting"
	)
	patientFor := func(r *trial, d time.Duration) {
		ctx, cancel := context.WithTimeout(context.Background(), d)
		r.t.Cleanup(cancel)
		r.cfg.InstallWait, r.fake.installing = ctx, 100*time.Second
	}
	for name, c := range map[string]struct {
		setUp    func(*trial)
		log      string
		seconds  int
		warnings []string
	}{
		"at once":                         {func(*trial) {}, "2 stop 201 101", 1, nil},
		"or warns that it cannot":         {func(r *trial) { r.fake.unkillable = true }, "2 stop 201 101, hang up", 11, []string{unkilled}},
		"also without a second shell":     {func(r *trial) { r.fake.shellErrors = []error{nil, errHangs} }, "hang up", 21, []string{unkilled}},
		"or if that hangs":                {func(r *trial) { r.fake.hangsAt = "echo; stop_script" }, "2 closed, hang up", 31, []string{unkilled}},
		"a package manager may finish":    {func(r *trial) { patientFor(r, time.Hour) }, "2 stop 201 101 patiently", 101, []string{waiting}},
		"until the user interrupts again": {func(r *trial) { patientFor(r, time.Minute) }, "2 stop 201 101 patiently, 3 stop 201 101", 60, []string{waiting}},
		"or has done so before":           {func(r *trial) { patientFor(r, 0) }, "2 stop 201 101", 1, nil},
	} {
		rule(t, name, func(r *trial) {
			c.setUp(r)
			time.AfterFunc(time.Second, r.cancel)
			r.want(scripts("sleep 1h"), crashed, "dial, 1 sleep 1h, "+c.log)
			r.wantElapsed(c.seconds)
			r.wantWarnings(c.warnings...)
		})
	}
	rule(t, "what it still prints is not reported", func(r *trial) {
		r.fake.unkillable = true
		time.AfterFunc(time.Second, r.cancel)
		b := chain(probe(1, "echo before; sleep 2s; echo after"))
		var lines string
		b.Printed = func(_ int, line string) { lines += line }
		r.send(b)
		r.equal("lines", lines, "before\n")
	})
	rule(t, "a shell that has not started has nothing to stop", func(r *trial) {
		r.fake.hangsAt, r.cfg.Timing.KillWait = "hello", 2*time.Second
		time.AfterFunc(time.Second, r.cancel)
		r.send(Batch{})
		r.wantLog("dial, hang up")
		r.wantElapsed(3)
		r.wantWarnings()
	})
}

func TestLongBatchGetsAStandbyThatOutlivesThisProcess(t *testing.T) {
	rule(t, "after two seconds", func(r *trial) {
		r.cfg.StopIfKilled = true
		r.want(scripts("sleep 1999ms"), "run 0", "dial, 1 sleep 1999ms")
		r.want(scripts("sleep 2001ms", "last"), "run 0, run 1", "1 sleep 2001ms, 2 on exit stop_script 201 101 patiently, 1 last, 2 dismissed")
		r.wantElapsed(4)
	})
	rule(t, "the batch does not depend on it", func(r *trial) {
		r.cfg.StopIfKilled, r.fake.shellErrors = true, []error{nil, errDown}
		r.want(scripts("sleep 3s"), "run 0", "dial, 1 sleep 3s")
		r.fake.hangsAt = "trap 'stop_script"
		r.want(scripts("sleep 3s"), "run 0", "1 sleep 3s, 2 closed")
		r.wantElapsed(16)
	})
	rule(t, "not before the shell has started", func(r *trial) {
		r.cfg.StopIfKilled, r.fake.hangsAt = true, "hello"
		r.send(Batch{})
		r.wantLog("dial, hang up")
	})
}
