package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
)

// A step in Rescue or Rollback may need a local file as it was before the run, such as the name of the last
// release. So the later stages are not replaced for such steps alone.
//
// Invariant: if such a step runs with an old file, the run fails at its end. With a new one, there is a warning.

// rescues has the values of those steps in later stages, once a change of the control node has made them differ.
type rescues struct {
	old, latest stepid.Values
	after       string // the stage that has made the first difference
}

// rescueValues returns the values of a play's steps in Rescue and Rollback, and those of its other steps.
func (c *comparison) rescueValues(play *recipes.Play, from, to int) (rescuing, others stepid.Values) {
	rescuing, others = stepid.Values{}, stepid.Values{}
	for stage := from; stage < to; stage++ {
		steps := listedSteps(play, stage)
		rescuing.Add(slices.DeleteFunc(slices.Clone(steps), func(s stepid.Step) bool { return !s.Rescues }), c.run.started)
		others.Add(slices.DeleteFunc(steps, func(s stepid.Step) bool { return s.Rescues }), c.run.started)
	}
	return rescuing, others
}

// noteRescues reports whether the later stages differ in nothing else.
func (c *comparison) noteRescues(d difference) (alone bool) {
	old, oldOthers := c.rescueValues(c.last, c.at+1, len(c.done))
	if len(old) == 0 {
		return false
	}
	now, others := c.rescueValues(d.play.Play, 0, len(d.play.Stages))
	differing := d.later.Within(old.With(now.FromLinesOf(old)))
	if len(differing) > 0 {
		c.rescues.old = c.rescues.old.With(old.OutsideLinesOf(c.rescues.old))
		c.rescues.latest = now
		c.rescues.after = cmp.Or(c.rescues.after, c.done[c.at].Name)
	}
	return len(differing.Without(oldOthers).Without(others)) == len(d.later)
}

// checkRescues reports those steps that have run in the stage. [builder.endComparison] must follow.
func (c *comparison) checkRescues(ctx context.Context) {
	if len(c.rescues.old) == 0 {
		return
	}
	ran := stepid.Values{}
	ran.Add(slices.DeleteFunc(c.used(listedSteps(c.last, c.at)), func(s stepid.Step) bool { return !s.Rescues }), c.run.started)
	ran = ran.FromLinesOf(c.rescues.old)
	if len(ran) == 0 {
		return
	}
	changed := c.changedRescues(ctx, ran)
	const hint = "to use the old content, read it outside Build"
	switch stale := changed.Without(ran); {
	case len(stale) > 0:
		c.errAtEnd = cmp.Or(c.errAtEnd, fmt.Errorf("%s has run with the local files from before stage %s; to use the new content, read it in Host.After; %s",
			ran.FromLinesOf(stale).Step(), c.rescues.after, hint))
	case len(changed) > 0:
		c.run.events.Warn(warning.LocalFile.Labelf("%s has run with the local files from after stage %s; %s", changed.Step(), c.rescues.after, hint))
	}
}

// changedRescues returns the new values that some lines of the stage have in every build.
func (c *comparison) changedRescues(ctx context.Context, lines stepid.Values) stepid.Values {
	changed := c.rescues.latest.FromLinesOf(lines).Without(c.rescues.old)
	for range stepid.Confirmations(ctx) {
		if len(changed) == 0 {
			break
		}
		play, err := c.buildToCompare(c.facts)
		if err != nil { // a stage has removed a file
			break
		}
		now, _ := c.rescueValues(play, 0, len(play.Stages))
		changed = changed.Within(now)
	}
	return changed
}
