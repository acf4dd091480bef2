package converge

import (
	"cmp"
	"context"
	"strings"

	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
)

// check reports what apply would do, and changes nothing. A task that cannot be
// planned before an earlier change is applied is reported as waiting.
func check(ctx context.Context, h *Host, plans []plan) error {
	rejected, err := preview(ctx, h, plans)
	if err != nil {
		return err
	}
	for i, p := range plans {
		it, result := p.item, report.Waiting
		if it.marker() != nil || it.when != nil {
			p = it.plan() // an earlier task may notify or flush it
			if it.marker() != nil && len(p.change.Steps) == len(plans[i].previews) {
				p.previews = plans[i].previews
			}
		}
		switch {
		case p.superseded():
			p = plan{item: it, err: waitError{"it depends on the earlier change of", it.subject()}}
		case p.err != nil && !p.waiting():
			return p.fail(p.err)
		case p.err != nil:
		case p.tentative() != nil:
			p.err = p.tentative()
		case p.change.Empty():
			p.report(report.OK)
			continue
		case it.unsupported != nil:
			return p.fail(it.unsupported)
		case rejected[i] != nil && !h.pending:
			return p.fail(rejected[i])
		case rejected[i] != nil:
			p.err = rejected[i]
		default:
			result = report.Planned
		}
		if p.report(result); !p.harmless() {
			it.expectChange()
		}
	}
	return nil
}

// harmless reports whether apply would leave the host as it is, although it has work to do.
func (p plan) harmless() bool {
	s := p.item.step
	return s.DryRun || s.Harmless && (p.change.Always || p.change.Empty())
}

// expectChange tells the rest of a check that the item's change is only planned.
func (it *item) expectChange() {
	it.host.pending = true
	it.host.fleet.planned.Store(true)
	it.host.forecast.add(it)
	set(&it.host.forecast.titles, it.subject(), true)
}

// postpone reports, in check mode, that the item waits for a planned change.
func (it *item) postpone(why error) {
	it.report(report.Waiting, why)
	it.expectChange()
}

// preview runs the previews of all planned steps in one round trip, and stores their
// output in the plans. It returns, by plan, why the host would reject the change.
func preview(ctx context.Context, h *Host, plans []plan) (rejected []error, err error) {
	type step struct{ plan, index int }
	var steps []step
	var scripts []session.Script
	for i, p := range plans {
		plans[i].previews = make([]string, len(p.change.Steps))
		for j, s := range p.change.Steps {
			if s.Preview != "" && p.err == nil {
				steps = append(steps, step{i, j})
				scripts = append(scripts, session.Script{Purpose: session.Preview, Body: s.Preview, User: p.item.step.User, Timeout: h.fleet.cfg.TaskTimeout})
			}
		}
	}
	rejected = make([]error, len(plans))
	if len(scripts) == 0 {
		return rejected, nil
	}
	results, err := h.run(ctx, scripts...)
	for _, r := range results {
		s := steps[r.ID]
		if r.TimedOut() {
			return nil, plans[s.plan].fail(r.Err)
		}
		plans[s.plan].previews[s.index] = strings.TrimSpace(r.Stdout)
		rejected[s.plan] = cmp.Or(rejected[s.plan], r.Err)
	}
	return rejected, err
}
