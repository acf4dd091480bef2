package converge

import (
	"cmp"
	"context"
	"slices"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
)

// maxStale is how often in a row the guard of one task may fail.
const maxStale = 5

// converge probes and plans consecutive local items, and then checks or applies
// them. If it is called again, it continues with those that have no result yet.
func (h *Host) converge(ctx context.Context, items []*item) error {
	for {
		items = slices.DeleteFunc(slices.Clone(items), func(it *item) bool { return it.reported })
		if len(items) == 0 {
			return nil
		}
		if err := h.observe(ctx, items); err != nil {
			return err
		}
		if err := h.convergeOnce(ctx, items, nil); err != nil {
			return err
		}
	}
}

// convergeOnce checks the observed items, or applies as many as one chain allows. The chain
// then probes the others again, and those beyond.
func (h *Host) convergeOnce(ctx context.Context, items, beyond []*item) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	for _, it := range items {
		it.intended()
	}
	plans := planAll(items)
	for ; len(plans) > 0; plans = plans[1:] {
		if h.fleet.cfg.Check && (!plans[0].item.forecast().Empty() || h.forecasts.lists.mayAffect(plans[0])) {
			var err error
			plans[0], err = plans[0].item.planWithHostReads(ctx)
			if err != nil {
				return err
			}
		}
		if err := plans[0].staleError(); err != nil {
			plans[0] = plan{item: plans[0].item, err: err}
		}
		if !plans[0].settled() || plans[0].inDoubt() {
			break
		}
		plans[0].notifyPlanned(ctx, report.OK)
		plans[0].reportInSync()
	}
	if len(plans) == 0 {
		return nil
	}
	if err := cmp.Or(abandonInDoubt(plans), checkFirstChange(&plans[0])); err != nil {
		return err
	}
	if h.fleet.cfg.Check {
		return check(ctx, h, plans)
	}
	done, err := apply(ctx, h, plans, beyond)
	first := plans[0].item
	if err != nil || done > 0 {
		first.stale = 0
		return err
	}
	first.stale++
	if first.stale == maxStale {
		return plans[0].fail(&fault.UnstableError{})
	}
	return nil
}

// checkFirstChange returns why the first task that differs cannot be changed. Everything before
// it is done, so it has nothing left to wait for.
func checkFirstChange(p *plan) error {
	it := p.item
	if fallback := it.host.fleet.cfg.FallbackPlan; fallback != nil && p.fixable() && !p.waiting() {
		p.change, p.err = fallback(it.stage, it.owner.Name, p.change, p.err)
	}
	switch {
	case p.err != nil && !p.waiting() && !it.host.pending:
		return &failedTry{plan: *p, err: p.err}
	case it.rebooted && p.change.Reboots > 0:
		return &failedTry{plan: *p, err: &fault.DriftError{Left: p.change}}
	}
	return nil
}
