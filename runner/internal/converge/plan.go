package converge

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/tasks"
)

// plan is what a task would change, given one observation.
type plan struct {
	item     *item
	from     string // the probe's output
	change   tasks.Change
	err      error         // the state could not be read or planned from
	took     time.Duration // of the apply script, once it has run
	previews []string      // check mode: by step
	skipped  bool          // the task's condition is not met
}

// plan plans the task from its last observation. It does no I/O.
func (it *item) plan() plan {
	switch {
	case it.when != nil && it.when.seen != nil && it.when.seen.Err != nil:
		return plan{item: it, err: it.when.seen.Err}
	case !it.due(it.host.forecast):
		return plan{item: it, skipped: true}
	case it.away != nil:
		return it.away.plan
	}
	return it.planTask()
}

// planTask plans a local task, whatever its condition.
func (it *item) planTask() plan {
	if output := it.host.forecast.output(it); output != it.seen.Stdout && !it.seen.TimedOut() {
		return it.planFrom(output)
	}
	if it.seen.Err != nil {
		return plan{item: it, err: it.seen.Err}
	}
	return it.planFrom(it.seen.Stdout)
}

func (it *item) planFrom(output string) (p plan) {
	p.item, p.from = it, output
	defer fault.Recover(&p.err)
	p.change, p.err = it.task.Plan(output)
	if p.err != nil {
		return p
	}
	if err := p.change.Validate(); err != nil {
		p.err = fmt.Errorf("the task returned an invalid plan: %w", err)
	}
	if p.change.Tentative == "" && it.changing != "" {
		p.change.Tentative = "it depends on output from " + it.changing + ", which has pending changes"
	}
	return p
}

func planAll(items []*item) []plan {
	plans := make([]plan, len(items))
	for i, it := range items {
		plans[i] = it.plan()
	}
	return plans
}

// differ reports whether any of the observed items has work to do, or may have.
func differ(items []*item) bool {
	return slices.ContainsFunc(items, func(it *item) bool { return !it.plan().settled() })
}

func (p plan) inSync() bool { return p.err == nil && p.change.Empty() }

// tentative returns, in check mode, why a task that is in sync may not stay so once
// the planned changes are applied.
func (p plan) tentative() error {
	switch it := p.item; {
	case !p.inSync() || !it.host.pending:
		return nil
	case p.change.Tentative != "":
		return errors.New(p.change.Tentative)
	case p.change.Waits && it.inBlock: // a health check
		return errors.New("it has to hold after the changes above")
	case p.skipped || it.when == nil:
		return it.host.forecast.doubt(it)
	}
	return nil
}

// superseded reports, in check mode, whether an earlier step of the same name would change
// what this one has observed.
func (p plan) superseded() bool {
	it := p.item
	return it.step.Repeatable && it.host.forecast.titles[it.subject()] && !p.skipped && !p.change.Always && (p.err == nil || p.fixable())
}

// settled reports whether the task is in sync and will stay so.
func (p plan) settled() bool { return p.inSync() && p.tentative() == nil && !p.superseded() }

// expected returns the result of a task that goes as planned.
func (p plan) expected() program.Result {
	if !p.change.Empty() || p.item.intended() || p.item.started != nil {
		return program.Result{Changed: true}
	}
	return program.Result{Skipped: p.skipped, Stdout: p.change.Output}
}

// fixable reports whether the plan has an error that another change could fix.
func (p plan) fixable() bool {
	return p.err != nil && !fault.Is[*fault.PanicError](p.err) && !fault.Is[*tasks.FinalError](p.err)
}

// waiting reports, in check mode, whether such a change is planned.
func (p plan) waiting() bool { return p.fixable() && p.item.host.pending }

// subject returns the name of what the item manages. The title of a flow's step is free text.
func (it *item) subject() string {
	if it.held != nil {
		return it.task.String()
	}
	return it.step.Title
}
