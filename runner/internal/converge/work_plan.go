package converge

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/filetree"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/tasks"
)

// plan is what a task would change, given one observation.
type plan struct {
	item    *item
	from    string // the probe's output
	change  tasks.Change
	err     error         // the state could not be read or planned from
	took    time.Duration // of the apply script, once it has run
	skipped bool          // the task's condition is not met

	ownChange *tasks.Change // the task's empty change, if [plan.withRestored] has replaced that

	// In check mode:
	previews         []string // the output of the preview of each step
	rejected         error    // why a preview has rejected the change
	predicted        bool     // the output in from is what the probe will print when the run gets here
	inSyncNow        bool     // it waits, but has nothing to do at present
	provisionalCause *string  // see [plan.uncertainty]; nil means as the forecast says now
	contingent       bool     // it is provisional, whatever comes before it
}

// plan plans the task from its last observation. It does no I/O.
func (it *item) plan() plan {
	switch {
	case it.when != nil && it.when.seen != nil && it.when.seen.Err != nil:
		return plan{item: it, err: it.when.seen.Err}
	case !it.due(it.host.markers):
		return plan{item: it, skipped: true}
	case it.delegation != nil:
		return it.delegation.plan
	}
	lists := &it.host.forecasts.lists
	p := lists.byNewLists(it.planTask())
	return lists.waitForNewLists(p.predict())
}

// planTask plans a task that is not delegated, whatever its condition and the forecast.
func (it *item) planTask() plan {
	if output := it.host.markers.output(it); output != it.seen.Stdout && !it.seen.TimedOut() {
		return it.planFrom(output)
	}
	if it.seen.Err != nil {
		return plan{item: it, err: it.seen.Err}.withoutSecondRun()
	}
	return it.planFrom(it.seen.Stdout).withoutSecondRun()
}

// planExpected plans the task from what it expects its probe to print; see [plan.hasExpected].
func (p plan) planExpected() plan { return p.item.planFrom(p.change.Expected).withoutSecondRun() }

func (it *item) planFrom(output string) (p plan) {
	if output == program.Satisfied && it.mayHaveStartedEarly() {
		output = program.Pending
	}
	p.item = it
	p.from = output
	if it.leavesPending(output) {
		p.change.Found = "it stays pending until after the task that has notified it"
		return p
	}
	if output == program.UnknownDifference && it.host.fleet.cfg.FallbackPlan != nil {
		p.change.Differ("state", "different", "in sync", ":")
		return p
	}
	if it.step.NoteProbe != nil {
		it.step.NoteProbe(output)
	}
	defer fault.Recover(&p.err)
	p.change, p.err = filetree.Plan(it.task, output)
	if p.err != nil {
		return p
	}
	if output == program.Pending && it.keepsMarker() {
		m := it.marker()
		p.change = m.WithoutRemoval(p.change, it.host.handlers.origins[m.Name])
	}
	if err := p.change.Validate(); err != nil {
		p.err = fmt.Errorf("the task returned an invalid plan: %w", err)
	}
	if p.change.Reboots > 0 && !p.change.Waits && it.host.inventory.Connection.Kind == inventory.Chroot {
		p.err = &tasks.FinalError{Err: errors.New("rebooting a chroot would reboot the control node")}
		return p
	}
	if it.host.fleet.cfg.DriftOnly && onlyRefreshes(p.change) {
		p.change = tasks.Change{Found: p.change.Found}
	}
	if p.change.Tentative == "" && it.changingSource != "" {
		p.change.Tentative = "it was built from the output of " + it.changingSource
	}
	return p.withRestored()
}

// foundAfter returns what still holds of the probe's finding once work that always runs has run.
func (p plan) foundAfter() string {
	if onlyRefreshes(p.change) {
		return ""
	}
	return p.change.Found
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

// inSync reports whether the task could be planned, and has nothing to do.
func (p plan) inSync() bool { return p.err == nil && p.change.Empty() }

// changes reports whether the task could be planned, and has something to do.
func (p plan) changes() bool { return p.err == nil && !p.change.Empty() }

// hasExpected reports whether the task cannot be planned yet, but knows what its probe will print once
// an earlier task has supplied what it lacks, such as its directory.
func (p plan) hasExpected() bool { return p.fixable() && p.change.Expected != "" }

// tentative returns, in check mode, why a task that is in sync may yet have work to do because of
// its place in the recipe.
func (p plan) tentative() error {
	switch it := p.item; {
	case p.inSync() && !p.skipped && it.uploads() && it.host.fleet.local.scriptForOthers != "":
		return waitError{why: "its source may change with", step: it.host.fleet.local.scriptForOthers}
	case !p.inSync() || !it.host.pending:
		return nil
	case p.change.Waits && it.inBlock: // a health check
		return waitError{why: "it has to hold after", step: "the changes above"}
	case p.skipped || it.when == nil:
		return it.host.markers.whyMayRun(it)
	}
	return nil
}

// settled reports whether the task is in sync and will stay so.
func (p plan) settled() bool { return p.inSync() && p.tentative() == nil }

// expected returns the result of a task that goes as planned.
func (p plan) expected() program.Result {
	if !p.change.Empty() || p.item.intended() || p.item.started != nil {
		return program.Result{Changed: p.counts()}
	}
	return program.Result{Skipped: p.skipped, Stdout: p.change.Output}
}

// fixable reports whether the plan has an error that another change could fix.
func (p plan) fixable() bool {
	return p.err != nil && !fault.Is[*fault.PanicError](p.err) && !fault.Is[*tasks.FinalError](p.err)
}
