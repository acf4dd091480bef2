package converge

import (
	"context"
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A check for drift plans no refresh of package lists, since they grow old on every host. But that could
// hide an upgrade which the run would install:
//
//	- apt: {update_cache: true}
//	- apt: {name: openssl, state: latest}          # in sync, according to the old lists
//
// So such a task is probed again with a temporary copy of new lists.
//
// Invariant: the host's own lists stay as they are. If new ones cannot be read, the task counts as not checked.

// oldLists is what a check for drift knows of a host's package lists.
type oldLists struct {
	refresh string // the title of the last task that would refresh them in a run
	outputs map[probeKey]outputWithNewLists
}

// outputWithNewLists is a probe's output with new lists.
type outputWithNewLists struct {
	output string
	known  bool
}

// onlyRefreshes reports whether the age of package lists is the only known reason for a change.
func onlyRefreshes(c tasks.Change) bool {
	return c.Found == pkglists.Old || c.Found == pkglists.Unknown
}

// mayHideUpgrades reports whether the task has found no upgrade in lists that a run would have refreshed.
func (l *oldLists) mayHideUpgrades(p plan) bool {
	it := p.item
	h := it.host
	wouldRefresh := l.refresh != "" || p.change.Found == pkglists.Old
	foundNothing := p.inSync() && !p.skipped && p.change.Found != pkglists.Unknown
	if !h.fleet.cfg.DriftOnly || !wouldRefresh || !foundNothing || !it.probesHere() {
		return false
	}
	reads := it.effects(p.from).Reads
	return has(reads, effect.PackageLists) && has(reads, effect.Package)
}

// mayAffect reports whether old lists may account for a plan, which was perhaps made before their refresh
// was reported.
func (l *oldLists) mayAffect(p plan) bool {
	return l.mayHideUpgrades(p) || l.refresh != "" && p.fixable()
}

// readNewLists prepares for [oldLists.byNewLists].
func (l *oldLists) readNewLists(ctx context.Context, it *item) error {
	if _, asked := l.outputs[it.probeKey()]; asked {
		return nil
	}
	return it.withHostReads(ctx, func() {
		exports := sh.Script(effect.PrefixOf(it.effects(it.seen.Stdout)))
		output, ok := it.disk().Run(pkglists.WithNew(exports, it.task.Probe()))
		set(&l.outputs, it.probeKey(), outputWithNewLists{output, ok && it.planFrom(output).err == nil})
	})
}

// byNewLists returns the plan for the upgrades that only new lists offer, if there are any.
func (l *oldLists) byNewLists(p plan) plan {
	it := p.item
	if !l.mayHideUpgrades(p) || !l.outputs[it.probeKey()].known {
		return p
	}
	again := it.planFrom(l.outputs[it.probeKey()].output)
	if again.inSync() {
		return p
	}
	again.change.Found = pkglists.New
	again.change.Steps = slices.Clone(again.change.Steps)
	for i := range again.change.Steps {
		again.change.Steps[i].Preview = "" // it would ask the old lists
	}
	return again
}

// noteInSync is for a task that a check reports as ok.
func (l *oldLists) noteInSync(p *plan) {
	it := p.item
	if l.mayHideUpgrades(*p) && !l.outputs[it.probeKey()].known {
		p.change.Found = pkglists.Unknown
	}
	if onlyRefreshes(p.change) {
		l.refresh = it.step.Mention()
	}
}

// waitForNewLists makes a failed task wait if it reads package lists that a run would have refreshed
// by then. The forecast lacks that refresh.
func (l *oldLists) waitForNewLists(p plan) plan {
	cause := l.refresh
	if cause != "" && p.fixable() && !p.waiting() && has(p.item.effects(p.from).Reads, effect.PackageLists) {
		p.err = waitError{dependsOnChange, cause, p.err}
		p.predicted = false
	}
	return p
}
