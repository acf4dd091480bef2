package converge_test

import (
	"io"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// withLock returns a run that calls f before the stage.
func withLock(f func(*world, *converge.Lock, *converge.Part)) func(*world) {
	return func(w *world) {
		p := w.parts()[0]
		f(w, &p.Host.Lock, p)
		w.each(complete, p)
	}
}

func TestLockIsTakenWithTheFirstRoundTrip(t *testing.T) {
	play(t, []scenario{{
		rule: "trying it also probes the host",
		work: steps{differs("a")},
		run: withLock(func(w *world, l *converge.Lock, p *converge.Part) {
			w.expect("differs before", p.Host.Differs(), false)
			l.Try(w.ctx, p)
			l.Try(w.ctx, p)
			w.expect("held, ID, differs", []any{l.Held(), l.ID(), p.Host.Differs()}, "[true lock of web1 true]")
		}),
		trips:   "probe a | apply a",
		results: "a changed",
	}, {
		rule:  "with nothing to probe, an empty batch takes it",
		run:   withLock(func(w *world, l *converge.Lock, p *converge.Part) { l.Try(w.ctx, p) }),
		trips: "ping",
	}, {
		rule:  "a check never takes it",
		check: true,
		run: withLock(func(w *world, l *converge.Lock, _ *converge.Part) {
			w.expect("taken if required", w.sessions[0].lock.Take, false)
			l.Prefer(true)
			w.expect("taken if preferred", w.sessions[0].lock.Take, false)
		}),
	}, {
		rule: "giving it up drops what was observed under it",
		work: steps{inSync("a")},
		run: withLock(func(w *world, l *converge.Lock, p *converge.Part) {
			l.Try(w.ctx, p)
			w.expect("differs", p.Host.Differs(), false)
			w.fleet.ReleaseAll()
			w.expect("held", l.Held(), false)
		}),
		trips:   "probe a | probe a",
		results: "a ok",
	}, {
		rule: "a shell is kept only while it has the lock that is needed",
		run: withLock(func(w *world, l *converge.Lock, p *converge.Part) {
			l.Cover("project")
			l.Prefer(true)
			w.expect("preferred", w.sessions[0].lock, session.Lock{Take: true, Optional: true, Scope: "project"})
			l.Try(w.ctx, p)
			l.Require(true)
			w.expect("held for the same scope", l.Held(), true)
			l.Cover("")
			l.Cover("project") // does not narrow it again
			l.Require(true)
			w.expect("held for the whole machine", l.Held(), false)
			l.Try(w.ctx, p)
			l.Require(false)
			w.expect("held without need", l.Held(), false)
		}),
	}})
}

func TestLockOfAnotherRunIsAwaitedOrReported(t *testing.T) {
	play(t, []scenario{{
		rule:    "a stage waits only briefly",
		work:    steps{inSync("a")},
		on:      incidents{"send": {isLocked}},
		results: "host unreachable, a skipped",
		err:     "...alice...",
		shows:   fields{"host.Locked": true, "web1.Locked": true},
		took:    converge.LockGrace,
	}, {
		rule: "the error says if the lock was lost with the connection",
		work: steps{inSync("a")},
		on:   incidents{"send": {disconnects, isLocked}},
		run: func(w *world) {
			w.stage()
			w.expect("lost", w.host("web1").Outcome.Errors()[0].(*fault.LockedError).Lost, true)
		},
		results: "host unreachable, a skipped",
		err:     "...alice...",
		took:    converge.LockGrace,
	}, {
		rule: "trying does not wait, and waiting ends once it is free",
		work: steps{inSync("a")},
		on:   incidents{"send": times(3, isLocked)},
		run: withLock(func(w *world, l *converge.Lock, p *converge.Part) {
			l.Try(w.ctx, p)
			w.expect("conflict", l.Conflict(), "...alice...")
			l.Await(w.ctx, p, time.Now().Add(time.Hour))
			w.expect("held", l.Held() && l.Conflict() == nil, true)
			w.expect("progress", w.progress(), "...waiting for the lock held by alice...")
		}),
		results: "a ok",
		took:    20 * time.Second,
	}, {
		rule:  "waiting also ends at the deadline",
		on:    incidents{"send": always(isLocked)},
		run:   withLock(func(w *world, l *converge.Lock, p *converge.Part) { l.Await(w.ctx, p, time.Now().Add(25*time.Second)) }),
		trips: "no answer | no answer | no answer",
		took:  25 * time.Second,
	}, {
		rule:   "a host that was down is not dialed again for its stage",
		policy: recipes.SkipUnreachable(),
		work:   steps{inSync("a")},
		on:     incidents{"connect": {isDown}},
		run: withLock(func(w *world, l *converge.Lock, p *converge.Part) {
			l.Try(w.ctx, p)
			w.expect("unavailable", l.Unavailable(), true)
		}),
		trips:   "no connection",
		results: "host unreachable, a skipped",
	}, {
		rule:    "one whose shell did not work does not pass for being down",
		policy:  recipes.SkipUnreachable(),
		work:    steps{inSync("a")},
		on:      incidents{"send": {hostError(false, io.EOF)}},
		run:     withLock(func(w *world, l *converge.Lock, p *converge.Part) { l.Try(w.ctx, p) }),
		results: "host unreachable, a skipped",
		err:     "...EOF",
	}, {
		rule: "it is dialed again if some host has changed since",
		work: steps{inSync("a")},
		on:   incidents{"connect": {isDown}},
		run: withLock(func(w *world, l *converge.Lock, p *converge.Part) {
			l.Try(w.ctx, p)
			w.each(complete, w.add("vm", program.Part{Work: steps{differs("start")}}))
		}),
		results: "vm: start changed; a ok",
	}, {
		rule: "an attempt leaves no trace for the next one, or for the stage",
		work: steps{inSync("a")},
		on:   incidents{"connect": {isDown}, "send": {disconnects, isLocked, isLocked}},
		run: withLock(func(w *world, l *converge.Lock, p *converge.Part) {
			l.Try(w.ctx, p)
			w.expect("unreached", p.Host.Outcome.Unreached(), false)
			l.Try(w.ctx, p)
			w.expect("lost", l.Conflict().Lost, false)
		}),
		results: "host unreachable, a skipped",
		err:     "...alice...",
		shows:   fields{"host.Err": "...alice..."},
		took:    converge.LockGrace,
	}, {
		rule:    "pending handlers are still found after a failed attempt",
		left:    "h",
		work:    steps{handler("h")},
		on:      incidents{"send": {isLocked}},
		run:     withLock(func(w *world, l *converge.Lock, p *converge.Part) { l.Try(w.ctx, p) }),
		results: "h changed",
		shows:   fields{"h.Leftover.Task": "an earlier task"},
	}})
}
