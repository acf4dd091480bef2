package engine

import (
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/localos/nearby"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
)

// Some recipes empty an output directory in Build, so a build after their stage would remove what that has made.
//
// Invariant: no such build is made for a recipe that is seen to read nothing. For any other, the run stops if it
// has removed or shortened such a file.

// onlyWrites reports whether a play's build overwrites files and takes no input, so that another would be the same.
func (b *builder) onlyWrites(play *recipes.Play) bool {
	outline := program.OutlineOf(play.Context())
	hasLocalStage := b.changesLocalFiles(play) && b.nextLocalStage(play) < len(play.Stages)
	if !hasLocalStage || outline.Hides() || len(play.Needs()) > 0 || !outline.Overwrites() {
		return false
	}
	b.collected.Keep()
	calls, known := b.recordBuild()
	b.collected.Revert()
	mayRead := slices.ContainsFunc(calls, func(c fileaccess.Call) bool { return !c.Writes() })
	return known && len(calls) > 0 && !mayRead
}

// writtenFiles has the sizes of the files that a stage has written, by path.
type writtenFiles map[string]int64

// findWritten returns nil unless a build may overwrite them.
func (c *comparison) findWritten() writtenFiles {
	if len(c.changes) == 0 || !program.OutlineOf(c.last.Context()).Overwrites() {
		return nil
	}
	var roots []string
	for _, l := range c.changes {
		roots = append(roots, l.Paths()...)
	}
	found := writtenFiles{}
	for path, info := range nearby.Files(append(roots, ".")) {
		if info.ModTime().After(c.stageStarted) {
			found[path] = info.Size()
		}
	}
	return found
}

// check follows the builds after a stage. A file may grow, since it may be the log of this run.
func (o writtenFiles) check(stage string) error {
	for _, path := range slices.Sorted(maps.Keys(o)) {
		info, err := os.Lstat(path)
		if os.IsNotExist(err) || err == nil && info.Size() < o[path] {
			return fmt.Errorf("%s was removed or overwritten when Build ran again after stage %s; "+
				"Build must not change files, so do that in a task on recipes.ControlNode", path, stage)
		}
	}
	return nil
}
