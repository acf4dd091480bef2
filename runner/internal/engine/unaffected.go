package engine

import (
	"context"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/tasks/file"
)

// A new build may differ for other reasons than a local file. It has another time, or it refuses to repeat what
// the stage has just done. It could not continue the run then, but the running build can.
//
// Invariant: the running build only stands if both the source and a comparison show no new file in its later steps.

// onlyVaries reports whether the later steps of a new build only differ by times and random values.
func (c *comparison) onlyVaries(ctx context.Context, d difference) bool {
	running, now := c.runningList(), c.listOf(d.play)
	shown, hidden := c.changedFilesIn(d.later.OnLines(slices.Concat(running.later, now.later)))
	if shown || !maps.Equal(uploadsOf(running.later), uploadsOf(now.later)) {
		return false
	}
	if hidden && (c.probeForReads() || c.takesInput()) {
		return false
	}
	return len(c.changedValues(ctx, running, now, nil)) == 0
}

// choosesByChance follows a new build that has chosen other steps. It reports whether no file can be the reason.
func (c *comparison) choosesByChance() bool {
	if program.OutlineOf(c.last.Context()).Hides() || c.probeForReads() {
		return false
	}
	calls, known := c.recordBuild()
	return known && len(calls) == 0
}

// uploadsOf returns the digests of their sources.
func uploadsOf(steps []stepid.Step) map[string]bool {
	sums := map[string]bool{}
	for _, s := range steps {
		if upload, is := s.FileUse.Task.(file.Upload); is {
			sums[stepid.Of(upload.Source).Sum()] = true
		}
	}
	return sums
}

// failsOnPrecondition follows a new build that has failed. It reports whether the recipe only tests the state from
// before the stage, as in "refuse if the tag exists", and no work needs that build. Paused may be nil.
func (c *comparison) failsOnPrecondition(ctx context.Context, paused *sideBuild) bool {
	outline := program.OutlineOf(c.last.Context())
	if paused == nil || outline.Hides() || len(c.last.Needs()) > 0 || outline.ListsDirectories() {
		return false
	}
	running := c.runningList()
	shown, hidden := c.changedFilesIn(slices.Concat(c.used(c.after(c.changes, c.stepsRun())), running.later))
	if shown || hidden && c.late.reads {
		return false
	}
	return len(c.changedValues(ctx, running, c.listOf(paused), nil)) == 0
}

// changedFilesIn reports whether the source gives some step a file that is not known to be unchanged, and whether
// it gives one a value from unknown code. Uploads do not count, since they test their own files.
func (c *comparison) changedFilesIn(steps []stepid.Step) (shown, hidden bool) {
	unchanged := c.late.files.Unchanged()
	for _, s := range steps {
		if s.FileUse.InSourceWithout == nil {
			hidden = true
			continue
		}
		uses := s.FileUse.InSourceWithout(unchanged)
		shown = shown || uses.ShowsRead()
		hidden = hidden || uses.MayHideRead()
	}
	return shown, hidden
}

// takesInput reports whether a build gets anything from the system besides its uploads. Unlike the counters of
// reads, it also sees a test for a file.
func (c *comparison) takesInput() bool {
	c.collected.compared = true
	calls, known := c.recordBuild()
	return !known || slices.ContainsFunc(calls, func(call fileaccess.Call) bool {
		return !call.Writes() && !call.Within(program.Module+"tasks/file.Local")
	})
}
