package engine

import (
	"github.com/hrun-dev/hrun/internal/localos/filestamp"
	"github.com/hrun-dev/hrun/internal/localos/nearby"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// A command.Read must not change its host, but one that builds a file is a likely mistake. Counting every read as a
// change would cost correct recipes further builds and doubts, so one counts only if a file has been written.

// watchWrites starts a new period for [comparison.haveWritten]. Call it after the build that will run, and after each
// change of the control node. The start of a stage would be too late, since a read is a probe and may run early.
func (b *builder) watchWrites() {
	outline := program.OutlineOf(b.last.Context())
	if outline.HasLocalWork.Load() || outline.Hides() {
		b.watchedSince = filestamp.Now()
	}
}

// haveWritten looks at the files that the recipe's source reads, and at the outputs of the scripts. It cannot tell
// who has written one.
func (c *comparison) haveWritten(reads []converge.LocalChange) bool {
	if len(reads) == 0 || c.watchedSince.IsZero() || c.done[c.at].ReadOnly() || !c.mayUseFiles() {
		return false
	}
	roots := program.OutlineOf(c.last.Context()).ReadPaths()
	for _, read := range reads {
		roots = append(roots, read.Outputs()...)
	}
	for path := range nearby.Files(roots) {
		if filestamp.ChangedAfter(path, c.watchedSince) {
			return true
		}
	}
	return false
}
