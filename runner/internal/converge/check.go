package converge

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
)

// check reports what apply would do, and changes nothing. Each task is planned from what the
// changes before it will leave, or else reported as waiting.
func check(ctx context.Context, h *Host, plans []plan) error {
	if err := preview(ctx, h, plans); err != nil {
		return err
	}
	for _, first := range plans { // each task adds to the forecast, so the next one is planned again
		p, err := first.item.planWithHostReads(ctx)
		if err != nil {
			return err
		}
		previewsStillApply := p.from == first.from && first.err == nil && len(p.change.Steps) == len(first.previews)
		if previewsStillApply {
			p.previews = first.previews
			p.rejected = first.rejected
		} else {
			again := []plan{p}
			if err := preview(ctx, h, again); err != nil {
				return err
			}
			p = again[0]
		}
		if err := p.check(ctx); err != nil {
			return err
		}
	}
	return nil
}

// check reports one task, and adds its change to the forecast.
func (p plan) check(ctx context.Context) error {
	it := p.item
	switch {
	case p.err != nil && p.waiting():
		return p.conclude(ctx, report.Waiting)
	case p.err != nil:
		return p.fail(p.err)
	case p.tentative() != nil:
		p.err = p.tentative()
		p.predicted = false
		return p.conclude(ctx, report.Waiting)
	case p.change.Empty():
		p.notifyPlanned(ctx, report.OK)
		p.report(report.OK)
		return nil
	case it.unsupported != nil:
		return p.fail(it.unsupported)
	case p.refusalOfEdits() != nil:
		return p.fail(p.refusalOfEdits())
	case p.rejected == nil:
		return p.conclude(ctx, report.Planned)
	default: // a preview has rejected the change, but perhaps only for lack of an earlier one
		rejected := p
		rejected.err = p.rejected
		rejected.predicted = false // a validator may read anything
		rejected = rejected.waitIfFixable()
		if !rejected.waiting() {
			return p.fail(p.rejected)
		}
		return rejected.conclude(ctx, report.Waiting)
	}
}

// conclude reports a task as planned or waiting. It updates the forecast first, since that may read the
// host: if the connection breaks, the task is still unreported, and so is tried again.
func (p plan) conclude(ctx context.Context, result report.Result) error {
	it := p.item
	p.provisionalCause = new(p.uncertainty())
	if it.delegation != nil {
		it.declareEffects(false)
	} else if err := p.addChangeToForecast(ctx, result == report.Planned); err != nil {
		return err
	}
	p.notifyPlanned(ctx, result)
	it.host.fleet.irreversible.note(p)
	p.report(result)
	mayNotify := p.counts() || result != report.Planned
	if mayNotify {
		it.host.markers.add(it)
	}
	if it.notifiesByName() { // it waits for its condition
		it.host.markers.mayNotifyAll(it, dependsOn(it.step.Mention()))
	}
	return nil
}

// postpone reports, in check mode, that the item waits for a planned change.
func (it *item) postpone(why error) {
	it.report(report.Waiting, why)
	it.declareEffects(false)
	it.host.fleet.irreversible.note(plan{item: it})
	it.host.markPending()
	it.host.markers.add(it)
}

// preview runs the Preview script of each [tasks.Step] of the plans, in one round trip. It stores their
// output in the plans, and why the host would reject a change.
func preview(ctx context.Context, h *Host, plans []plan) error {
	type step struct{ plan, index int }
	var steps []step
	var scripts []session.Script
	for i, p := range plans {
		plans[i].previews = make([]string, len(p.change.Steps))
		for j, s := range p.change.Steps {
			if s.Preview != "" && p.err == nil && !p.item.step.DryRun {
				steps = append(steps, step{i, j})
				scripts = append(scripts, p.item.preview(s.Preview, h.fleet.cfg.TaskTimeout))
			}
		}
	}
	if len(scripts) == 0 {
		return nil
	}
	results, err := h.run(ctx, scripts...)
	for _, r := range results {
		p := &plans[steps[r.ID].plan]
		if r.TimedOut() {
			return p.fail(r.Err)
		}
		if failed, ok := errors.AsType[*fault.ScriptError](r.Err); ok {
			failed.Stdout = fault.Tail(r.Stdout)
		}
		p.previews[steps[r.ID].index] = strings.TrimSpace(r.Stdout)
		p.rejected = cmp.Or(p.rejected, r.Err)
	}
	return err
}

// notifyPlanned passes on a plan that is empty or in the forecast, if the caller of the check has asked for that.
func (p plan) notifyPlanned(ctx context.Context, result report.Result) {
	it := p.item
	tell := program.BuildOf(ctx).OnPlanned
	if tell == nil || it.task == nil || it.step.DryRun {
		return
	}
	if it.silent() || it.housekeeping() { // hrun's own records
		return
	}
	effects := it.effects(p.from)
	planned := program.Planned{
		Host: it.owner.Name, Step: it.step, Task: it.task, Steps: p.change.Steps, Account: it.account(),
		Waiting: result == report.Waiting, InSync: result == report.OK, Reads: effects.Reads, Alters: effects.Alters, Mask: it.host.events.Mask.Text,
	}
	if planned.InSync {
		planned.Provisional = p.contingent || p.uncertainty() != ""
	} else if it.exact && it.delegation == nil {
		// The check goes on after an error, which the next task meets again.
		planned.Exact = it.withHostReads(ctx, func() {
			view := it.view()
			planned.Files = nil
			for _, f := range view.Changed() {
				file := program.PlannedFile{File: f}
				if f.Type == effect.Regular {
					file.Content, _ = view.Content(f)
				}
				planned.Files = append(planned.Files, file)
			}
		}) == nil
	}
	tell(planned)
}
