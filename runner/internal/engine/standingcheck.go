package engine

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// This file compares the work that has run with a [reference]; see standing.go.

const standingHint = "for the new content, read the file in a function of Host.After; for the old content, read it before you add that stage"

func (b *builder) compareWith(r *reference) error {
	stage := b.done[r.at].Name
	if r.wanted == nil {
		return fmt.Errorf("the stages after %s may be out of date, since a Build that was paused during that stage has failed or held a lock; %s", stage, standingHint)
	}
	outdated := b.outdatedWork(r)
	switch {
	case len(outdated) == 0 && r.obstacle != "" && b.hidesLoop(r.wanted):
		return fmt.Errorf("the work after stage %s may be out of date: with its new local files the recipe leaves out a stage, "+
			"and hrun cannot test that stage, since %s; always add the stage, and make its tasks conditional", stage, r.obstacle)
	case len(outdated) == 0:
		return nil
	case r.obstacle != "":
		return fmt.Errorf("%s may be out of date: it depends on a local file that stage %s has changed, "+
			"and hrun cannot tell whether it needs the old content, since %s; %s", outdated[0].Describe(), stage, r.obstacle, unknownHint)
	}
	return fmt.Errorf("%s is out of date: stage %s has changed a local file, but the run has kept the tasks that the recipe chose before that; %s",
		outdated[0].Describe(), stage, standingHint)
}

// outdatedWork returns the later steps that differ from a reference, and were needed.
func (b *builder) outdatedWork(r *reference) []stepid.Step {
	ran, wanted := b.doubtedWork(r, nil), b.doubtedWork(r, r.wanted)
	sample := ran
	if r.sample != nil {
		sample = b.doubtedWork(r, r.sample)
	}
	if r.obstacle != "" { // the spare build's functions may have used up their state too
		inSample := excess(sample.all, nil)
		for _, s := range ran.all {
			if inSample[site{s.Host, s.Line}] == 0 {
				sample.all = append(sample.all, s)
			}
		}
	}
	b.conceal(r.wanted)
	clock := stepid.NewClock(b.run.started, time.Now())
	outdated := stepid.Reference{Wanted: wanted.all, Sample: sample.all, Reads: r.wanted.reads, Clock: clock}.Outdated(ran.all)
	outdated = slices.DeleteFunc(stepid.Common(outdated, slices.Concat(ran.later, wanted.later)), b.stepUses().unused)
	return slices.DeleteFunc(outdated, b.onlyChosen(wanted.all))
}

// doubtedWork returns the work in doubt of a build, or that of the run for nil.
func (b *builder) doubtedWork(r *reference, of *sideBuild) (list stepList) {
	play := cmp.Or(of, &sideBuild{Play: b.last}).Play
	if b.standing.chose {
		c := comparison{builder: b, at: r.at}
		c.addSteps(&list, play, func(stage int, _ bool) []stepid.Step { return listedSteps(play, stage) })
		if b.outdated { // a new build has the remaining stages
			c.at = len(b.done) - 1
			ran := c.stagesRun()
			list.later = slices.DeleteFunc(list.later, func(s stepid.Step) bool { return ran[s.Stage] == 0 })
		}
	}
	for at := r.at + 1; at < len(b.done); at++ {
		l := (&comparison{builder: b, at: at}).lateCalls()
		sites := l.testableSites()
		maps.DeleteFunc(sites, func(at site, _ bool) bool { return !b.standing.chose && !b.standing.doubted[at] })
		for _, fn := range l.called {
			if sourceOf(fn).UsesUp && !fn.HoldsFile.ShowsRead() { // each call may wait for a channel
				delete(sites, site{fn.Host, fn.Line})
			}
		}
		w := l.workOf(of, sites, sameResults)
		if of == nil {
			w = l.workOfRun(sites)
		}
		steps := l.flatten(w)
		list.all, list.later = append(list.all, steps...), append(list.later, steps...)
	}
	return list
}

// hidesLoop reports whether a new build skips code that may loop over new files.
func (b *builder) hidesLoop(renewed *sideBuild) bool {
	return len(renewed.Stages) < len(b.done) && len(renewed.Needs()) == 0 && program.OutlineOf(b.last.Context()).ListsDirectories()
}

// onlyChosen returns a test for the steps that seem to send no file, and whose lines are not wanted. The recipe
// has then tested for a file twice, as in "make the key if it is missing; announce it if it is missing".
func (b *builder) onlyChosen(wanted []stepid.Step) func(stepid.Step) bool {
	count, sends := excess(wanted, nil), b.seemsToSend(b.late.reads)
	return func(s stepid.Step) bool { return count[site{s.Host, s.Line}] == 0 && !sends(s) }
}
