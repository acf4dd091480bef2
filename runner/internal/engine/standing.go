package engine

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// A new build cannot replace or test all later work. It may choose other tasks, as after "unless the key exists",
// and a cleanup may be meant to have old content. The running build then stands.
//
// Invariant: the run fails at its end if such work differs from that of a build which was paused during the
// change, since the recipe has then read a file after the stage. Without such a build, any difference counts.

// standing is what a run knows of that work in the running build.
type standing struct {
	references []*reference
	chose      bool          // so all later work is in doubt
	doubted    map[site]bool // otherwise, these functions of After are
}

// reference shows what the later work should be after a change.
type reference struct {
	at       int          // the index of the stage
	sample   *sideBuild   // from before it; may be nil
	wanted   *sideBuild   // nil until the follower has finished, or if that fails
	follower *pausedBuild // it pauses during the later local stages too; may be nil
	obstacle string       // why wanted is a new build instead of a paused one, or ""
}

func (s *standing) doubt(at site) {
	if s.doubted == nil {
		s.doubted = map[site]bool{}
	}
	s.doubted[at] = true
}

// noteReference follows a change after which the running build stands. Paused may be nil.
func (c *comparison) noteReference(paused *sideBuild) {
	chose := c.renewed != nil && c.renewed.chose
	c.standing.chose = c.standing.chose || chose
	followed := slices.ContainsFunc(c.standing.references, func(r *reference) bool { return r.follower != nil })
	if c.renewed == nil || followed || !chose && !program.OutlineOf(c.last.Context()).Hides() {
		return
	}
	if paused == nil && c.at+1 == len(c.done) && (len(c.standing.references) > 0 || !c.hidesLoop(c.renewed)) { // no work follows
		return
	}
	r := &reference{at: c.at, sample: c.paused.sample, wanted: paused}
	switch reserve := c.paused.reserve; {
	case paused == nil:
		r = c.referenceInUnknownOrder()
	case reserve != nil && chose:
		r.follower, r.wanted = reserve, nil
	case reserve != nil: // its functions have had no made-up results
		r.wanted = c.finishReserves([]*pausedBuild{reserve})[0]
	}
	c.paused.reserve = nil
	c.standing.references = append(c.standing.references, r)
}

func (c *comparison) referenceInUnknownOrder() *reference {
	r := &reference{at: c.at, wanted: c.renewed, obstacle: c.whyUnknown()}
	if c.spare == nil {
		return r
	}
	r.sample = c.late.spare
	if c.renewed.chose { // its functions may have used up their state
		fresh, _ := c.sideBuild() // the comparison has reported an error that is real
		r.wanted = cmp.Or(fresh, c.renewed)
	}
	return r
}

// advanceFollowers lets them run up to a stage that may change this machine.
func (b *builder) advanceFollowers(at int) {
	for _, r := range b.standing.references {
		if r.follower == nil {
			continue
		}
		sample := cmp.Or(r.sample, &sideBuild{Play: b.last}).Play
		paused := b.advanceTo(r.follower, matcherFor(b.last, at, sample))
		if !paused {
			b.finishFollower(r)
		}
	}
}

func (b *builder) finishFollower(r *reference) {
	if r.follower != nil {
		r.wanted = b.finishReserves([]*pausedBuild{r.follower})[0]
		r.follower = nil
	}
}

// checkStanding follows the stages of a build, even if the run has stopped.
func (b *builder) checkStanding(ctx context.Context) {
	for _, r := range b.standing.references {
		b.finishFollower(r)
		inDoubt := b.standing.chose || len(b.standing.doubted) > 0
		if inDoubt && b.errAtEnd == nil && b.stale == nil && ctx.Err() == nil {
			b.errAtEnd = b.compareWith(r)
		}
	}
	b.standing = standing{}
}

func (b *builder) compareWith(r *reference) error {
	stage := b.done[r.at].Name
	if r.wanted == nil {
		return fmt.Errorf("the stages after %s may be out of date, since a Build that was paused during that stage has failed or held a lock; %s", stage, standingHint)
	}
	ran, wanted := b.doubtedWork(r, nil), b.doubtedWork(r, r.wanted)
	sample := ran
	if r.sample != nil {
		sample = b.doubtedWork(r, r.sample)
	}
	if r.obstacle != "" && b.standing.chose { // the spare build's functions may have used up their state too
		inSample := excess(sample.all, nil)
		sample.all = append(sample.all, slices.DeleteFunc(slices.Clone(ran.all), func(s stepid.Step) bool { return inSample[site{s.Host, s.Line}] > 0 })...)
	}
	b.conceal(r.wanted)
	clock := stepid.NewClock(b.run.started, time.Now())
	outdated := stepid.Reference{Wanted: wanted.all, Sample: sample.all, Reads: r.wanted.reads, Clock: clock}.Outdated(ran.all)
	outdated = slices.DeleteFunc(stepid.Common(outdated, slices.Concat(ran.later, wanted.later)), b.stepUses().unused)
	outdated = slices.DeleteFunc(outdated, b.onlyChosen(wanted.all))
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

// hidesLoop reports whether a new build skips code that may loop over new files.
func (b *builder) hidesLoop(renewed *sideBuild) bool {
	return len(renewed.Stages) < len(b.done) && len(renewed.Needs()) == 0 && program.OutlineOf(b.last.Context()).ListsDirectories()
}

// onlyChosen returns a test for the steps that seem to send no file, and whose lines are not wanted. The recipe
// has then tested for a file twice, as in "make the key if it is missing; announce it if it is missing".
func (b *builder) onlyChosen(wanted []stepid.Step) func(stepid.Step) bool {
	count, sends := excess(wanted, nil), b.seemsToSend()
	return func(s stepid.Step) bool { return count[site{s.Host, s.Line}] == 0 && !sends(s) }
}

const standingHint = "for the new content, read the file in a function of Host.After; for the old content, read it before you add that stage"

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
			if sourceOf(fn).UsesUp && !fn.HoldsFile() { // each call may wait for a channel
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
