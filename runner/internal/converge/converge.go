package converge

import (
	"context"

	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// maxStale is how often in a row the guard of one task may fail.
const maxStale = 5

// converge probes and plans consecutive local items, and then checks or applies
// them. If it is called again, it continues with those that have no result yet.
func (h *Host) converge(ctx context.Context, items []*item) error {
	for len(items) > 0 && items[0].reported {
		items = items[1:]
	}
	if err := h.observe(ctx, items); err != nil {
		return err
	}
	for stale := 0; len(items) > 0; {
		if err := ctx.Err(); err != nil {
			return err
		}
		plans := planAll(items)
		for len(plans) > 0 && plans[0].settled() {
			plans[0].reportInSync()
			items, plans = items[1:], plans[1:]
		}
		if len(plans) == 0 {
			break
		}
		if err := admit(&plans[0]); err != nil {
			return err
		}
		if h.fleet.cfg.Check {
			return check(ctx, h, plans)
		}
		done, err := apply(ctx, h, plans)
		if err != nil {
			return err
		}
		if stale++; done > 0 {
			items, stale = items[done:], 0
		}
		if stale == maxStale {
			return plans[0].fail(&fault.UnstableError{})
		}
	}
	return nil
}

// admit returns why the first task that differs cannot be changed. Everything before
// it is done, so it has nothing left to wait for.
func admit(p *plan) error {
	it := p.item
	if assume := it.host.fleet.cfg.Assume; assume != nil && p.fixable() && !it.host.pending {
		p.change, p.err = assume(it.stage, it.owner.Name, p.change, p.err)
	}
	switch {
	case p.err != nil && !it.host.pending:
		return &failedTry{plan: *p, err: p.err}
	case it.rebooted && p.change.Reboots > 0:
		return &failedTry{plan: *p, err: &fault.DriftError{Left: p.change}}
	}
	return nil
}
