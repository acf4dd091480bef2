package converge_test

import (
	"context"
	"fmt"
	"io/fs"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/runner/transport"
)

func TestUnreachableHostIsAwaitedAsTheStageAllows(t *testing.T) {
	patient := recipes.AwaitUnreachable(100 * time.Second)
	play(t, []scenario{{
		rule: "by default it fails at once",
		work: steps{inSync("a")},
		on:   incidents{"connect": {isDown}},
		run: func(w *world) {
			w.stage()
			o := &w.host("web1").Outcome
			w.expect("unreached, broken, problems", fmt.Sprint(o.Unreached(), o.Broken(), o.Problems()), "true true 1")
		},
		trips:   "no connection",
		results: "host unreachable, a skipped",
		err:     "...no route",
		shows:   fields{"host.BecomeFailed": false},
	}, {
		rule:   "a stage may allow it to be down",
		policy: recipes.SkipUnreachable(),
		work:   steps{inSync("a")},
		on:     incidents{"connect": {isDown}},
		run: func(w *world) {
			w.stage()
			w.expect("problems", w.host("web1").Outcome.Problems(), 0)
		},
		results: "host unreachable, a skipped",
		shows:   fields{"host.Hint": "...not counted as failed"},
	}, {
		rule:    "that does not cover a host which has answered before",
		policy:  recipes.SkipUnreachable(),
		work:    steps{inSync("a")},
		on:      incidents{"probe a": {disconnects}, "connect": {works, isDown}},
		results: "host unreachable, a skipped",
		err:     "...no route",
	}, {
		rule:    "the pause doubles up to half a minute",
		policy:  patient,
		work:    steps{inSync("a")},
		on:      incidents{"connect": times(7, isDown)},
		results: "a ok",
		took:    (1 + 2 + 4 + 8 + 16 + 30 + 30) * time.Second,
	}, {
		rule:    "the last attempt is at the deadline",
		policy:  patient,
		work:    steps{inSync("a")},
		on:      incidents{"connect": always(isDown)},
		results: "host unreachable, a skipped",
		err:     "...no route",
		took:    100 * time.Second,
	}, {
		rule:    "a refused login is awaited",
		policy:  patient,
		work:    steps{inSync("a")},
		on:      incidents{"connect": {hostError(false, transport.ErrLoginRefused)}},
		results: "a ok",
		took:    time.Second,
	}, {
		rule:    "a shell that exits may belong to a host that is booting",
		policy:  patient,
		work:    steps{inSync("a")},
		on:      incidents{"send": times(2, hostError(false, &wire.EndedError{}))},
		results: "a ok",
		took:    session.RedialPause,
	}, {
		rule:    "without a wait, such a shell fails the host",
		work:    steps{inSync("a")},
		on:      incidents{"send": {hostError(false, &wire.EndedError{})}},
		results: "host unreachable, a skipped",
		err:     "web1...",
	}, {
		rule:    "a refusal of sudo is reported as such",
		policy:  patient,
		work:    steps{inSync("a")},
		on:      incidents{"connect": {sudoRefuses}},
		results: "host unreachable, a skipped",
		err:     "...cannot become root...",
		shows:   fields{"host.BecomeFailed": true, "web1.BecomeFailed": true},
	}, {
		rule:    "a host that boots is awaited, too",
		policy:  recipes.AwaitBoot(time.Minute),
		work:    steps{inSync("a")},
		on:      incidents{"connect": {isDown}},
		results: "a ok",
		took:    time.Second,
	}, {
		rule:   "the policy ends with the stage",
		policy: patient,
		on:     incidents{"connect": {isDown}},
		run: func(w *world) {
			w.stage()
			w.fleet.Barrier()
			gather("a", false, "")(w)
		},
		results: "host unreachable",
		err:     "...no route",
	}, {
		rule:   "canceling the run ends the wait",
		policy: patient,
		work:   steps{inSync("a")},
		on:     incidents{"connect": always(isDown)},
		run: func(w *world) {
			time.AfterFunc(time.Second/2, w.cancel)
			w.stage()
		},
		trips:   "no connection",
		results: "a skipped",
		err:     "context canceled",
	}, {
		rule:    "one that was down for its lock is dialed again while the stage waits",
		work:    steps{inSync("a")},
		policy:  patient,
		on:      incidents{"connect": {isDown}},
		run:     withLock(func(w *world, l *converge.Lock, p *converge.Part) { l.Try(w.ctx, p) }),
		results: "a ok",
		took:    time.Second,
	}, {
		rule: "one that may not exist yet is asked once, without failing",
		on:   incidents{"connect": {isDown}},
		run: func(w *world) {
			h := w.host("web1")
			w.expect("responds", []bool{h.Responds(w.ctx), h.Responds(w.ctx)}, "[false true]")
			h.PinShell(true)
			h.Disconnect()
			w.expect("pinned, closed", []any{w.sessions[0].pinned, w.sessions[0].closed}, "[true 1]")
		},
	}})
}

func TestWhatTimeCannotFixIsNotAwaited(t *testing.T) {
	var all []scenario
	for name, err := range map[string]error{
		"a stalled host":               &fault.StalledError{},
		"an unknown host":              &transport.UnknownHostError{},
		"a missing local file":         fs.ErrNotExist,
		"a refused login after a boot": transport.ErrLoginRefused,
		"a wrong key after a boot":     &transport.HostKeyError{},
	} {
		all = append(all, scenario{
			rule:    name,
			policy:  recipes.AwaitBoot(time.Hour),
			work:    steps{inSync("a")},
			on:      incidents{"connect": {hostError(false, err)}},
			results: "host unreachable, a skipped",
			err:     "..." + err.Error(),
		})
	}
	play(t, all)
}

func TestExecRunsOneCommandOnce(t *testing.T) {
	play(t, []scenario{{
		rule: "it returns the output, and reports nothing",
		on:   incidents{"run id": {prints("root")}},
		run: func(w *world) {
			r, err := w.host("web1").Exec(w.ctx, "id")
			w.expect("output", r.Stdout, "root")
			w.expect("error", err, nil)
		},
		trips: "run id",
	}, {
		rule: "it is not repeated",
		on:   incidents{"run id": {disconnects}},
		run: func(w *world) {
			_, err := w.host("web1").Exec(w.ctx, "id")
			w.expect("error", err, "...connection reset")
		},
		trips: "run id",
	}, {
		rule: "a canceled run sends nothing",
		run: func(w *world) {
			w.cancel()
			_, err := w.host("web1").Exec(w.ctx, "id")
			w.expect("error", err, context.Canceled)
		},
		trips: "none",
	}})
}
