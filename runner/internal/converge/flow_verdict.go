package converge

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
)

// The engine does not know a playbook task's result; the flow decides that afterwards:
//
//	- command: grep -q x /etc/app.conf             # exits 1, and yet is ok
//	  failed_when: false
//	  changed_when: false
//
// So the results of a flow's steps are held until [driver.Report] gets the flow's verdict.
//
// Invariant: nothing of a held step is emitted or counted before then.

// held is the result of a flow's step. It is not reported until the flow has judged it.
type held struct {
	event            report.Event
	outcome          program.Outcome
	provisionalCause string // check mode: see [plan.uncertainty]
	ofRecipe         bool   // the flow is a call, whose values a Go recipe has computed while it was built

	predicted *plan // a cache; see [item.planPredicted]
}

// outcome returns what a flow learns from a plan that is in sync, or is only planned.
func (p plan) outcome(planned bool) program.Outcome {
	if p.onlyRestored() { // its module must not take that for work of its own
		return program.Outcome{Restored: true, Before: p.from, After: p.from, Change: *p.ownChange}
	}
	o := program.Outcome{Changed: planned, Planned: planned, Exact: planned && p.item.exact, Before: p.from, Change: p.change}
	if !planned {
		o.After = p.from
		o.Stdout = p.change.Output
	}
	return o
}

// hold keeps the event of a plan for the flow.
func (p plan) hold(e report.Event) {
	it := p.item
	o := p.outcome(e.Result == report.Planned)
	if e.Result == report.Changed && it.seen != nil && !o.Restored {
		o.Changed = true
		o.After = it.seen.Stdout
	}
	o.Status, o.Stdout, o.Stderr, o.Cut = it.result.Status, it.result.Stdout, it.result.Stderr, it.result.Cut
	if preview, ok := errors.AsType[*fault.ScriptError](p.rejected); ok && p.err == p.rejected && e.Result != report.Waiting {
		o.Status, o.Stdout, o.Stderr = preview.Status, preview.Stdout, preview.Stderr
	}
	if p.took > 0 {
		o.End = time.Now()
		o.Start = o.End.Add(-p.took)
	}
	*it.held = held{event: e, outcome: o, ofRecipe: it.held.ofRecipe}
	if p.provisionalCause != nil {
		it.held.provisionalCause = *p.provisionalCause
	}
}

var errHidden = errors.New("the reason is hidden, because the task has no_log")

// Report emits one event for each step that differs, or else one for all.
func (d *driver) Report(v program.Verdict) error {
	h := d.host
	// A bridged module that has skipped its task is not reported.
	d.held = slices.DeleteFunc(d.held, func(s held) bool { return s.event.Bridged && s.event.ID != v.ID })
	switch {
	case !v.Hidden || v.Err == nil || fault.Is[*fault.RefusedError](v.Err):
	case unmet.Is(v.Err):
		v.Err = fmt.Errorf("%w; no_log hides the details, so see --syntax-check", unmet.Err)
	default:
		v.Err = errHidden
	}
	r := taskReport{driver: d, verdict: v}
	events := r.events()
	resultIsUsed := v.Kept || len(d.flow.notify) > 0
	if resultIsUsed && v.Waits == nil {
		h.forecasts.relyOn(d.heldProvisionalCause())
	}
	d.held = nil
	last := &events[len(events)-1]
	r.applyVerdict(last)
	r.markUnchecked(last)
	if !v.Hidden {
		addEvidence(last, v)
	}
	r.emit(events)
	if v.Err == nil {
		return nil
	}
	return h.events.Mask.Error(&fault.TaskError{Host: h.Name, Stage: d.flow.stage, Task: v.Title, Err: v.Err})
}

// taskReport turns the held steps of a flow's task, and the flow's verdict on them, into events.
type taskReport struct {
	driver  *driver
	verdict program.Verdict
}

// events returns the events of the unreported steps, at least one. The verdict decides whether
// they count as changes.
func (r taskReport) events() (events []report.Event) {
	d := r.driver
	v := r.verdict
	one := report.Event{Kind: report.Task, Stage: d.flow.stage, Host: d.host.Name, ID: v.ID, Task: v.Title, Result: report.OK}
	one.Provisional = d.Check() && (len(d.held) == 0 && d.host.forecasts.uncertainty(d.host.forecast()) != "" ||
		slices.ContainsFunc(d.held, func(step held) bool { return step.event.Provisional }))
	if v.Bridged != nil {
		return []report.Event{r.bridged(one)}
	}
	for _, step := range d.held {
		e := step.event
		one.Found = cmp.Or(e.Found, one.Found)
		if e.Result == report.OK {
			continue
		}
		if e.Result != report.Waiting {
			e.Err = nil
			e.Hint = ""
			e.Stdout = ""
			e.Stderr = ""
		}
		switch {
		case e.Result == report.Waiting || e.Result == report.Planned && v.Changed:
		case e.Result == report.Planned && v.Waits != nil && !v.Changed: // the task as a whole waits
			continue
		case e.Result == report.Planned:
			e.Result = report.OK
			e.Found = uncounted.Note
			e.Opaque = false
		case v.Changed:
			e.Result = report.Changed
		default:
			e.Result = report.OK
		}
		events = append(events, e)
	}
	if len(events) == 0 && v.Changed {
		one.Result = report.Changed
		if d.Check() {
			one.Result = report.Planned
		}
	}
	if len(events) == 0 {
		events = append(events, one)
	}
	return events
}

// bridged returns the one event of a bridged module, whose scripts mean nothing to a reader.
func (r taskReport) bridged(e report.Event) report.Event {
	d := r.driver
	v := r.verdict
	e.Bridged = true
	dry := false // its scripts were probes, as with the keyword check_mode
	for _, step := range d.held {
		e.Took += step.event.Took
		dry = dry || step.event.Bridged && !step.outcome.Change.Always
	}
	if d.Check() {
		e.Digest = v.Bridged.Digest
		if v.Waits == nil {
			e.Found = "according to the module's own check"
			if d.Pending() && !v.Changed {
				e.Found += ", before the changes above"
			}
		}
	}
	if !v.Changed {
		return e
	}
	e.Result = report.Changed
	if d.Check() || dry {
		e.Result = report.Planned
	}
	for _, s := range v.Bridged.Steps {
		if !v.Hidden {
			e.Steps = append(e.Steps, report.Step{Field: s.Field, Was: s.Was, Want: s.Want, Op: s.Op, Path: v.Path})
		}
	}
	return e
}

// applyVerdict gives the last event of a task the result that the flow has decided on.
func (r taskReport) applyVerdict(last *report.Event) {
	d := r.driver
	v := r.verdict
	last.Found = cmp.Or(v.Message, last.Found)
	last.Tries = max(v.Tries, last.Tries)
	switch {
	case v.Err != nil:
		last.Result = report.Failed
		last.Err = v.Err
		if v.Rescued || d.flow.handled && !unmet.Is(v.Err) {
			last.Result = report.Rescued
		}
		last.Source = v.Place
		explain(d.host, last)
	case v.Contingent:
		last.Digest = v.Source
	case v.Waits != nil:
		if last.Result != report.Planned || last.Digest == "" { // a command is known, whether or not it changes anything
			last.Digest = v.Source
		}
		last.Result = report.Waiting
		last.Err = d.flow.withCondition(v.Waits)
		last.ID = v.ID
		d.flow.unknown = true
		if v.Bridged != nil {
			last.Digest = v.Bridged.Digest
		}
	}
	last.Opaque = last.Opaque || v.Opaque
	last.Provisional = last.Provisional || v.Provisional
	last.Ran = v.Ran
}

// markUnchecked marks and counts a task that a check has not looked at.
func (r taskReport) markUnchecked(last *report.Event) {
	h := r.driver.host
	v := r.verdict
	// A failure that the play handles tells no more about drift than a task that was left out.
	unchecked := v.Unchecked != "" && (last.Result == report.OK || last.Result == report.Rescued && !v.Harmless)
	if unchecked {
		last.Found = "not checked: " + v.Unchecked
	}
	last.Unchecked = unchecked || last.Result == report.OK && last.Found == pkglists.Unknown
	if !last.Unchecked {
		return
	}
	if v.Skipped {
		last.Result = report.Skipped
	}
	h.Outcome.counts.Unchecked++
	last.Harmless = v.Harmless && !h.fleet.cfg.StrictCheck
	if last.Harmless {
		h.Outcome.counts.Harmless++
	}
}

// emit counts and emits the events of one task.
func (r taskReport) emit(events []report.Event) {
	d := r.driver
	v := r.verdict
	h := d.host
	last := len(events) - 1
	for i, e := range events {
		e.Playbook = true
		e.Continued = i < last && events[i+1].Result == e.Result
		e.Place = v.Site.Place
		e.Role = v.Site.Role
		e.Unnamed = v.Site.Unnamed
		e.UsesResults = v.UsesResults
		e.Spent = 0
		if i == last {
			e.Spent = d.clock.lap(h)
		}
		e.Type = report.TypeTask
		if v.Handler {
			e.Type = report.TypeHandler
		}
		if v.Hidden {
			hide(&e)
		}
		h.handlers.labelLeftover(&e, v.Leftover)
		d.listed = d.listed || e.Result != report.Skipped
		d.result.Changed = d.result.Changed || e.Result == report.Changed || e.Result == report.Planned

		// The steps are one task, which is not also ok if it fails or waits.
		repeated := i > 0 && e.Result == events[i-1].Result
		overruled := e.Result == report.OK && events[last].Result != report.OK
		if !repeated && !overruled {
			h.Outcome.count(e.Result)
		}
		if reporttext.IsProvisional(e) && !e.Continued && !overruled {
			h.Outcome.counts.Provisional++
		}
		h.events.Emit(e)
	}
}

// hide removes what an event of a task with no_log must not show.
func hide(e *report.Event) {
	e.Stdout, e.Stderr = "", ""
	if !e.Unchecked {
		e.Found = ""
	}
	if !fault.Is[*fault.RefusedError](e.Err) {
		e.Hint = ""
	}
	if e.Result == report.Waiting {
		e.Err = errHidden
	}
}
