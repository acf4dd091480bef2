package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// Where all hosts finish a task before any starts the next, and none may make later changes early
// (lookahead_runahead.go), each change outdates the observations of all. Every task would then take two round
// trips, one to probe and one to change:
//
//	max_fail_percentage: 0
//	tasks:
//	  - copy: {src: a.conf, dest: /etc/a.conf}
//	  - copy: {src: b.conf, dest: /etc/b.conf}
//
// But an outdated observation still tells what a task is likely to change. So that change is sent at once,
// and its guard serves as the new probe. If the next task has no observation at all, it is probed during
// the current one.
//
// Invariant: an outdated observation never decides a result. The host only applies the change if the probe
// still prints the same, and a task is never reported as in sync from one. See
// TestOutdatedObservationDecidesNothing.

// maxSpeculativeScript is the longest script that is sent although it may turn out to be of no use.
const maxSpeculativeScript = 32 << 10

// reuseOutdated reports whether the item's change is sent without a new probe, because its outdated observation
// calls for one. The guard of the chain then confirms that observation, or else replaces it.
func (d *driver) reuseOutdated(it *item) bool {
	h := d.host
	if !it.probed() || h.seen.valid(it) || !hasPlainProbe(it.step) {
		return false
	}
	isRetry := it.started != nil
	if isRetry || !d.mayReuseOutdated() || d.store.lacksInStartAccount(it.notify) {
		return false
	}
	p := it.plan()
	if p.hasExpected() { // an earlier task has probably created its directory
		p = p.planExpected()
	}
	if p.from == "" || !p.chains() || p.change.Upload() != nil || len(p.change.Script()) > maxSpeculativeScript {
		return false
	}
	h.seen.record(it, session.Result{Kind: session.Probed, ID: it.id, Stdout: p.from}, outdated)
	return true
}

// hasPlainProbe reports whether a step's probe only reads the host's state, and so can be sent at any time.
func hasPlainProbe(s *program.Step) bool { return s.Probing == program.Probing{} }

// mayReuseOutdated is false where changes need approval, which has to be given for what the host really has.
func (d *driver) mayReuseOutdated() bool {
	h := d.host
	allowed := !d.Check() && !d.Reviewed() && !h.fleet.cfg.NoLookahead
	hasProbed := h.seen.primed
	return allowed && hasProbed && h.responsive()
}

// nextTaskProbes collects the edits of the next task that have no observation to plan from.
type nextTaskProbes struct {
	*driver
	current  *item
	position []int   // of that task, once it is known
	due      []*item // to be probed
}

// newNextTaskProbes returns nil if the next task is better probed when it is due, along with those after it.
func (d *driver) newNextTaskProbes(current *item) *nextTaskProbes {
	h := d.host
	o := current.step.Ordering()
	waitsAtEachTask := o.Position != nil && !o.Free && (o.Lockstep || !d.mayRunAhead())
	distributed := h.mirror != nil
	if !waitsAtEachTask || !d.mayReuseOutdated() || distributed {
		return nil
	}
	return &nextTaskProbes{driver: d, current: current}
}

// speculate is a [program.Speculate] that adds a step to due, or else ends the lookahead.
func (next *nextTaskProbes) speculate(s *program.Step, _ program.Confidence) (program.Outcome, error) {
	h := next.host
	at := s.Ordering().Position
	if next.position == nil {
		next.position = at
	}
	inNextTask := slices.Equal(at, next.position) && !slices.Equal(at, next.current.step.Ordering().Position)
	plainEdit := s.Ordering().Edit != nil && s.Chains && hasPlainProbe(s)
	needsOtherShell := s.User != ""
	full := len(next.due) == leastWindow
	if !inNextTask || !plainEdit || needsOtherShell || full {
		return program.Outcome{}, program.ErrEnough
	}
	it := next.flow.child(s)
	holder := h.probes.holder(it, 0) // steps with the same probe share one item's observation
	if holder == nil {
		holder = it
		h.probes.enqueueAhead(it)
	}
	it.seen = holder.seen
	if it.seen != nil {
		if p := it.planTask(); p.err == nil || p.change.Expected != "" { // good enough for [driver.reuseOutdated]
			return program.Outcome{}, program.ErrEnough
		}
	}
	if holder != next.current && !holder.lazy && !slices.Contains(next.due, holder) {
		next.due = append(next.due, holder)
	}
	return program.Outcome{}, &program.Waiting{Why: errNotObserved}
}

// probeNextInBackground starts to probe the next task while a delegate does the current one. The caller
// must not use the flow's host until it has called wait.
func (d *driver) probeNextInBackground(current *item, ahead program.Lookahead) (wait func()) {
	h := d.host
	next := d.newNextTaskProbes(current)
	if next == nil || ahead == nil || len(current.notify) > 0 {
		return func() {}
	}
	runLookahead(ahead, false, next.speculate)
	if len(next.due) == 0 {
		return func() {}
	}
	b := newBatch(next.due)
	for i := range b.Probes {
		b.Probes[i].Ahead = true
	}
	var results []session.Result
	done := make(chan error)
	go func() {
		done <- fault.Protect(func() error {
			return h.session.Do(d.ctx, b, func(r session.Result) { results = append(results, r) })
		})
	}()
	return func() {
		if <-done != nil { // the next step connects again
			h.session.Recover()
			h.seen.drop(h.items...)
		}
		for _, r := range results {
			h.seen.record(h.items[r.ID], r, outdated)
			h.seen.settleTimeout(h.items[r.ID], false)
		}
	}
}
