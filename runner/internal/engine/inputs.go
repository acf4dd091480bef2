package engine

import (
	"context"

	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/engine/buildreads"
)

// No comparison shows which files a function of After holds, and the source does not show the reads of a library.
// So for a play with such functions, hrun observes which files a build reads, and in which order.
//
// Invariant: an observation shows that a file has changed, but never that a function is up to date. A build can
// get data without any call of its own, as from a cache or an open connection.

// inputs follows the files that the running build has read. The zero value has none.
type inputs struct {
	buildreads.Inputs
	originals map[string]cachedfile.Original
}

// changed returns the files whose content has changed. The early ones are those that the build reads before
// it has added the stage.
func (in inputs) changed(stage int) (early, late []string) {
	for path, original := range in.originals {
		switch {
		case !original.Outdated():
		case in.Files[path] <= stage:
			early = append(early, path)
		default:
			late = append(late, path)
		}
	}
	return early, late
}

// wantNew reports whether files have changed, and a build reads all of those after it has added a stage.
func (in inputs) wantNew(stage int) bool {
	early, late := in.changed(stage)
	return in.Complete && len(early) == 0 && len(late) > 0
}

// observeInputs records what a build reads before the play's stages run, and returns a fresh build to run instead.
// It does nothing once a function of After has been called, because each extra build would call it again.
func (b *builder) observeInputs(ctx context.Context, play *recipes.Play) (*recipes.Play, error) {
	b.inputs = inputs{}
	outline := program.OutlineOf(play.Context())
	mayRead := b.readingBuilds > 0 || outline.Access != fileaccess.None
	hasLocalStage := b.pauses(play) && b.nextLocalStage(play) < len(play.Stages)
	if !mayRead || !hasLocalStage || !outline.Hides() || !outline.HasUserCode() || len(b.collected.called) > 0 {
		return play, nil
	}
	b.collected.Keep()
	var found buildreads.Inputs
	var err error
	b.guarded(func() {
		found = b.run.engine.BuildReads.ObserveInputs(outline, len(play.Stages), func() { _, err = b.plainBuild(b.facts) })
	})
	if err == nil { // otherwise the next build reports it
		b.inputs = inputs{found, map[string]cachedfile.Original{}}
	}
	for path := range b.inputs.Files {
		b.inputs.originals[path] = cachedfile.OriginalOf(path)
	}
	return b.play(ctx)
}
