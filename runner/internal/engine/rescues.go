package engine

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
)

// Stages that are replaced get the new local files, although a step in Rescue or Rollback may be meant to put
// back the old ones.
//
// Invariant: if such a step runs, the run fails at its end, and saves the old values that it can get.

const rescueHint = "for the old content, read the file outside Build; " + newContentHint

// noteRescues precedes a replacement.
func (c *comparison) noteRescues(ctx context.Context) {
	old, now := c.rescuesOf(c.last), c.rescuesOf(c.renewed.Play)
	if len(stepid.Except(old.later, now.all)) == 0 {
		return
	}
	changed := c.changedIn(ctx, old, now, nil, func(b *sideBuild) stepList { return c.rescuesOf(b.Play) })
	c.early.replaceRescues(c.done[c.at].Name, changed, old, now)
}

func (e *earlyReads) replaceRescues(stage string, changed stepid.Values, old, now stepList) {
	e.replace(changed, old, now, "is in Rescue or Rollback, but read a local file after stage "+stage+" changed it", rescueHint)
}

func (c *comparison) rescuesOf(play *recipes.Play) (l stepList) {
	c.addSteps(&l, play, func(stage int, _ bool) []stepid.Step { return ownRescues(listedSteps(play, stage)) })
	return l
}

// ownRescues leaves out those of the built-in recipes, which restore from the host's own copies.
func ownRescues(steps []stepid.Step) []stepid.Step {
	return slices.DeleteFunc(slices.Clone(steps), func(s stepid.Step) bool { return !s.Rescues && !s.ForRescue || s.BuiltIn })
}

// checkRescues follows each stage. It is for the work of After and of deferred tasks, which no build lists.
func (l *lateCheck) checkRescues(ctx context.Context) {
	first := l.restores.first
	if first == nil || first.spare.Play == nil || l.late.spare.Play == nil || l.at >= first.end {
		return
	}
	reached := l.reachedRescues()
	if len(reached) == 0 {
		return
	}
	defer l.collected.Revert()
	sites := l.testableSites()
	maps.DeleteFunc(sites, func(at site, _ bool) bool { return !reached[at] })
	listOf := func(w work) stepList {
		steps := ownRescues(l.flatten(w))
		return stepList{all: steps, later: steps}
	}
	oldWork := l.workOf(first.spare, sites, sameResults)
	ran := l.workOfRun(sites)
	// A rescue that only the new files add has no old values to lose.
	maps.DeleteFunc(ran, func(at site, _ []stepid.Step) bool { return len(ownRescues(oldWork[at])) == 0 })
	old, now := listOf(oldWork), listOf(ran)
	changed := l.changedIn(ctx, old, now, nil, func(b *sideBuild) stepList { return listOf(l.workOf(b, sites, sameResults)) })
	l.early.replaceRescues(first.replacedBy, changed, old, now)
	l.refuseUntestableRescues(reached, sites, oldWork)
}

// refuseUntestableRescues fails the run for a function that may hold a file, and adds no work in any other call.
func (l *lateCheck) refuseUntestableRescues(reached, testable map[site]bool, oldWork work) {
	repeated := l.workOf(l.late.spare, testable, sameResults)
	for _, fn := range l.called {
		at := site{fn.Host, fn.Line}
		untestable := reached[at] && len(oldWork[at])+len(repeated[at]) == 0
		if !untestable {
			continue
		}
		reads := l.probeForReads()
		if fn.Source == nil && reads || fn.HoldsFile(reads) {
			l.errAtEnd = cmp.Or(l.errAtEnd, fmt.Errorf("%s: a rescue of this function of After may have used a local file that stage %s has changed, "+
				"and hrun cannot call the function again to test that; %s", fn.Line, l.restores.first.replacedBy, rescueHint))
		}
	}
}

// checkStoppedStage is for the stage in which a run has stopped, as it may after a rollback.
func (b *builder) checkStoppedStage(ctx context.Context) {
	c := comparison{builder: b, at: slices.Index(b.done, b.running)}
	b.running = nil
	if c.at >= 0 && b.restores.first != nil {
		b.collected.EndStage()
		c.lateCalls().checkRescues(ctx)
	}
}

// reachedRescues returns the sites of the late steps whose work in Rescue or Rollback has run.
func (l *lateCheck) reachedRescues() map[site]bool {
	late := addedBy(l.called)
	for _, s := range stepsOf(l.last, l.at) {
		if at := (site{s.Host, s.Line}); s.Late && s.Made != nil {
			late[at] = append(late[at], s)
		}
	}
	reached, useOf := map[site]bool{}, l.stepUses()
	for at, steps := range late {
		for _, s := range ownRescues(steps) {
			s.Stage = l.done[l.at].Name
			if use := useOf(s); !use.Unused(s) && use.Reached(s) {
				reached[at] = true
			}
		}
	}
	return reached
}
