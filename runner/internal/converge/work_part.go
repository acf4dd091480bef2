package converge

import (
	"context"
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
)

// Part is what one host does in one segment of a stage (see [program.Segment]): the
// unit of work that is scheduled. Its methods record failures in the host's outcome.
type Part struct {
	Host  *Host
	Stage string

	steps program.Part
	work  []*item

	// Only in a rolling update:
	before, after, gate []*item
	marker              []*item // at most one handler, pending until the gate has passed

	withdrawn bool // see [Part.Withdraw]
}

// Add gives the host more work. All stages are added before the first one runs, so
// that their probes share a round trip. The work of a standby is left out of that
// trip, because another host will probably do it. Namesakes is the number of earlier
// stages with the same name.
func (h *Host) Add(stage string, namesakes int, of program.Part, standby bool) *Part {
	add := func(steps []*program.Step, lazy bool) []*item {
		return h.add(steps, scope{stage: stage, namesakes: namesakes, lazy: lazy, rolls: of.Batches != nil})
	}
	p := &Part{
		Host: h, Stage: stage, steps: of,
		before: add(of.Before, true), work: add(of.Work, standby), after: add(of.After, true),
		gate: add(of.Gate, true), marker: add(of.End, standby),
	}
	h.parts = append(h.parts, p)
	h.order = nil
	h.description.add(p)
	return p
}

// Empty reports whether the host takes no part in the segment.
func (p *Part) Empty() bool { return len(p.work)+len(p.marker) == 0 }

// first returns the item that is blamed for errors of a whole part that is not empty.
func (p *Part) first() *item {
	if len(p.work) > 0 {
		return p.work[0]
	}
	return p.marker[0]
}

// Delegates returns the hosts that the part delegates tasks to.
func (p *Part) Delegates() (hosts []*Host) {
	for _, it := range descendants(slices.Concat(p.before, p.work, p.after, p.gate)) {
		if it.delegation != nil && it.delegation.remote != nil {
			hosts = append(hosts, it.delegation.remote.host)
		}
	}
	return hosts
}

// Run checks any part, or applies one that is not a rolling update.
func (p *Part) Run(ctx context.Context) {
	p.begin(ctx)
	switch {
	case p.Host.Outcome.absent != nil:
		p.postpone()
	case len(p.before)+len(p.after) == 0:
		p.Host.do(ctx, p.work)
		p.Host.do(ctx, p.marker)
	default:
		if u := p.Update(ctx); u != nil {
			u.check(ctx)
		}
	}
}

// postpone reports the work of an absent host, which has no service to drain.
func (p *Part) postpone() {
	for _, it := range descendants(slices.Concat(p.work, p.marker)) {
		if it.step.Kind != program.Try {
			it.postpone(p.Host.Outcome.absent)
		}
	}
}

// Skip reports the work that was not done. The steps around a rolling update that
// never started do not count as work.
func (p *Part) Skip() { skip(p.work, p.marker) }

var errNoResult = errors.New("the task has no result; this is a bug in hrun")

// RequireResults fails a healthy host if any of the work has no result. It keeps a bug in the engine
// from passing for success.
func (p *Part) RequireResults() {
	work := leaves(p.work)
	i := slices.IndexFunc(work, func(it *item) bool {
		return !it.reported && !(it.directs() && p.Host.recovered()) // the journal has only tasks
	})
	if i >= 0 && !p.Host.Failed() {
		p.Host.Outcome.err = work[i].fail(errNoResult)
	}
}
