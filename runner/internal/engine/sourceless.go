package engine

import (
	"context"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
)

// A program may be deployed without its source. Go's execution trace then shows how a build uses files.
//
// Without the source of a function of After, hrun also cannot tell whether another build resets what that has
// collected. Calling it again is not safe, since it may append to a list or block on a channel. So a build
// follows the last stage only if it may add further ones.

// fileAccess is what the trace has shown.
type fileAccess struct {
	observer       fileaccess.Observer
	unseen         fileaccess.Kind // the most that a build has done, if some steps have no source
	afterLastStage bool            // it goes on to use files; only known if a function of After has no source
}

// lists reports whether each build counts as one that reads data, since the system does not count a listing.
func (a fileAccess) lists() bool { return a.unseen == fileaccess.Lists }

// observe finds out how a play without source uses files, and returns a newer play to run. The result also has
// what hrun itself does in a build, such as the search for Ansible's plugins.
func (b *builder) observe(ctx context.Context, play *recipes.Play) (*recipes.Play, error) {
	outline := program.OutlineOf(play.Context())
	b.access.afterLastStage = false
	if !b.pauses(play) || b.nextLocalStage(play) == len(play.Stages) {
		return play, nil
	}
	last := lastGoStage(play)
	needsWhole := !outline.HasSource() && !b.access.lists()
	needsEnd := outline.LacksSource && len(play.Needs()) == 0 && last >= len(b.done) && b.mayChangeFiles(play, last)
	if !needsWhole && !needsEnd {
		return play, nil
	}
	b.collected.Keep()
	if needsWhole {
		b.access.unseen = leastOfTraces(b.access.unseen, b.observeBuild)
	}
	if needsEnd && (outline.HasSource() || b.access.unseen != fileaccess.None) {
		b.access.afterLastStage = b.usesFilesAfter(play, last)
	}
	return b.play(ctx)
}

func (b *builder) observeBuild() (kind fileaccess.Kind) {
	b.guarded(func() {
		kind = b.access.observer.Observe(func() { _, _ = b.plainBuild(b.facts) }) // the next build reports an error
	})
	return kind
}

// usesFilesBefore reports whether a build uses files until it has added a stage.
func (b *builder) usesFilesBefore(play *recipes.Play, stage int) bool {
	kind := leastOfTraces(fileaccess.None, func() fileaccess.Kind {
		before, _ := b.observeAround(play, stage)
		return before
	})
	return kind != fileaccess.None
}

// usesFilesAfter is like usesFilesBefore, for the rest of the build.
func (b *builder) usesFilesAfter(play *recipes.Play, stage int) bool {
	kind := leastOfTraces(fileaccess.None, func() fileaccess.Kind {
		_, after := b.observeAround(play, stage)
		return after
	})
	return kind != fileaccess.None
}

// observeAround assumes the most if it cannot find the stage.
func (b *builder) observeAround(play *recipes.Play, stage int) (before, after fileaccess.Kind) {
	matchers := stagesUpTo(play, stage+1).Matchers()
	var paused *pausedBuild
	before = b.access.observer.Observe(func() { paused = b.pause(play, stage, matchers) })
	if paused == nil {
		return fileaccess.Lists, fileaccess.Lists
	}
	after = b.access.observer.Observe(func() { b.finish(paused) })
	return before, after
}

// leastOfTraces takes several, since a trace also has the calls of other goroutines. It returns no less than a known kind.
func leastOfTraces(known fileaccess.Kind, observe func() fileaccess.Kind) fileaccess.Kind {
	least := fileaccess.Lists
	for n := 0; n < enoughReadingBuilds && least > known; n++ {
		least = min(least, observe())
	}
	return max(least, known)
}

// lastGoStage returns an index, or -1.
func lastGoStage(play *recipes.Play) int {
	at := len(play.Stages) - 1
	for at >= 0 && !inGo(play.Stages[at]) {
		at--
	}
	return at
}

// unseenCollector returns a function without source that may keep results outside the recipe, or nil.
func (c *collected) unseenCollector() *program.AfterFunc {
	i := slices.IndexFunc(c.called, func(fn *program.AfterFunc) bool { return fn.Source == nil && sourceOf(fn).Collects })
	if i < 0 || c.Collected() || c.Unprotected() {
		return nil
	}
	return c.called[i]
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
