package engine

import (
	"context"
	"slices"

	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
)

// Without the source of a function of After, hrun cannot tell whether another build resets what that has
// collected, or whether another call adds to it.
//
// Invariant: if such a recipe uses no files, no build is made for a comparison. Otherwise its functions get their
// results again after each comparison; see [builder.restore].

// needsObserving reports whether only [fileaccess] can tell if a play depends on files that the run may change.
func (b *builder) needsObserving(play *recipes.Play) bool {
	if !b.changesLocalFiles(play) {
		return false
	}
	outline := program.OutlineOf(play.Context())
	return outline.LacksSource || b.nextLocalStage(play) < len(play.Stages) && !outline.HasSource()
}

// mayBeFileless reports whether a play is from such a recipe, provided that its build has read no data either.
func (b *builder) mayBeFileless(play *recipes.Play) bool {
	outline := program.OutlineOf(play.Context())
	wasSoFar := len(b.done) == 0 || b.fileless
	return wasSoFar && b.observing && outline.LacksSource && outline.Access == fileaccess.None
}

// compareBranches replaces [comparison.compare] for that recipe, since its functions may read files themselves.
func (c *comparison) compareBranches(ctx context.Context) error {
	c.branches = slices.DeleteFunc(c.branches, c.lateCalls().skips)
	ran := stepid.Values{}
	for _, branch := range c.branches {
		ran.Add(branch.Ran, c.run.started)
	}
	stale := c.branchesNow().Without(ran)
	if len(stale) == 0 {
		return nil
	}
	for range stepid.Confirmations(ctx) {
		stale = stale.Within(c.branchesNow())
		if len(stale) == 0 {
			return nil
		}
	}
	if ctx.Err() != nil {
		return nil
	}
	return c.staleError(stale)
}
