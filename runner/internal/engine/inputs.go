package engine

import (
	"context"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/engine/buildreads"
)

// No comparison shows what a function of After holds, unless it can be called again. So for a play with such
// functions, hrun observes which files a build reads, before the run and after each change.
//
// Invariant: a file counts as changed only if a build has read it. All are known to be the same only if both
// builds have read the same files with the same content, and nothing else. Otherwise the source decides.

// inputs follows the files that the running build has read.
type inputs struct {
	survey    *buildreads.Inputs // nil if there is none
	originals map[string]cachedfile.Original
	changed   map[string]int // like [buildreads.Inputs.Files]
	complete  bool           // nothing else can have changed
}

// same reports whether a new build is known to get what the running one has got.
func (in *inputs) same() bool { return in.complete && len(in.changed) == 0 }

// sameBefore is like same, for the part of a build up to a stage.
func (in *inputs) sameBefore(stage int) bool { return in.complete && len(in.changedBefore(stage)) == 0 }

// changedBefore returns the changed files that a build reads before it has added all the work of a stage, in order.
func (in *inputs) changedBefore(stage int) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(in.changed)), func(path string) bool { return in.changed[path] > stage })
}

// usedBefore reports whether the recipe was seen to use anything from outside the process by then.
func (in *inputs) usedBefore(stage int) bool { return in.survey != nil && in.survey.FirstUse <= stage }

// watchReads takes a build before its stages run.
func (b *builder) watchReads(play *recipes.Play) {
	outline := program.OutlineOf(play.Context())
	if outline.Hides() || b.nextLocalStage(play) < len(play.Stages) {
		b.late.files = cachedfile.SnapshotOf(outline.ReadPaths())
	}
}

// surveyInputs precedes the stages of a play, and returns a newer one to run.
func (b *builder) surveyInputs(ctx context.Context, play *recipes.Play) (*recipes.Play, error) {
	b.inputs = inputs{}
	outline := program.OutlineOf(play.Context())
	mayRead := b.readingBuilds > 0 || outline.LacksSource || outline.Access != fileaccess.None
	if !mayRead || !b.pauses(play) || !outline.Hides() || !outline.HasUserCode() || b.nextLocalStage(play) == len(play.Stages) {
		return play, nil
	}
	b.collected.Keep()
	survey := b.survey(play)
	if survey != nil {
		b.inputs = inputs{survey, map[string]cachedfile.Original{}, map[string]int{}, survey.Complete}
		for path := range survey.Files {
			b.inputs.originals[path] = cachedfile.OriginalOf(path)
		}
	}
	return b.play(ctx)
}

// survey returns nil if the build fails, or cannot be traced.
func (b *builder) survey(play *recipes.Play) (found *buildreads.Inputs) {
	var err error
	b.guarded(func() {
		found = b.run.engine.BuildReads.Survey(program.OutlineOf(play.Context()), len(play.Stages), func() { _, err = b.plainBuild(b.facts) })
	})
	if err != nil { // the next build reports it
		return nil
	}
	return found
}

// checkInputs follows a change. A second survey shows whether a path now leads to another file.
func (c *comparison) checkInputs() {
	in := &c.inputs
	for path, original := range in.originals {
		if original.Outdated() {
			in.changed[path] = in.survey.Files[path]
		}
	}
	if !in.complete {
		return
	}
	now := c.survey(c.last)
	c.collected.Revert()
	in.complete = now != nil && now.Complete
	if !in.complete {
		return
	}
	in.noteMissing(in.survey.Files, now.Files)
	in.noteMissing(now.Files, in.survey.Files)
	in.complete = len(program.OutlineOf(c.last.Context()).Caches())+len(c.observedCaches()) == 0 // no survey sees their files
}

// noteMissing takes the files that only one of two builds has read for changed ones.
func (in *inputs) noteMissing(files, others map[string]int) {
	for path, stagesBefore := range files {
		if _, found := others[path]; !found {
			in.changed[path] = stagesBefore
		}
	}
}
