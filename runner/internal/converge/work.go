package converge

import (
	"cmp"
	"context"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
)

// do runs the items, unless the host has failed. A failure that the recipe does not handle
// fails the host.
func (h *Host) do(ctx context.Context, items []*item) {
	defer h.restoreAccount()
	for len(items) > 0 && !h.Failed() && ctx.Err() == nil {
		var last *remainingWork
		if h.hasFlow() {
			w := h.remaining(items)
			if h.inOtherAccount() && !w.next.choosesAccount() { // that drops the observations
				h.restoreAccount()
				continue
			}
			switch {
			case w.next == nil: // it may never have connected
				skip(w.skipped)
				h.conclude(ctx, items, w.failed)
				return
			case w.next.startsFlow():
				h.runFlow(ctx, w.next, items)
				continue
			}
		}
		h.lastFailed = nil
		err := h.conn.retry(ctx, func() (err error) {
			last, err = h.follow(ctx, items)
			return err
		})
		if _, ok := err.(*fault.PanicError); ok {
			err = firstUnreported(items).fail(err)
		}
		switch failed := h.lastFailed; {
		case err == nil && last != nil && last.next != nil: // a flow is next
		case err == nil && ctx.Err() == nil:
			h.conclude(ctx, items, last.failed)
			return
		case ctx.Err() != nil || !fault.Is[*fault.TaskError](err) || failed == nil || !failed.contained():
			h.remaining(items) // takes the branches that the last chain has passed
			h.Fail(ctx, items[0].stage, err)
		}
	}
}

// firstUnreported returns the item that a panic outside any task is reported for.
func firstUnreported(items []*item) *item {
	for _, it := range leaves(items) {
		if !it.reported {
			return it
		}
	}
	return items[0]
}

// follow does the items until none is left or a flow is next, and returns what remains then. If it is called
// again after an error, it continues with those that have no result yet.
func (h *Host) follow(ctx context.Context, items []*item) (*remainingWork, error) {
	for {
		w := h.remaining(items)
		skip(w.skipped)
		if w.next == nil || w.next.startsFlow() || h.Failed() { // it may have been lost while it worked for another host
			return w, nil
		}
		if err := ctx.Err(); err != nil {
			return w, err
		}
		if err := h.advance(ctx, w, items); err != nil {
			return w, err
		}
	}
}

// advance makes some progress with the next step, according to its kind.
func (h *Host) advance(ctx context.Context, w *remainingWork, all []*item) error {
	it := w.next
	switch it.step.Kind {
	case program.Try:
		it.settleBlock()
		return nil
	case program.After:
		return it.settleBranch()
	case program.Barrier:
		return h.member.waitAtBarrier(it, all)
	}
	if it.probesHere() {
		if probed, err := h.observeAhead(ctx, w.chain, w.beyond); err != nil || probed && w.open != nil {
			return err // what was found may change what remains
		}
		return h.convergeOnce(ctx, w.chain, w.beyond)
	}
	switch needed, err := it.needed(ctx); {
	case err != nil:
		return err
	case !needed:
		return h.convergeOnce(ctx, []*item{it}, nil)
	case it.step.Kind == program.Stream: // it starts next
		return nil
	case it.deferred():
		return resolveAll(ctx, h, leading(w.chain, (*item).deferred), all)
	}
	return it.delegate(ctx)
}

// needed reports whether a task is to run, as far as its condition goes.
func (it *item) needed(ctx context.Context) (bool, error) {
	if it.when == nil {
		return true, nil
	}
	err := it.host.observe(ctx, []*item{it.when})
	return err == nil && it.when.seen.Err == nil && it.due(it.host.markers), err
}

// conclude fails the host for the failures that its blocks have passed on.
func (h *Host) conclude(ctx context.Context, items, failed []*item) {
	if len(failed) == 0 || h.Failed() {
		return
	}
	if !h.fleet.cfg.Check {
		h.Outcome.counts.Rollback = rollbackOutcome(items, failed)
	}
	if first := failed[0].result.Err; fault.Is[*fault.StoppedError](first) {
		h.Outcome.HoldBack(first)
	} else {
		h.Fail(ctx, failed[0].stage, first)
	}
	for _, it := range failed[1:] {
		h.Outcome.later = append(h.Outcome.later, it.result.Err)
	}
}

// attempt calls work, with retries, unless the host has failed. Its error fails the
// host; a panic is blamed on the item.
func (h *Host) attempt(ctx context.Context, first *item, work func() error) {
	if h.Failed() || ctx.Err() != nil {
		return
	}
	err := h.conn.retry(ctx, work)
	if _, ok := err.(*fault.PanicError); ok {
		err = firstUnreported([]*item{first}).fail(err)
	}
	if err != nil || ctx.Err() != nil {
		h.Fail(ctx, first.stage, err)
	}
}

// leading returns the longest prefix whose items all match.
func leading(items []*item, match func(*item) bool) []*item {
	n := 0
	for n < len(items) && match(items[n]) {
		n++
	}
	return items[:n]
}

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
		it.renewHandlers()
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
		err := plans[0].checkOrigin()
		if err != nil {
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
	if h.hasUnconfirmedPremises() {
		return h.confirmPremises(ctx)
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
