package engine

import (
	"maps"
	"os"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/filestamp"
	"github.com/hrun-dev/hrun/internal/localos/nearby"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// A command.Read must not change its host, but one that builds a file is a likely mistake. A lookup may write files
// too, and reports no change. Counting each as a change would cost correct recipes further builds and doubts, so they
// count only if a file has been written.

// watchWrites starts a new period for [comparison.noteWritingReads]. Call it after the build that will run, and after
// each change of the control node. The start of a stage would be too late, since a read is a probe and may run early.
func (b *builder) watchWrites() {
	outline := program.OutlineOf(b.last.Context())
	if outline.HasLocalWork.Load() || outline.Hides() || mixesGoAndYAML(b.last) {
		b.watchedSince = filestamp.Now()
	}
}

func mixesGoAndYAML(play *recipes.Play) bool {
	return slices.ContainsFunc(play.Stages, hasYAML) && slices.ContainsFunc(play.Stages, inGo)
}

func hasYAML(s *recipes.Stage) bool {
	return slices.ContainsFunc(s.Hosts, func(h *recipes.Host) bool {
		return slices.ContainsFunc(h.Work, func(w recipes.Work) bool {
			_, is := w.Task.(program.Flow)
			return is
		})
	})
}

// noteWritingReads finds out whether the reads of a stage have written a file. If so, the steps that follow them are
// compared with a new build. In a stage that reports no change, the reads also become its changes.
//
// A stage with a change needs stronger evidence, since the comparison would fail a step that rewrites its own input,
// such as a counter.
func (c *comparison) noteWritingReads(reads converge.LocalReads) {
	if reads.IsEmpty() || c.watchedSince.IsZero() || c.done[c.at].ReadOnly() || !c.mayUseFiles() {
		return
	}
	unreported := reads.Scripts
	if reads.Lookups && program.OutlineOf(c.last.Context()).HasUserCode() {
		unreported = append(unreported, converge.LocalChange{Task: "a lookup", Script: true})
	}
	switch {
	case len(unreported) == 0:
	case len(c.changes) == 0 && c.mayHaveWritten(unreported):
		c.changes = unreported
		c.writingReads = unreported
	case len(c.changes) > 0 && c.inputChangedBefore(reads.Until):
		c.writingReads = unreported
	}
}

// isLookup reports whether a change stands for the lookups of a stage, whose hosts are unknown.
func isLookup(l converge.LocalChange) bool { return l.Host == "" }

// mayHaveWritten reports whether a file has changed among the recipe's inputs, or the directories and outputs of some
// reads. It cannot tell who has written that file.
func (c *comparison) mayHaveWritten(unreported []converge.LocalChange) bool {
	roots := c.knownInputs()
	for _, l := range unreported {
		if isLookup(l) {
			roots = append(roots, program.OutlineOf(c.last.Context()).SourceDirs()...) // where it runs
		} else {
			roots = append(roots, l.Outputs()...)
		}
	}
	for path := range nearby.Files(roots) {
		if filestamp.ChangedAfter(path, c.watchedSince) {
			return true
		}
	}
	return false
}

// inputChangedBefore reports whether a file that the recipe reads was last written before [converge.LocalReads.Until].
// Files that the stage's typed tasks name do not count.
func (c *comparison) inputChangedBefore(until time.Time) bool {
	if until.IsZero() || program.OutlineOf(c.last.Context()).Overwrites() { // a build has written files too
		return false
	}
	var named []string
	for _, l := range c.changes {
		if !l.Script && l.MayWrite() {
			named = append(named, l.Paths()...)
		}
	}
	explained := maps.Collect(nearby.Files(named))
	for _, path := range c.knownInputs() {
		info, err := os.Stat(path)
		isFile := err == nil && info.Mode().IsRegular()
		isWritten := filestamp.ChangedAfter(path, c.watchedSince) && !filestamp.ChangedAfter(path, until)
		if isFile && isWritten && explained[paths.Real(path)] == nil {
			return true
		}
	}
	return false
}

func (c *comparison) knownInputs() []string {
	shown := program.OutlineOf(c.last.Context()).ReadPaths()
	return slices.AppendSeq(slices.Clone(shown), maps.Keys(c.run.engine.BuildReads.Reads()))
}
