package engine

import (
	"context"
	"slices"

	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
)

// Stages that are replaced get the new local files, although a step in Rescue or Rollback may be meant to put
// back the old ones.
//
// Invariant: if such a step runs, the run fails at its end, and saves the old values.

// noteRescues precedes a replacement.
func (c *comparison) noteRescues(ctx context.Context) {
	old, now := c.rescuesOf(c.last), c.rescuesOf(c.renewed.Play)
	if len(stepid.Except(old.later, now.all)) == 0 {
		return
	}
	changed := c.changedIn(ctx, old, now, nil, func(b *sideBuild) stepList { return c.rescuesOf(b.Play) })
	reason := "is in Rescue or Rollback, but read a local file after stage " + c.done[c.at].Name + " changed it"
	c.early.replace(changed, old, now, reason, "for the old content, read the file outside Build; "+newContentHint)
}

// rescuesOf leaves out those of the built-in recipes, which restore from the host's own copies.
func (c *comparison) rescuesOf(play *recipes.Play) (l stepList) {
	c.addSteps(&l, play, func(stage int, _ bool) []stepid.Step {
		return slices.DeleteFunc(listedSteps(play, stage), func(s stepid.Step) bool { return !s.Rescues || s.BuiltIn })
	})
	return l
}
