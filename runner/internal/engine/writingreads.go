package engine

import (
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/localos/filestamp"
	"github.com/hrun-dev/hrun/internal/localos/nearby"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// A command.Read must not change its host, but one that builds a file is a likely mistake. A lookup may write files
// too, and reports no change. Counting each as a change would cost correct recipes further builds and doubts, so they
// count only if a file has been written.

// watchWrites starts a new period for [comparison.unreportedChanges]. Call it after the build that will run, and after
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

// unreportedChanges returns the reads of a stage, and a change for its lookups, if a file has been written. It
// looks at the files that the recipe reads, and at the directories and outputs of the scripts. It cannot tell who has
// written one.
func (c *comparison) unreportedChanges(reads []converge.LocalChange, lookups bool) []converge.LocalChange {
	outline := program.OutlineOf(c.last.Context())
	lookups = lookups && outline.HasUserCode()
	if len(reads) == 0 && !lookups || c.watchedSince.IsZero() || c.done[c.at].ReadOnly() || !c.mayUseFiles() {
		return nil
	}
	roots := slices.AppendSeq(outline.ReadPaths(), maps.Keys(c.run.engine.BuildReads.Reads()))
	for _, read := range reads {
		roots = append(roots, read.Outputs()...)
	}
	if lookups {
		roots = append(roots, outline.SourceDirs()...) // where a lookup runs
		reads = append(reads, converge.LocalChange{Task: "a lookup", Script: true})
	}
	for path := range nearby.Files(roots) {
		if filestamp.ChangedAfter(path, c.watchedSince) {
			return reads
		}
	}
	return nil
}
