package converge

import (
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

func (p plan) event(r report.Result) report.Event {
	it := p.item
	e := report.Event{Kind: report.Task, Stage: it.stage, Host: it.owner.Name, Task: it.task.String(), Result: r, Found: p.change.Found, Err: p.err, Took: p.took}
	for i, s := range p.change.Steps {
		e.Steps = append(e.Steps, report.Step{Field: s.Field, Was: s.Was, Want: s.Want, Op: s.Operation(), Summary: s.Summary})
		if r == report.Planned && p.previews != nil {
			e.Steps[i].Expect = p.previews[i]
		}
	}
	return e
}

// report counts and emits the result of a task.
func (p plan) report(r report.Result) {
	it, h := p.item, p.item.host
	it.reported, h.conn.losses = true, 0
	it.owner.Outcome.count(r)
	if p.change.Warning != "" {
		h.events.Warn(p.change.Warning)
	}
	e := p.event(r)
	if e.Tries = it.failures; r != report.Failed {
		e.Tries++
	}
	if h.fleet.cfg.Check {
		e.Digest = p.digest()
	}
	explain(h, &e)
	h.events.Emit(e)
}

// explain adds the hint and the script output that belong to the event's error.
func explain(h *Host, e *report.Event) {
	e.Hint = h.events.Hint(e.Err)
	if c := h.inventory.Connection; e.Hint == "" && !c.Become.Enabled && c.User != "root" {
		e.Hint = fault.LoginUserHint(e.Err, h.events.Audience)
	}
	if script, ok := errors.AsType[*fault.ScriptError](e.Err); ok {
		e.Stdout, e.Stderr = script.Stdout, script.Stderr
	} else if drift, ok := errors.AsType[*fault.DriftError](e.Err); ok {
		e.Stdout, e.Stderr = drift.Stdout, drift.Stderr
	}
}

// reportInSync reports a task that has nothing left to do. It counts as changed if an
// earlier try has done the work.
func (p plan) reportInSync() {
	if started := p.item.started; started != nil {
		started.reportChanged(p.change.Found)
	} else if !p.item.reported {
		p.report(report.OK)
	}
}

// reportChanged reports a verified change, with the diff of the first try. A chain
// that ran past a failed task may have reported it already.
func (p plan) reportChanged(found string) {
	if started := p.item.started; started != nil {
		p.change = started.change
	}
	if p.change.Found = found; !p.item.reported {
		p.report(report.Changed)
	}
}

// fail reports the task as failed, and returns the error that fails its host.
func (p plan) fail(err error) error {
	if p.err != nil { // its steps are only a guess
		p.change = tasks.Change{Found: p.change.Found}
	}
	p.err = err
	p.report(report.Failed)
	return p.item.taskError(err)
}

// report and fail are for tasks that have no plan.
func (it *item) report(r report.Result, why error) { plan{item: it, err: why}.report(r) }
func (it *item) fail(err error) error              { return plan{item: it}.fail(err) }

func (it *item) taskError(err error) error {
	return it.host.events.Mask.Error(&fault.TaskError{Host: it.owner.Name, Stage: it.stage, Task: it.task.String(), Err: err})
}

func (it *item) progress(line string) {
	it.host.events.Progress(it.stage, it.owner.Name, it.task.String(), line)
}

func reportAll(items []*item, r report.Result, why error) {
	for _, it := range items {
		it.report(r, why)
	}
}

// skip reports the items that have no result as skipped.
func skip(lists ...[]*item) {
	for _, it := range slices.Concat(lists...) {
		switch o := &it.host.Outcome; {
		case it.reported:
		case o.heldBack():
			it.report(report.Skipped, o.err)
		default:
			it.report(report.Skipped, nil)
		}
	}
}
