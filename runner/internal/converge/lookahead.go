package converge

import (
	"github.com/hrun-dev/hrun/internal/program"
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
