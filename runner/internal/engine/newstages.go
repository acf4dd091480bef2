package engine

import (
	"context"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
)

// A loop over the files that the last stage makes may add more stages. But a new build may reset what a function
// of After has collected outside the recipe, and without source the run cannot restore that. So a build starts before
// the stages, and pauses where it adds the last one. Its remainder shows whether a new build is needed.

// pauseAtEnd starts that build if the play needs it, and then returns a newer play to run.
func (b *builder) pauseAtEnd(ctx context.Context, play *recipes.Play) (*recipes.Play, error) {
	outline, last := program.OutlineOf(play.Context()), len(play.Stages)-1
	mayGrowUnseen := outline.LacksSource && len(play.Needs()) == 0 && last >= len(b.done) && worksForOthers(play, last)
	if !mayGrowUnseen || !b.pauses(play) || b.paused.unsafe {
		return play, nil
	}
	b.collected.Keep()
	b.collected.Watch(outline.Recipes)
	matchers := b.tryPause(play, last)
	b.paused.atEnd = b.pause(play, last, matchers)
	return b.play(ctx)
}

// finishAtEnd ends that build, and reports whether it has shown that no further stage follows.
func (b *builder) finishAtEnd() (complete bool) {
	finished := b.finish(b.paused.atEnd)
	b.paused.atEnd = nil
	return finished != nil && len(finished.Stages) == len(b.done) && len(finished.Needs()) == 0
}
