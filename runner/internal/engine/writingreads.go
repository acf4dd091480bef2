package engine

import (
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/nearby"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// A command.Read must not change its host, but one that builds a file is a likely mistake. Counting every read as a
// change would cost correct recipes further builds and doubts, so one counts only if a file has been written.

// haveWritten looks at the files that the recipe's source reads, and at the outputs of the scripts. A read is a
// probe, so it may have run before its stage.
func (c *comparison) haveWritten(reads []converge.LocalChange) bool {
	if len(reads) == 0 || !c.mayUseFiles() {
		return false
	}
	roots := program.OutlineOf(c.last.Context()).ReadPaths()
	for _, read := range reads {
		roots = append(roots, read.Outputs()...)
	}
	since := slices.MaxFunc([]time.Time{c.made.since, c.changesEnded}, time.Time.Compare)
	now := time.Now()
	for _, info := range nearby.Files(roots) {
		if info.ModTime().After(since) && info.ModTime().Before(now) {
			return true
		}
	}
	return false
}
