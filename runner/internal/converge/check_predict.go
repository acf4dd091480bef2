package converge

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program/forecast"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/tasks"
)

// A probe cannot see the changes that a check has only planned:
//
//	- file: {path: /etc/app, state: directory}     # planned
//	- copy: {src: a.conf, dest: /etc/app/a.conf}   # its probe finds no directory
//
// So each plan of a check is compared with the forecast. It holds as it is, or is made again from the output
// that the task's model predicts, or the task waits.
//
// Invariant: a task that reads what the forecast marks as unknown waits, unless it runs in any case. An error
// that a planned change may fix also makes it wait. See TestFileInAPlannedDirectoryIsPlanned.

// waitError is why check mode cannot tell what a step will do.
type waitError struct {
	why, step string // the message is why, followed by the title of the step that is waited for
	current   error  // what the step fails with at present; may be nil
}

func (e waitError) Error() string { return e.why + " " + e.step }
func (e waitError) Unwrap() error { return e.current }

func dependsOn(title string) error { return waitError{why: reporttext.DependsOnResult, step: title} }

// The usual values of waitError.why.
const (
	dependsOnChange   = "it depends on the earlier change of"
	mayDependOnChange = "it may depend on the earlier change of"
)

// planWithHostReads returns the item's plan in check mode, and reads what the forecast needs for that.
func (it *item) planWithHostReads(ctx context.Context) (p plan, err error) {
	lists := &it.host.forecasts.lists
	p, err = it.planWithForecast(ctx)
	if err != nil || !lists.mayHideUpgrades(p) {
		return p, err
	}
	if err := lists.readNewLists(ctx, it); err != nil {
		return p, err
	}
	return it.planWithForecast(ctx)
}

func (it *item) planWithForecast(ctx context.Context) (p plan, err error) {
	if !it.probesHere() || it.forecast().Empty() {
		return it.plan(), nil
	}
	err = it.withHostReads(ctx, func() { p = it.plan() })
	return p, err
}

// readForPlans reads from the host what the forecast needs to plan the items, since [item.plan] cannot.
func (h *Host) readForPlans(ctx context.Context, items []*item) error {
	if !h.fleet.cfg.Check {
		return nil
	}
	for _, it := range items {
		if it.probesHere() && it.seen != nil {
			if _, err := it.planWithHostReads(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// predict returns what becomes of a plan once the planned changes are made.
func (p plan) predict() plan {
	it := p.item
	h := p.item.host
	switch {
	case !h.fleet.cfg.Check || it.forecast().Empty() && !h.pending:
		p.predicted = true // no planned change stands between the probe and the task
		return p
	case it.marker() != nil: // see [markerForecast]
		return p.waitIfFixable()
	}
	p, e, cause := p.revised()
	model, _ := effect.ModelOf(e)
	runsAnyway := p.err == nil && p.change.Always && model == nil && !it.step.Guarded && !it.step.Repeat && !p.onlyRestored()
	// Even a final error may go away if it is about a state that a planned change replaces.
	errorMayGoAway := cause != "" && model != nil && fault.Is[*tasks.FinalError](p.err)
	failsAnyway := p.err != nil && !p.fixable() && !errorMayGoAway
	switch {
	case runsAnyway || failsAnyway:
		return p
	case cause != "":
		return plan{item: it, from: p.from, err: waitError{dependsOnChange, cause, p.err}}
	case p.err != nil:
		return p.waitIfFixable()
	}
	if cause := it.likelyCause(e); cause != "" {
		// The task waits, but stays predicted: it leaves the same state, whatever that change creates first.
		return plan{item: it, from: p.from, predicted: p.predicted, inSyncNow: p.change.Empty(), err: waitError{why: mayDependOnChange, step: cause}}
	}
	if why := p.whyTentative(e); why != nil {
		p.err = why
		p.inSyncNow = true
	}
	return p
}

// revised returns the plan as far as its model can predict it, and its effects. Cause is the title of a
// planned change that leaves something unknown that the task reads, or "".
func (p plan) revised() (_ plan, e effect.Effects, cause string) {
	it := p.item
	view := p.item.view()
	e = it.effects(p.from)
	if model, _ := effect.ModelOf(e); model != nil && it.seen.Err == nil {
		p, cause = p.predictByModel(model, view)
	}
	unmodeled := e
	if p.predicted {
		e = it.effects(p.from)
		_, unmodeled = effect.ModelOf(e)
	}
	return p, e, cmp.Or(cause, view.Awaited(unmodeled), view.Packager(e))
}

// likelyCause returns the title of a change that does not name what the task reads, but is too likely
// to alter it for a provisional result to be of use, or "".
func (it *item) likelyCause(e effect.Effects) string {
	switch {
	case effect.Has(e, effect.Missing):
		return it.view().MayCreate(e.Reads)
	case effect.Has(e, effect.Preempted):
		return it.view().MayBring(e.Reads)
	}
	return ""
}

// predictByModel returns the plan that the task will make, or else the cause of what is not known.
func (p plan) predictByModel(model effect.Model, view *forecast.View) (_ plan, cause string) {
	var output string
	err := fault.Protect(func() (err error) {
		output, err = model.Predict(p.from, view)
		return err
	})
	if unknown, ok := errors.AsType[*forecast.UnknownError](err); ok {
		return p, unknown.Cause
	}
	if err == nil && output != p.from {
		p = p.item.planPredicted(output).withoutSecondRun()
	}
	p.predicted = err == nil
	return p, ""
}

// planPredicted is like planFrom. A step of a flow is planned several times from the same prediction,
// which may hold a whole file.
func (it *item) planPredicted(output string) plan {
	if it.held == nil {
		return it.planFrom(output)
	}
	if last := it.held.predicted; last == nil || last.from != output {
		it.held.predicted = new(it.planFrom(output))
	}
	return *it.held.predicted
}

// whyTentative returns why a task that is in sync only because something is missing may not stay so, or nil.
func (p plan) whyTentative(e effect.Effects) error {
	it := p.item
	h := p.item.host
	if !p.change.Empty() || p.change.Tentative == "" {
		return nil
	}
	switch cause := it.view().MayCreate(e.Reads); {
	case it.changingSource != "" && h.pending:
		return waitError{why: "it depends on output from", step: it.changingSource + ", which has pending changes"}
	case cause != "":
		return waitError{why: mayDependOnChange, step: cause}
	case h.pending && has(e.Reads, effect.Undeclared):
		return waitError{why: mayDependOnChange, step: it.owner.forecasts.lastChange()}
	}
	return nil
}

func has(resources []effect.Resource, kind effect.Kind) bool {
	return slices.ContainsFunc(resources, func(r effect.Resource) bool { return r.Kind == kind })
}

// waitIfFixable returns the plan as waiting if a planned change may fix its error. That error is not shown,
// since its advice would be wrong.
func (p plan) waitIfFixable() plan {
	it := p.item
	h := p.item.host
	if !h.fleet.cfg.Check || !p.fixable() || p.waiting() {
		return p
	}
	var cause string
	if !p.predicted && it.probesHere() {
		cause = it.view().CauseOnTheWay(it.effects(p.from).Reads)
	}
	if cause != "" {
		p.err = waitError{dependsOnChange, cause, p.err}
		return p
	}
	// A predicted plan already accounts for the planned changes. For another, any of them may be the fix.
	if !p.predicted && (h.pending || !it.forecast().Empty()) {
		cause = it.owner.forecasts.lastChange()
	}
	cause = cmp.Or(cause, it.uncertainty(p.from))
	if cause != "" {
		p.err = waitError{mayDependOnChange, cmp.Or(it.forecast().LikelyFix(), cause), p.err}
	}
	return p
}

// waiting reports whether the plan's error is that check mode cannot tell what the task will do.
func (p plan) waiting() bool {
	return fault.Is[waitError](p.err) || p.item.host.pending && fault.Is[*fault.NotCreatedError](p.err)
}

// lastChange names the planned task that is most likely to matter to the host.
func (f *hostForecasts) lastChange() string {
	return cmp.Or(f.last, f.shared.last.String(), "another host")
}

// harmless reports whether the plan's work does not count as a change of the host.
func (p plan) harmless() bool { return p.item.step.DryRun || p.item.step.Harmless }

// opaque reports whether the plan runs a script whose effects cannot be known.
func (p plan) opaque() bool {
	return !p.harmless() && has(p.item.effects(p.from).Alters, effect.Anything)
}

// addChangeToForecast adds the change of a task that is planned, or else waiting.
func (p plan) addChangeToForecast(ctx context.Context, planned bool) error {
	it := p.item
	if it.step.DryRun {
		return nil
	}
	failsNow := !planned && errors.Unwrap(p.err) != nil
	modelGivesResult := p.predicted && it.changingSource == "" && !p.hidesContent() && !failsNow
	c := forecast.Change{
		Effects: it.effects(p.from), Got: p.from, Harmless: it.step.Harmless, InSync: p.inSyncNow,
		Predicted: modelGivesResult,
		Certain:   planned && !(it.step.Undecided && p.opaque()), // such a script may turn out to change nothing
	}
	if p.onlyRestored() && planned {
		c.Effects = effect.Effects{}
	}
	if p.change.Waits || it.housekeeping() {
		c.Effects = effect.With(c.Effects, effect.Confined)
	}
	if !planned && !c.InSync && it.seen != nil {
		c.InSync = it.planTask().inSync()
	}
	return it.withHostReads(ctx, func() {
		it.addToForecast(it.view(), it.host.machine(), c)
		if path, _ := p.path(); path != "" && p.writesContent() { // the forecast has just read its directory
			it.inPrivateDirectory = it.view().InPrivateDirectory(path)
		}
	})
}

func (p plan) writesContent() bool {
	return slices.ContainsFunc(p.change.Steps, func(s tasks.Step) bool { return strings.HasSuffix(s.Field, "content") })
}

// hidesContent reports whether the plan writes content that must not show, as it would in the diff
// of a later task that is planned from it.
func (p plan) hidesContent() bool {
	return (p.item.step.Hidden || p.item.step.Terse) && p.writesContent()
}

// declareEffects adds a task that has no plan to the forecast. Certain says that it will change the host;
// otherwise it may not even run.
func (it *item) declareEffects(certain bool) {
	got := ""
	if it.probed() && it.delegation == nil {
		got = it.seen.Stdout
	}
	view := it.view()
	machine := it.host.machine()
	if on := it.step.On; on != nil && it.owner == it.host {
		view = it.host.forecasts.viewOf(*on, it.step.Mention())
		machine = machineOf(*on)
	}
	it.addToForecast(view, machine, forecast.Change{Effects: it.effects(got), Got: got, Certain: certain, Harmless: it.step.Harmless})
}

// addToForecast records a change, and tells the rest of the check that one is pending.
func (it *item) addToForecast(view *forecast.View, machine string, c forecast.Change) {
	h := it.host
	if it.silent() || it.endsUpdate() { // hrun's own records
		c.Effects = effect.Effects{}
	}
	var s forecast.Summary
	panicked := fault.Protect(func() error {
		s = view.Record(c)
		return nil
	})
	if panicked != nil {
		// Its model has panicked halfway, so no later result is certain.
		c.Effects = effect.Effects{Alters: slices.Concat(c.Effects.Alters, ofHost(h.Name, effect.Undeclared.Of(it.step.Mention())))}
		s = view.Record(c)
	}
	it.exact = s.Exact
	if s.Alters {
		it.noteChangeOf(machine)
	}
	it.owner.forecasts.noteReach(it.step.Mention(), machine, s)
	if len(c.Effects.Alters) > 0 {
		it.owner.forecasts.noteChange(it.step.Mention())
	}
	if s.Alters || len(it.notify) > 0 || it.marker() != nil {
		it.makesPending = true
		it.owner.forecasts.last = it.step.Mention()
		h.markPending()
	}
}

// markPending says that the host has a change that is only planned.
func (h *Host) markPending() {
	h.pending = true
	h.fleet.planned.Store(true)
}
