package converge

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/tasks"
)

// plan is what a task would change, given one observation.
type plan struct {
	item     *item
	change   tasks.Change
	err      error         // the state could not be read or planned from
	took     time.Duration // of the apply script, once it has run
	previews []string      // check mode: by step
}

// plan plans the task from its last observation. It does no I/O.
func (it *item) plan() plan {
	if it.remote != nil {
		return it.remotePlan()
	}
	if output := it.host.handlers.output(it); output != it.seen.Stdout && !it.seen.TimedOut() {
		return it.planFrom(output)
	}
	if it.seen.Err != nil {
		return plan{item: it, err: it.seen.Err}
	}
	return it.planFrom(it.seen.Stdout)
}

func (it *item) planFrom(output string) (p plan) {
	p.item = it
	defer fault.Recover(&p.err)
	if p.change, p.err = it.task.Plan(output); p.err == nil {
		if err := p.change.Validate(); err != nil {
			p.err = fmt.Errorf("the task returned an invalid plan: %w", err)
		}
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
	if p.inSync() && p.change.Tentative != "" && p.item.host.pending {
		return errors.New(p.change.Tentative)
	}
	return nil
}

// settled reports whether the task is in sync and will stay so.
func (p plan) settled() bool { return p.inSync() && p.tentative() == nil }

// fixable reports whether the plan has an error that another change could fix.
func (p plan) fixable() bool {
	return p.err != nil && !fault.Is[*fault.PanicError](p.err) && !fault.Is[*tasks.FinalError](p.err)
}

// waiting reports, in check mode, whether such a change is planned.
func (p plan) waiting() bool { return p.fixable() && p.item.host.pending }
