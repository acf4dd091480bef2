package converge

import (
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/forecast"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// expansion is the work that a branch stands for, given one result.
type expansion struct {
	result   program.Result
	items    []*item
	warnings []string
	err      error
	taken    bool // see [item.take]

	steps        []*program.Step
	localChanges int64 // how many there had been; see local_files.go
	early        bool  // it has joined a chain after one more
	keepingCalls int64 // see [Fleet.keepingCalls]
}

// source returns the item whose result the branch needs, or nil if the run has left it out.
func (it *item) source() *item { return it.host.named[it.step.Branch.Of] }

// outcome returns the result of an item that has run or never will. The item may be nil.
func (it *item) outcome() program.Result {
	if it == nil || !it.reported {
		return program.Result{Skipped: true}
	}
	return it.result
}

// take says that the run has reached the branch, and that its expansion is that of the real result.
func (it *item) take() {
	if e := it.expansion; !e.taken {
		e.taken = true
		it.host.fleet.local.noteBranch(it)
		it.host.events.Warn(e.warnings...)
	}
}

// expand returns the branch's work for a result, which may be one that is only expected.
// Work for another result is dropped; none of it has run.
func (it *item) expand(r program.Result) *expansion {
	if e := it.expansion; e != nil {
		current := e.result == r && !it.expandedTooEarly()
		if current {
			return e
		}
		for _, dropped := range descendants(e.items) {
			dropped.discard()
		}
	}
	var made program.Expansion
	fleet := it.host.fleet
	e := &expansion{result: r, localChanges: fleet.local.count.Load(), keepingCalls: fleet.keepingCalls.Load()}
	e.err = fault.Protect(func() (err error) {
		probes := it.handlerProbes()
		made, err = it.step.Branch.Expand(r)
		reviseProbes(probes)
		return err
	})
	if !it.step.Branch.KeepsNothing {
		fleet.keepingCalls.Add(1)
	}
	mask := &it.host.events.Mask
	fleet.conceal(made.Secrets...)
	in := it.scope
	in.dynamic = true
	in.lazy = false
	e.items = it.host.add(made.Steps, in)
	if e.err == nil {
		e.err = it.host.sumBranch(e.items)
	}
	e.steps = made.Steps
	e.warnings = made.Warnings
	for _, added := range descendants(e.items) {
		added.independent = it.independent
		if added.task != nil {
			mask.AddTask(added.task)
		}
	}
	it.expansion = e
	it.host.order = nil
	return e
}

// handlerProbes returns those of the open handlers that the branch's function may affect, through the data that
// their actions point to.
func (it *item) handlerProbes() map[*item]sh.Script {
	if it.step.Branch.KeepsNothing {
		return nil
	}
	probes := map[*item]sh.Script{}
	for _, hd := range it.host.items {
		if hd.step.Kind == program.Handler && hd.stage == it.stage && !hd.reported {
			probes[hd] = hd.task.Probe()
		}
	}
	return probes
}

// reviseProbes makes the shell replace those that are no longer the same.
func reviseProbes(old map[*item]sh.Script) {
	for it, probe := range old {
		if it.task.Probe() != probe {
			it.revision++
			it.invalidate()
		}
	}
}

// settleBranch reports a branch that has no work to show: its function has failed, or
// check mode does not know the result.
func (it *item) settleBranch() error {
	if source := it.source(); source == nil || !source.unknown {
		if it.expansion.err == errOtherWork { // a rescue must not hide it
			return &unrepeatable{&fault.HostError{Host: it.host.Name, Lost: true, Err: errOtherWork}}
		}
		return it.fail(it.expansion.err)
	}
	why := dependsOn(it.step.Branch.OfTitle)
	it.postpone(why)
	it.declareBranchEffects()
	it.host.markers.mayNotifyAll(it, why)
	return nil
}

// declareBranchEffects declares the effects of all work that the branch has for a result that is changed, ok or failed.
// A function that might keep those counts as a task that declares nothing, unless it adds no work.
func (it *item) declareBranchEffects() {
	if b := it.step.Branch; !b.KeepsNothing {
		if !b.Source.Idle {
			unknown := effect.Effects{Alters: ofHost(it.host.Name, effect.Undeclared.Of(it.step.Mention()))}
			it.addToForecast(it.view(), it.host.machine(), forecast.Change{Effects: unknown})
		}
		return
	}
	for _, s := range it.host.likelySteps(it.step.Branch) {
		if s.Task != nil && s.Marker == nil {
			step := *s
			step.Title = it.step.Title
			(&item{step: &step, task: s.Task, host: it.host, owner: it.owner}).declareEffects(false)
		}
	}
}

// likelySteps returns the work of a branch for a result that is changed, ok or failed. It has none if the function
// might keep those.
func (h *Host) likelySteps(b *program.Branch) (all []*program.Step) {
	if !b.KeepsNothing {
		return nil
	}
	for _, r := range []program.Result{{Changed: true}, {}, {Err: errors.New("it has failed"), Status: 1}} {
		var made program.Expansion
		_ = fault.Protect(func() (err error) { // the real result may well do
			made, err = b.Expand(r)
			return err
		})
		h.fleet.conceal(made.Secrets...)
		all = slices.AppendSeq(all, program.Walk(made.Steps...))
	}
	return all
}

// settleBlock reports, in check mode, that a block's rescue waits for the changes that
// might fail. Those whose result is known are expected to succeed.
func (it *item) settleBlock() {
	it.reported = true
	changes := slices.DeleteFunc(leaves(it.body), func(step *item) bool { return !step.differs || step.silent() })
	if i := slices.IndexFunc(changes, func(step *item) bool { return !step.predictedExactly() || step.unknown }); i >= 0 {
		postponeRescue(it.rescue, waitError{why: "it runs only after a failure at or after", step: changes[i].step.Title})
	} else if len(changes) > 0 {
		allowRescue(it.rescue)
	}
	failing := false // a failure would leave the rest of the body undone
	for _, step := range leaves(it.body) {
		if failing && step.differs && !step.directs() {
			step.declareEffects(false)
		}
		failing = failing || step.unknown && !step.step.IgnoreFailure
	}
}

// predictedExactly reports whether the forecast has the whole result of the item's change, on whichever host.
func (it *item) predictedExactly() bool {
	if it.delegation != nil && it.delegation.remote != nil {
		return it.delegation.remote.exact
	}
	return it.exact
}

func postponeRescue(rescue []*item, why error) {
	for _, it := range descendants(rescue) {
		if it.step.Kind != program.Try && it.step.Kind != program.Barrier {
			it.report(report.Waiting, why)
			it.host.markers.mayRun(it, why)
			it.declareEffects(false)
		}
	}
}

// allowRescue reports a rescue that is not expected to run, so that a saved plan still allows it.
func allowRescue(rescue []*item) {
	for _, it := range descendants(rescue) {
		if it.step.Kind != program.Try && it.step.Kind != program.Barrier && !it.silent() {
			p := plan{item: it, skipped: true, contingent: true, change: tasks.Change{Found: "it runs only if a planned change fails"}}
			p.report(report.OK)
		}
	}
}
