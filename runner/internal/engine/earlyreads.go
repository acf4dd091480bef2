package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/program/writeback"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/tasks"
)

// A read is early if the recipe makes it before it adds the stage that changes the file. Its code then asks for
// the old content, as for a restore or a backup. A build that was paused during the stage has that content, and
// a new build does not, so their difference shows the steps that use an early read.
//
// Invariant: such a step never gets the new content in a run that succeeds. If no other step needs a new build,
// the running one stands, and the run fails unless the file has its old content again after the step's stage.
// Otherwise the old content is saved, and the run fails.

const (
	earlyHint   = "for the new content, read the file after you have added that stage; for the old content, read it outside Build"
	unknownHint = "for the new content, call Play.Result for the task that makes the file before you read it; for the old content, read it outside Build"
)

// earlyReads is what a run knows of those steps.
type earlyReads struct {
	withheld  stepid.Values // how a new build differs from the running one, which stands
	changedBy string        // the first stage that has caused that
	kept      []stepid.Step // of the running build, that have not run yet
	leftOut   []stepid.Step // that only a new build has

	replaced []replacedSteps
	compared []buildPair // see earlyafter.go
}

// replacedSteps may have needed old content, but did not get it.
type replacedSteps struct {
	old, now     []stepid.Step
	reason, hint string
}

// keepEarlyReads reports whether the running build stands, although a new one differs. Paused may be nil.
func (c *comparison) keepEarlyReads(ctx context.Context, paused *sideBuild) bool {
	e, stage := &c.early, c.done[c.at].Name
	now := c.listOf(c.renewed)
	if paused == nil {
		c.replaceKept(now)
		c.replaceInUnknownOrder(ctx, now)
		return false
	}
	inOrder := c.listOf(paused)
	early := c.changedValues(ctx, inOrder, now, nil)
	withheld := early.With(e.withheld)
	if len(withheld) == 0 {
		return false
	}
	running := c.runningList()
	kept := withheld.OnLines(stepid.Except(running.later, now.all))
	late := c.changedValues(ctx, running, now, withheld)
	if len(late) > 0 || slices.ContainsFunc(kept, refusesOldContent) {
		c.replaceKept(now)
		e.replaceEarly(stage, early, inOrder, now)
		return false
	}
	e.withheld, e.kept, e.leftOut = withheld, kept, now.surplus(running)
	e.changedBy = cmp.Or(e.changedBy, stage)
	return true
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
	e.forget()
}

func (e *earlyReads) forget() { *e = earlyReads{replaced: e.replaced, compared: e.compared} }

func (e *earlyReads) replaceEarly(stage string, changed stepid.Values, old, now stepList) {
	e.replace(changed, old, now, "was built with a local file as stage "+stage+" has left it, but the recipe reads that file before it adds the stage", earlyHint)
}

func (e *earlyReads) replace(changed stepid.Values, old, now stepList, reason, hint string) {
	e.replaced = append(e.replaced, replacedSteps{
		old:    changed.OnLines(stepid.Except(old.later, now.all)),
		now:    changed.OnLines(stepid.Except(now.later, old.all)),
		reason: reason,
		hint:   hint,
	})
}

// replaceInUnknownOrder trusts only uploads and trees, whose purpose is to copy the present files.
func (c *comparison) replaceInUnknownOrder(ctx context.Context, now stepList) {
	copies := func(s stepid.Step) bool {
		task, _ := s.FileUse.Task.(tasks.Task)
		return localuse.CopiesLocalFiles(task)
	}
	running := c.runningList()
	running.later, now.later = slices.DeleteFunc(running.later, copies), slices.DeleteFunc(now.later, copies)
	if len(running.later) == 0 {
		return
	}
	changed := c.changedValues(ctx, running, now, nil)
	c.early.replace(changed, running, now, "was built with a local file as stage "+c.done[c.at].Name+" has left it, and hrun cannot tell whether the recipe means that", unknownHint)
}

// checkAwaited looks for early reads in the stages that the play gets once its missing files exist.
func (c *comparison) checkAwaited(ctx context.Context) {
	if len(c.paused.awaiting) == 0 || c.at+1 < len(c.done) && !c.outdated {
		return
	}
	renewed, err := c.sideBuild()
	if err != nil || awaitsFile(renewed.Play) {
		return
	}
	now := c.listOf(renewed)
	awaiting := c.paused.awaiting
	c.paused.awaiting = nil
	finished := make([]*sideBuild, len(awaiting))
	for i, paused := range slices.Backward(awaiting) {
		finished[i] = c.finish(paused)
	}
	for i, b := range finished {
		if b != nil && len(b.Needs()) == len(renewed.Needs()) && !awaitsFile(b.Play) { // otherwise it lacks later facts
			c.notePair(awaiting[i].stage, b, renewed)
			inOrder := c.listOf(b)
			c.early.replaceEarly(awaiting[i].stage, c.changedValues(ctx, inOrder, now, nil), inOrder, now)
		}
	}
}

// checkKept follows each stage. The hosts finish before the run fails, since a later stage may restore a file.
// A rescue may use old content, and [lateCheck] tests the work of After.
func (c *comparison) checkKept() {
	e := &c.early
	if len(e.withheld) == 0 {
		return
	}
	steps := listedSteps(c.last, c.at)
	ran := stepid.Common(steps, e.kept)
	e.kept = stepid.Except(e.kept, stepid.Except(steps, c.runningList().later))
	ran = slices.DeleteFunc(c.used(ran), func(s stepid.Step) bool { return s.Rescues })
	var leftOut []stepid.Step
	stage := e.changedBy
	if c.at+1 == len(c.done) {
		leftOut = e.leftOut
		e.forget()
	}
	if len(ran)+len(leftOut) == 0 {
		return
	}
	defer c.collected.Revert()
	renewed, err := c.sideBuild()
	if err == nil {
		now := c.listOf(renewed).all
		ran, leftOut = stepid.Except(ran, now), slices.DeleteFunc(leftOut, c.lacksNoneLike(now))
	}
	switch {
	case len(ran) > 0:
		c.errAtEnd = cmp.Or(c.errAtEnd, fmt.Errorf("%s is out of date: it has run with a local file that the recipe reads before it adds stage %s, which has changed the file; %s", ran[0].Describe(), stage, earlyHint))
	case len(leftOut) > 0:
		c.errAtEnd = cmp.Or(c.errAtEnd, fmt.Errorf("%s was left out: it depends on a local file that the recipe reads before it adds stage %s, which has changed the file; %s", leftOut[0].Describe(), stage, earlyHint))
	}
}

// lacksNoneLike returns a test of whether the running build has at least as many steps on a line as another.
func (c *comparison) lacksNoneLike(other []stepid.Step) func(stepid.Step) bool {
	more := excess(other, c.runningList().all)
	return func(s stepid.Step) bool { return more[site{s.Host, s.Line}] <= 0 }
}

// refuseReplaced saves the old content of the replaced steps that were needed, and adds its place to the error of
// the run, which may be nil.
func (b *builder) refuseReplaced(err error) error {
	if b.stale != nil { // hrun itself has kept these from running
		b.early.replaced = append(b.early.replaced, replacedSteps{old: b.early.kept, reason: "has not run, and has a local file from before stage " + b.early.changedBy, hint: earlyHint})
	}
	uses := map[[2]string]converge.StepUse{}
	needless := func(s stepid.Step) bool {
		key := [2]string{s.Host, s.Stage}
		_, known := uses[key]
		if h := b.run.fleet.Lookup(s.Host); h != nil && !known {
			uses[key] = h.StepUse(s.Stage)
		}
		return uses[key].Unused(s)
	}
	var first *replacedSteps
	var texts []string
	for _, r := range b.early.replaced {
		r.old, r.now = slices.DeleteFunc(r.old, needless), slices.DeleteFunc(r.now, needless)
		lost := stepid.LostTexts(r.old, r.now)
		unsaved := slices.DeleteFunc(slices.Clone(lost), b.writeBacks.saves)
		if len(r.old)+len(r.now) > 0 && (len(lost) == 0 || len(unsaved) > 0) {
			first = cmp.Or(first, &r)
			texts = append(texts, unsaved...)
		}
	}
	if first == nil {
		return err
	}
	problem := slices.Concat(first.old, first.now)[0].Describe() + " " + first.reason
	if len(texts) > 0 {
		problem += "; " + writeback.SaveTexts(texts)
	}
	return errors.Join(err, fmt.Errorf("%s; %s", problem, first.hint))
}
