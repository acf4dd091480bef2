package converge

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/program"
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
	*it.held = held{event: e, outcome: o}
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
	if v.Kept && v.Waits == nil {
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
