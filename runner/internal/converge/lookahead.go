package converge

import (
	"errors"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A flow decides each step only when it is due. To save round trips, it is asked which
// steps it expects, and their probes are sent early. An observation is then found by the
// text of its probe, so a wrong guess costs time and nothing else. Changes are never guessed:
// see flowchain.go.

// probeKey finds the items that hold the observations of a probe. A state has one. A value has a
// queue with one for each step that is expected, so that they still share a round trip.
type probeKey struct {
	user  string
	login program.Login
	probe sh.Script
	value bool
}

func (it *item) probeKey() probeKey {
	if it.key == nil {
		it.key = &probeKey{user: it.step.User, probe: it.task.Probe(), value: it.step.Probing.Value}
		if login := it.step.Login; login != nil {
			it.key.login = *login
		}
	}
	return *it.key
}

// holder returns the listed item that has the same probe, or nil. Index is its place in the queue.
func (h *Host) holder(it *item, index int) *item {
	if ids := h.probes[it.probeKey()]; index < len(ids) {
		return h.items[ids[index]]
	}
	return nil
}

// hold lists the item. It takes the place and the observation of one with the same probe.
func (h *Host) hold(it *item) {
	if old := h.holder(it, 0); old != nil {
		it.id = old.id
		it.seen = old.seen
		it.seenAt = old.seenAt
		h.items[old.id] = it
		it.resume(old)
		return
	}
	h.enqueue(it)
}

func (h *Host) enqueue(it *item) {
	h.list(it)
	h.probes[it.probeKey()] = append(h.probes[it.probeKey()], it.id)
}

// invalidateValue moves a held value to the end of its queue. The same probe may be held as a state too,
// as that of facts is, which must not give a later step an earlier answer.
func (h *Host) invalidateValue(it *item) {
	key := it.probeKey()
	h.seen.outdate(it)
	h.probes[key] = append(h.probes[key][1:], it.id)
	key.value = false
	for _, id := range h.probes[key] {
		h.seen.outdate(h.items[id])
	}
}

// prepareProbe sees to it that a step that is due leaves no outdated answers behind. It returns
// the lookahead to use, and a function to call once the step is done.
func (d *driver) prepareProbe(it *item, ahead program.Lookahead) (program.Lookahead, func()) {
	switch how, local := it.step.Probing, it.step.On == nil; {
	case how.Awaits && local && len(d.Batch().Hosts) <= 1: // the probes that share its trip run after it
		d.Expire()
	case how.Awaits:
		return nil, d.Expire
	case how.Value && local:
		return ahead, func() { d.host.invalidateValue(it) }
	}
	return ahead, func() {}
}

// window limits how many steps are probed ahead. Every change makes those probes useless,
// so it follows how many were used, which keeps their total linear.
type window struct{ size, used int }

const firstWindow, leastWindow = 1024, 64

func (w *window) next() int {
	if w.size == 0 {
		w.size = firstWindow
	} else {
		w.size = max(leastWindow, w.size/2, 2*w.used)
	}
	w.used = 0
	return w.size
}

// observe makes sure that the item has a valid observation.
func (d *driver) observe(it *item, ahead program.Lookahead) error {
	h := d.host
	if err := d.prime(it); err != nil {
		return err
	}
	h.seen.settleTimeout(it, true)
	now := h.seen.now()
	switch {
	case h.seen.valid(it):
		return nil
	case it.probeKey().probe == "" && (d.Check() || h.responsive()):
		h.seen.record(it, session.Result{Kind: session.Probed, ID: it.id}, now)
		return nil
	}
	h.events.Progress(it.stage, h.Name, "probing", "")
	defer h.events.Progress("", h.Name, "", "")
	b := newBatch(append([]*item{it}, d.lookAhead(it, ahead, false, &flowChain{})...))
	for i := range b.Probes {
		b.Probes[i].Ahead = i > 0
	}
	return h.session.Do(d.ctx, b, func(r session.Result) {
		h.seen.record(h.items[r.ID], r, now)
		if r.ID != it.id {
			h.seen.settleTimeout(h.items[r.ID], false)
		}
	})
}

// inSyncBySimilar reports the item as in sync if it has no observation of its own, and that
// of a similar task shows it.
func (d *driver) inSyncBySimilar(it *item) bool {
	h := d.host
	if it.step.Similar == nil || h.seen.valid(it) || d.Check() && (h.pending || !h.forecast().Empty()) {
		return false
	}
	similar := h.holder(d.flow.child(standIn(it.step)), 0)
	if similar == nil || !h.seen.valid(similar) || similar.seen.Err != nil {
		return false
	}
	p := it.planFrom(similar.seen.Stdout)
	if p.inSync() {
		p.notifyPlanned(d.ctx, report.OK)
		p.reportInSync()
	}
	return p.inSync()
}

// standIn returns a step for the similar task of another.
func standIn(s *program.Step) *program.Step {
	similar := *s
	similar.Task = s.Similar
	similar.Similar = nil
	similar.Probing = program.Probing{}
	return &similar
}

// afterChange fills the chain that applies a plan, and returns the items to probe after it.
// With other hosts in step, those are only what a [nextTaskProbes] finds.
func (d *driver) afterChange(p plan, ahead program.Lookahead, chain *flowChain) []*item {
	switch alone := len(d.Batch().Hosts) <= 1; {
	case d.Check() || p.err != nil || p.change.Empty() || p.change.Reboots > 0:
	case alone:
		return d.extendPastReadOnly(p, ahead, chain, d.lookAhead(p.item, ahead, true, chain))
	case ahead != nil:
		return d.afterChangeInStep(p.item, ahead, chain)
	}
	return nil
}

func (d *driver) afterChangeInStep(it *item, ahead program.Lookahead, chain *flowChain) []*item {
	next := d.newNextTaskProbes(it)
	if !chain.open && next == nil {
		return nil
	}
	d.lookAhead(it, func(changing bool, speculate program.Speculate) {
		ahead(changing, func(s *program.Step, how program.Confidence) (program.Outcome, error) {
			chain.open = chain.open && how == program.Certain
			if chain.open {
				if o, err := speculate(s, how); chain.open {
					return o, err
				}
			}
			if next == nil {
				return program.Outcome{}, program.ErrEnough
			}
			return next.speculate(s, how)
		})
	}, true, chain)
	if next == nil {
		return nil
	}
	return next.due
}

// lookAhead returns the items after the current one that have to be probed, up to the next
// change. If the host is about to change, that is all of them. Past a change that may start a chain,
// it goes on while they have never been probed, because a chain needs an observation for each link. Past
// read-only commands, it looks for all such items.
func (d *driver) lookAhead(current *item, ahead program.Lookahead, changing bool, chain *flowChain) (due []*item) {
	h := d.host
	if ahead == nil || h.fleet.cfg.NoLookahead {
		return nil
	}
	left := d.window.size
	listed := map[int]bool{current.id: true}
	if chain.replies == nil { // or else this is the second look from one step
		left = d.window.next()
	}
	queued := map[probeKey]int{current.probeKey(): 1}
	pastChange := false
	pastWrite := false
	speculate := func(it *item, how program.Confidence) (program.Outcome, error) {
		links := len(chain.items)
		o, p, err := d.speculateOutcome(it, how, chain)
		if chain.replies != nil && len(chain.items) > links { // the steps so far are links, and need no other probe
			due = nil
			listed = map[int]bool{current.id: true}
			queued = map[probeKey]int{}
			if speculated, ok := chain.speculateReply(it); ok {
				return speculated, nil
			}
		}
		if err == program.ErrEnough && p.chains() && (it.step.Ordering().Edit != nil || len(d.Batch().Hosts) <= 1 && !changing) {
			pastChange = true
			pastWrite = pastWrite || !p.onlyReads()
			o = p.outcome(true)
			err = nil
		}
		return o, err
	}
	_ = fault.Protect(func() error { // the step that panics will do so again
		ahead(changing, func(s *program.Step, how program.Confidence) (program.Outcome, error) {
			left--
			if left < 0 {
				return program.Outcome{}, program.ErrEnough
			}
			if s.Probing.Outbound {
				chain.open = false
				if s.Similar == nil {
					return program.Outcome{}, &program.Waiting{Why: errNotObserved}
				}
				s = standIn(s)
			}
			it := d.flow.child(s)
			if it.probeKey().probe == "" {
				it.seen = &session.Result{}
				return speculate(it, how)
			}
			index := 0
			if s.Probing.Value {
				index = queued[it.probeKey()]
				queued[it.probeKey()]++
			}
			holder := h.holder(it, index)
			known := pastChange && holder != nil && holder.seen != nil && !listed[holder.id]
			if known && pastWrite {
				return program.Outcome{}, program.ErrEnough
			}
			if holder == nil {
				h.events.Mask.AddTask(s.Task)
				holder = it
				it.reported = true
				h.enqueue(it)
			}
			if !known && !listed[holder.id] && !holder.lazy && (changing || !h.seen.valid(holder)) {
				due = append(due, holder)
				listed[holder.id] = true
			}
			it.seen = holder.seen
			it.resume(holder)
			return speculate(it, how)
		})
		return nil
	})
	for _, it := range d.passed[:min(len(d.passed), max(left, 0))] {
		if !h.inOtherAccount() && !listed[it.id] && (changing || !h.seen.valid(it)) {
			due = append(due, it)
			listed[it.id] = true
		}
	}
	d.passed = nil
	return due
}

var errNotObserved = errors.New("it is not probed yet")

// speculateOutcome returns the outcome and the plan that the item's last observation suggests.
func (d *driver) speculateOutcome(it *item, how program.Confidence, chain *flowChain) (program.Outcome, plan, error) {
	if it.seen == nil {
		chain.open = false
		return program.Outcome{}, plan{}, &program.Waiting{Why: errNotObserved}
	}
	p := chain.expected(it.planTask())
	switch chained := chain.add(p, how); {
	case p.err != nil:
		return program.Outcome{}, p, &program.Waiting{Why: p.err}
	case !p.change.Empty() && how != program.Speculative && !chained && !d.Check() && !it.step.DryRun:
		return program.Outcome{}, p, program.ErrEnough
	}
	return p.outcome(!p.change.Empty()), p, nil
}
