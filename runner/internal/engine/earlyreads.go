package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/tasks"
)

// A read is early if the recipe makes it before it adds the stage that changes the file. Its code then asks for
// the old content, as for a restore or a backup. A build that was paused during the stage has that content, and
// a new build does not, so their difference shows the steps that use an early read.
//
// Invariant: once found, such a step never gets the new content in a green run. If no other step needs a new build,
// the running one stands, and the run fails unless the file has its old content again after the step's stage.
// Otherwise the old content is saved, and the run fails.

const (
	earlyHint   = "for the new content, read the file after you have added that stage; for the old content, read it outside Build"
	dueHint     = "the next run will read the new content"
	unknownHint = "for the new content, call Play.Result for the task that makes the file before you read it; for the old content, read it outside Build"
)

// earlyReads is what a run knows of those steps.
type earlyReads struct {
	withheld  stepid.Values // how a new build differs from the running one, which stands
	changedBy string        // the first stage that has caused that
	kept      []stepid.Step // of the running build

	replaced []oldAndNew // that did not get the old content
	due      []oldAndNew // that were kept, in case the run fails before them
	compared []buildPair // see earlyafter.go
}

// keepEarlyReads reports whether the running build stands, although a new one differs. Paused may be nil.
func (c *comparison) keepEarlyReads(ctx context.Context, paused *sideBuild) bool {
	e, stage := &c.early, c.done[c.at].Name
	now := c.listOf(c.renewed)
	var inOrder stepList
	var early stepid.Values
	if paused != nil {
		inOrder = c.listOf(paused)
		early = c.changedValues(ctx, inOrder, now, nil)
	}
	kept := c.withhold(ctx, early.With(e.withheld), now)
	if kept {
		return true
	}
	c.replaceKept(now)
	if paused == nil {
		c.replaceInUnknownOrder(ctx, now)
	} else {
		e.replaceEarly(stage, early, inOrder, now)
	}
	return false
}

// withhold keeps the running build and reports true, if a new one differs only by the values of early reads.
func (c *comparison) withhold(ctx context.Context, early stepid.Values, now stepList) bool {
	if len(early) == 0 {
		return false
	}
	running := c.runningList()
	kept := early.OnLines(stepid.Except(running.later, now.all))
	if slices.ContainsFunc(kept, refusesOldContent) {
		return false
	}
	late := c.changedValues(ctx, running, now, early)
	if len(late) > 0 {
		return false
	}
	e := &c.early
	e.changedBy = cmp.Or(e.changedBy, c.done[c.at].Name)
	e.withheld, e.kept = early, kept
	leftOut := slices.DeleteFunc(now.surplus(running), func(s stepid.Step) bool { return s.Rescues })
	if len(leftOut) > 0 {
		c.failAtEnd(leftOut[0], "was left out")
	}
	e.due = append(e.due, oldAndNew{kept, now.later, "has not run, and has a local file from before stage " + e.changedBy, dueHint})
	return true
}

// checkBothReads finds the steps that depend on how a file differs before and after the stage. Only the paused
// build has seen that difference, so the running one and a new one agree. Paused may be nil.
func (c *comparison) checkBothReads(ctx context.Context, paused *sideBuild) {
	if paused == nil || c.renewed.chose || len(paused.Stages) <= c.at+1 && len(c.done) == c.at+1 {
		return
	}
	inOrder, now := c.listOf(paused), c.listOf(c.renewed)
	early := c.changedValues(ctx, inOrder, now, nil)
	if len(early) > 0 {
		early = early.OutsideLinesOf(c.savedDraws(now))
	}
	c.early.replaceEarly(c.done[c.at].Name, early, inOrder, now)
}

// savedDraws returns the values that were random before the stage, and that a new build has just as the running one.
// The stage has saved them then, as in "read the token, or draw one".
func (c *comparison) savedDraws(now stepList) stepid.Values {
	values := stepid.Values{}
	if c.paused.sample == nil {
		return values
	}
	running := c.runningList()
	values.Add(stepid.Except(stepid.Common(running.later, now.all), c.listOf(c.paused.sample).all), c.run.started)
	return values
}

// refusesOldContent reports whether a step is an upload that would fail.
func refusesOldContent(s stepid.Step) bool {
	task, _ := s.FileUse.Task.(tasks.Task)
	return !s.Rescues && localuse.TestsOrigin(task)
}

// replaceKept gives up the steps that were kept after an earlier stage.
func (c *comparison) replaceKept(now stepList) {
	e := &c.early
	if len(e.withheld) > 0 {
		e.replaceEarly(e.changedBy, e.withheld, c.runningList(), now)
	}
}

// forget is called once the running build has been replaced, or agrees with a new one again.
func (e *earlyReads) forget() {
	*e = earlyReads{replaced: e.replaced, due: e.due, compared: e.compared}
}

func (e *earlyReads) replaceEarly(stage string, changed stepid.Values, old, now stepList) {
	e.replace(changed, old, now, "depends on a local file that the recipe reads before it adds stage "+stage+", but has not run with the old content", earlyHint)
}

func (e *earlyReads) replace(changed stepid.Values, old, now stepList, reason, hint string) {
	if len(changed) == 0 {
		return
	}
	e.replaced = append(e.replaced, oldAndNew{
		old:    changed.OnLines(stepid.Except(old.later, now.all)),
		now:    changed.OnLines(stepid.Except(now.later, old.all)),
		reason: reason,
		hint:   hint,
	})
}

// replaceInUnknownOrder takes each change for an early read, except that of an upload or a tree from a late one.
func (c *comparison) replaceInUnknownOrder(ctx context.Context, now stepList) {
	running := c.runningList()
	isLateCopy := c.lateCopies()
	running.later, now.later = slices.DeleteFunc(running.later, isLateCopy), slices.DeleteFunc(now.later, isLateCopy)
	changed := c.changedValues(ctx, running, now, nil)
	c.early.replaceUnknown(c.done[c.at].Name, c.whyUnknown(), changed, running, now)
}

func (e *earlyReads) replaceUnknown(stage, obstacle string, changed stepid.Values, old, now stepList) {
	reason := "depends on a local file that stage " + stage + " has changed, and hrun cannot tell whether it needs the old content, since " + obstacle
	e.replace(changed, old, now, reason, unknownHint)
}

// lateCopies returns a test for the uploads and trees that no compared build has read before it added the stage.
func (c *comparison) lateCopies() func(stepid.Step) bool {
	stage := c.done[c.at].Name
	number := c.stagesRun()[stage]
	plays := []*recipes.Play{c.last, cmp.Or(c.spare, c.last), c.renewed.Play}
	return func(s stepid.Step) bool {
		task, _ := s.FileUse.Task.(tasks.Task)
		readEarly := func(play *recipes.Play) bool {
			return program.OutlineOf(play.Context()).Timeline.Precedes(localuse.ReadAt(task), stage, number)
		}
		return localuse.CopiesLocalFiles(task) && !slices.ContainsFunc(plays, readEarly)
	}
}

// checkAwaited looks for early reads in the stages that the play gets once its missing files exist.
func (b *builder) checkAwaited(ctx context.Context) {
	b.collected.Revert()
	defer b.collected.Revert()
	awaiting := b.paused.awaiting
	b.paused.awaiting = nil
	finished := b.finishReserves(awaiting)
	renewed, err := b.sideBuild()
	if err != nil {
		return
	}
	c := comparison{builder: b, at: len(b.done) - 1}
	now := c.listOf(renewed)
	for i, paused := range finished {
		if paused == nil || awaitsFile(paused.Play) || len(paused.Needs()) != len(renewed.Needs()) {
			continue
		}
		b.conceal(paused)
		c.notePair(awaiting[i].stage, paused, renewed)
		inOrder := c.listOf(paused)
		early := c.changedValues(ctx, inOrder, now, nil)
		b.early.replaceEarly(awaiting[i].stage, early, inOrder, now)
	}
}

// checkKept follows each stage. The hosts finish before the run fails, since a later stage may restore a file.
// A rescue may use old content, and [lateCheck] tests the work of After.
func (c *comparison) checkKept() {
	e := &c.early
	if len(e.withheld) == 0 {
		return
	}
	ran := slices.DeleteFunc(c.used(stepid.Common(listedSteps(c.last, c.at), e.kept)), func(s stepid.Step) bool {
		h := c.run.fleet.Lookup(s.Host)
		return s.Rescues || h != nil && h.Failed() && !c.use[s.Host].Succeeded(s)
	})
	stale := slices.DeleteFunc(slices.Clone(ran), c.mayHaveRestored)
	if len(stale) == 0 {
		stale = c.stillOutdated(ran)
	}
	if len(stale) > 0 {
		c.failAtEnd(stale[0], "is out of date")
	}
}

// mayHaveRestored reports whether a step, or its host, has changed this machine in the stage.
func (c *comparison) mayHaveRestored(s stepid.Step) bool {
	return slices.ContainsFunc(c.changes, func(l converge.LocalChange) bool { return l.Line == s.Line || l.Host == s.Host && !l.Delegated })
}

// stillOutdated returns the steps that a new build lacks, or all if that fails.
func (c *comparison) stillOutdated(steps []stepid.Step) []stepid.Step {
	if len(steps) == 0 {
		return nil
	}
	defer c.collected.Revert()
	renewed, err := c.sideBuild()
	if err != nil {
		return steps
	}
	return stepid.Except(steps, c.listOf(renewed).all)
}

func (c *comparison) failAtEnd(s stepid.Step, problem string) {
	c.errAtEnd = cmp.Or(c.errAtEnd, fmt.Errorf("%s %s: stage %s has changed a local file that the recipe reads before it adds that stage; %s",
		s.Describe(), problem, c.early.changedBy, earlyHint))
}
