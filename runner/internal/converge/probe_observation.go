package converge

import (
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/session"
)

// observations decides which probe results of a host are still valid, and is the only one
// to record or drop them. A change anywhere invalidates earlier observations, unless it
// happened on another host that is working at the same time.
//
// Times are values of the clock, which counts the changes on all hosts.
type observations struct {
	clock        *atomic.Int64
	expired      *atomic.Int64 // when any host may have changed by other means
	primed       bool          // the probes of all stages were sent
	since        int64         // when the hosts that are now working started
	touched      int64         // when this host was last changed, or another one on its behalf
	extraShellAt atomic.Int64  // when one of its extra shells last finished a step
}

// justTimedOut is the time of an observation whose probe has just timed out. It is
// valid for the work that asked for it, whatever has changed since.
const justTimedOut = -1

// outdated is the time of an observation that is never valid. It only suggests what the next one will be.
const outdated = -2

func (o *observations) now() int64 { return o.clock.Load() }

// resume says that the host starts to work, together with others that started at that time.
func (o *observations) resume(at int64) { o.since = at }

// touch says that the host is being changed.
func (o *observations) touch() { o.touched = o.clock.Add(1) }

// noteExtraShell says that an extra shell may have changed the host. It is safe for concurrent use.
func (o *observations) noteExtraShell() { o.extraShellAt.Store(o.now()) }

// include counts the changes of another host as this one's, since it has made them happen.
func (o *observations) include(other *observations) { o.touched = max(o.touched, other.touched) }

// prime reports whether this is the first round trip of a shell's lock.
func (o *observations) prime() (first bool) {
	first = !o.primed
	o.primed = true
	return first
}

// record stores the result of a probe that started at that time.
func (o *observations) record(it *item, r session.Result, at int64) {
	if r.TimedOut() {
		at = justTimedOut
	}
	it.seen = &r
	it.seenAt = at
	it.noteScript(r.Took)
}

// settleTimeout dates a probe that has just timed out, if the work at hand needs it. Otherwise
// an earlier task may yet fix the cause, so it is probed again, but only when it is needed.
func (o *observations) settleTimeout(it *item, needed bool) {
	if it.seenAt != justTimedOut {
		return
	}
	it.seenAt = o.now()
	if !needed {
		it.seen = nil
		it.lazy = true
	}
}

func (o *observations) valid(it *item) bool {
	return it.seen != nil && it.seenAt >= max(o.since, o.touched, o.extraShellAt.Load(), o.expired.Load()) && it.seen.Err != errNotProbed
}

// outdate keeps any further step from using the item's observation.
func (o *observations) outdate(it *item) { it.seenAt = outdated }

func (o *observations) drop(items ...*item) {
	for _, it := range items {
		it.seen = nil
	}
}

// reset drops the observations of all the host's items, and has the next round trip probe
// them all again.
func (o *observations) reset(items []*item) {
	o.drop(items...)
	o.primed = false
}

// noteSleep says that the run has waited for something else than its hosts.
func (f *Fleet) noteSleep() {
	f.sleeps.Add(1)
	f.resumed.Store(new(time.Now()))
}

// expire invalidates the observations of all hosts, including those that are at work.
func (f *Fleet) expire() {
	f.noteSleep()
	now := f.changes.Add(1)
	for was := f.expired.Load(); was < now && !f.expired.CompareAndSwap(was, now); {
		was = f.expired.Load()
	}
}
