package engine

import (
	"github.com/hrun-dev/hrun/internal/localos/filestamp"
	"github.com/hrun-dev/hrun/internal/localos/nearby"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// A command.Read must not change its host, but one that builds a file is a likely mistake. Counting every read as a
// change would cost correct recipes further builds and doubts, so one counts only if a file has been written.

// watchWrites follows the running build, and each change of the control node. It does not wait for the stage of a
// read, since that is a probe, and may run sooner.
func (b *builder) watchWrites() {
	outline := program.OutlineOf(b.last.Context())
	if outline.HasLocalWork.Load() || outline.Hides() {
		b.unwrittenAt = filestamp.Now()
	}
}

// haveWritten looks at the files that the recipe's source reads, and at the outputs of the scripts. It cannot tell
// who has written one.
func (c *comparison) haveWritten(reads []converge.LocalChange) bool {
	if len(reads) == 0 || c.unwrittenAt.IsZero() || c.done[c.at].ReadOnly() || !c.mayUseFiles() {
		return false
	}
	roots := program.OutlineOf(c.last.Context()).ReadPaths()
	for _, read := range reads {
		roots = append(roots, read.Outputs()...)
	}
	for path := range nearby.Files(roots) {
		if filestamp.ChangedAfter(path, c.unwrittenAt) {
			return true
		}
	}
	return false
}
