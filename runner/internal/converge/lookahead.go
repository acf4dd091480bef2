package converge

import (
	"errors"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
)

// A flow decides each step only when it is due, which would cost a round trip for each probe:
//
//	- package: {name: nginx}
//	- template: {src: site.j2, dest: /etc/nginx/site.conf}
//	- service: {name: nginx, state: started}
//
// So when one step needs a round trip, the lookahead speculates which steps follow, and their probes are
// sent along. A later step finds its observation by the text of its probe (probe_index.go).
//
// Invariant: a probe changes nothing, and an observation is only used while it is valid. So a wrong guess
// costs time and nothing else. See TestProbesAheadDoNotHideChanges. Changes need certainty: see lookahead_chain.go.

// prepareProbe sees to it that a step that is due leaves no outdated answers behind. It returns
// the lookahead to use, and a function to call once the step is done.
func (d *driver) prepareProbe(it *item, ahead program.Lookahead) (program.Lookahead, func()) {
	how := it.step.Probing
	local := it.step.On == nil
	switch {
	case how.Awaits && local && d.alone(): // the probes that share its trip run after it
		d.Expire()
	case how.Awaits:
		return nil, d.Expire
	case how.Value && local:
		return ahead, func() { d.host.probes.invalidateValue(it) }
	}
	return ahead, func() {}
}

// window limits how many steps are probed ahead. Each change makes those probes useless, so a fixed
// size would take quadratic time. Instead, the size follows how many of them were used.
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
	if err := h.prime(d.ctx, it); err != nil {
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

// reportIfSimilarInSync reports the item as in sync if it has no observation of its own, and that
// of a similar task shows it.
func (d *driver) reportIfSimilarInSync(it *item) bool {
	h := d.host
	if it.step.Similar == nil || h.seen.valid(it) {
		return false
	}
	if d.Check() && (h.pending || !h.forecast().Empty()) { // a planned change may alter it
		return false
	}
	similar := h.probes.holder(d.flow.child(standIn(it.step)), 0)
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

// fillChain adds later steps to the chain that applies a plan, and returns the items to probe after it.
func (d *driver) fillChain(p plan, ahead program.Lookahead, chain *flowChain) []*item {
	switch {
	case d.Check() || !p.changes() || p.change.Reboots > 0:
	case d.alone():
		due := d.lookAhead(p.item, ahead, true, chain)
		return d.extendPastReadOnly(p, ahead, chain, due)
	case ahead != nil:
		return d.fillChainInStep(p.item, ahead, chain)
	}
	return nil
}

// fillChainInStep is for a host that works in step with others. Their changes outdate its probes, so
// after the chain it only probes what [nextTaskProbes] finds.
func (d *driver) fillChainInStep(it *item, ahead program.Lookahead, chain *flowChain) []*item {
	next := d.newNextTaskProbes(it)
	if !chain.open && next == nil {
		return nil
	}
	d.lookAhead(it, func(changing bool, speculate program.Speculate) {
		ahead(changing, func(s *program.Step, how program.Confidence) (program.Outcome, error) {
			chain.open = chain.open && how == program.Certain
			if chain.open {
				o, err := speculate(s, how)
				if chain.open { // the step has joined it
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

// lookAhead returns the items after the current one that are worth probing in the same round trip, and adds
// to the chain the steps that can join it. Changing says that the current step is about to change the host, so
// that even valid observations have to be renewed.
//
// It normally stops at the next change, which would outdate the probes after it. But a chain needs an
// observation for each link. So past a change that may start a chain, it goes on to the steps that have never
// been probed. It stops at the first that has been, unless it has only passed read-only commands.
func (d *driver) lookAhead(current *item, ahead program.Lookahead, changing bool, chain *flowChain) []*item {
	if ahead == nil || d.host.fleet.cfg.NoLookahead {
		return nil
	}
	s := &speculation{
		driver: d, current: current, changing: changing, chain: chain, left: d.window.size,
		listed: map[int]bool{current.id: true},
		queued: map[probeKey]int{current.probeKey(): 1},
	}
	if chain.replies == nil { // or else this is the second look from one step
		s.left = d.window.next()
	}
	runLookahead(ahead, changing, s.step)
	for _, it := range d.passed[:min(len(d.passed), max(s.left, 0))] {
		if !d.host.inOtherAccount() {
			s.probeIfNeeded(it)
		}
	}
	d.passed = nil
	return s.due
}

// runLookahead calls a lookahead, and ignores a panic: the step that panics will do so again when it is due.
func runLookahead(ahead program.Lookahead, changing bool, speculate program.Speculate) {
	_ = fault.Protect(func() error {
		ahead(changing, speculate)
		return nil
	})
}

var errNotObserved = errors.New("it is not probed yet")

// speculation is the state of one call of [driver.lookAhead].
type speculation struct {
	driver   *driver
	current  *item
	changing bool // the current step is about to change the host, which outdates all observations
	chain    *flowChain

	left   int              // how many more steps it may look at
	due    []*item          // the items to probe
	listed map[int]bool     // the IDs of the items that the round trip probes
	queued map[probeKey]int // how many steps so far have asked for the same value

	pastChange bool // it has passed a change that may start a later chain
	pastWrite  bool // it has passed such a change that is not a read-only command
}

// step is a [program.Speculate]. It adds the step's probe to the round trip if that is of use.
func (s *speculation) step(step *program.Step, how program.Confidence) (program.Outcome, error) {
	h := s.driver.host
	s.left--
	if s.left < 0 {
		return program.Outcome{}, program.ErrEnough
	}
	if step.Probing.Outbound { // it contacts a server, so it is only sent when it is due
		s.chain.open = false
		if step.Similar == nil {
			return program.Outcome{}, &program.Waiting{Why: errNotObserved}
		}
		step = standIn(step)
	}
	it := s.driver.flow.child(step)
	if it.probeKey().probe == "" {
		it.seen = &session.Result{}
		return s.outcome(it, how)
	}

	index := 0
	if step.Probing.Value {
		index = s.queued[it.probeKey()]
		s.queued[it.probeKey()]++
	}
	holder := h.probes.holder(it, index)
	probedBefore := holder != nil && holder.seen != nil && !s.listed[holder.id]
	if probedBefore && s.pastWrite {
		return program.Outcome{}, program.ErrEnough
	}
	if holder == nil {
		holder = it
		h.probes.enqueueAhead(it)
	}
	usableForLaterChain := probedBefore && s.pastChange
	if !usableForLaterChain && !holder.lazy {
		s.probeIfNeeded(holder)
	}
	it.seen = holder.seen
	it.resume(holder)
	return s.outcome(it, how)
}

// probeIfNeeded adds the item to the round trip, unless its observation is valid and will stay so.
func (s *speculation) probeIfNeeded(it *item) {
	if !s.listed[it.id] && (s.changing || !s.driver.host.seen.valid(it)) {
		s.due = append(s.due, it)
		s.listed[it.id] = true
	}
}

// outcome adds the item to the chain if it can, and returns the outcome that its last observation suggests.
func (s *speculation) outcome(it *item, how program.Confidence) (program.Outcome, error) {
	d := s.driver
	chain := s.chain
	if it.seen == nil {
		chain.open = false
		return program.Outcome{}, &program.Waiting{Why: errNotObserved}
	}
	p := chain.expected(it.planTask())
	links := len(chain.items)
	chained := chain.add(p, how)
	if chain.replies != nil && len(chain.items) > links { // the steps so far are links, and need no other probe
		s.due = nil
		s.listed = map[int]bool{s.current.id: true}
		s.queued = map[probeKey]int{}
		if speculated, ok := chain.speculateReply(it); ok {
			return speculated, nil
		}
	}
	if p.err != nil {
		return program.Outcome{}, &program.Waiting{Why: p.err}
	}
	willApply := !p.change.Empty() && how != program.Speculative && !d.Check() && !it.step.DryRun
	if willApply && !chained { // its change will outdate the probes after it
		if !s.looksPast(p) {
			return program.Outcome{}, program.ErrEnough
		}
		s.pastChange = true
		s.pastWrite = s.pastWrite || !p.onlyReads()
	}
	return p.outcome(!p.change.Empty()), nil
}

// looksPast reports whether the steps after a change are worth probing, since they may join its chain.
func (s *speculation) looksPast(p plan) bool {
	isEdit := p.item.step.Ordering().Edit != nil
	return p.chains() && (isEdit || s.driver.alone() && !s.changing)
}
