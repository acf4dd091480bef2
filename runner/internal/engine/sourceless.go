package engine

import (
	"context"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
)

// Without the source of a function of After, hrun cannot tell whether another build resets what that has
// collected. Calling it again is not safe, since it may append to a list or block on a channel.

// observe finds out how a play without source uses files, and returns a newer play to run. The result also has
// what hrun itself does in a build, such as the search for Ansible's plugins.
func (b *builder) observe(ctx context.Context, play *recipes.Play) (*recipes.Play, error) {
	if !b.needsObserving(play) {
		return play, nil
	}
	b.guarded(func() {
		b.access = fileaccess.Observe(func() { _, _ = b.plainBuild(b.facts) }) // the next build reports an error
	})
	return b.play(ctx)
}

// needsObserving reports whether only [fileaccess] can tell if a play depends on files that the run may change. Once a
// stage has run, another build would call its functions of After again.
func (b *builder) needsObserving(play *recipes.Play) bool {
	outline := program.OutlineOf(play.Context())
	return len(b.done) == 0 && b.pauses(play) && b.nextLocalStage(play) < len(play.Stages) && (outline.LacksSource || !outline.HasSource())
}

// unseenCollector returns a function without source that may keep results outside the recipe, or nil.
func (c *collected) unseenCollector() *program.AfterFunc {
	i := slices.IndexFunc(c.called, func(fn *program.AfterFunc) bool { return fn.Source == nil && sourceOf(fn).Collects })
	if i < 0 || c.Collected() || c.Unprotected() {
		return nil
	}
	return c.called[i]
}

// warnOfUnseenFiles replaces the build that would look for new stages after the last one.
func (c *comparison) warnOfUnseenFiles() {
	if c.mayHaveUnseenFiles() || len(c.last.Needs()) == 0 && c.access == fileaccess.Lists {
		c.run.events.Warn(warning.LocalFile.Labelf("the recipe does not see the files that stage %s has made, since another build might reset "+
			"what a function of After has collected; to use them, add a later stage even while they are missing", c.done[c.at].Name))
	}
}

// warnOfUnseenReset follows the comparison after a stage.
func (b *builder) warnOfUnseenReset() {
	if !b.collected.compared || !b.sideBuilt {
		return
	}
	if fn := b.collected.unseenCollector(); fn != nil {
		b.run.events.Warn(warning.AfterVariable.Labelf("%s: Build has run again, and hrun lacks the source of this function of After; "+
			"if that collects results outside the recipe, %s", fn.Line, resetHint))
	}
}
