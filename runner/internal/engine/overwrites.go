package engine

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/localos/nearby"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// Some recipes empty an output directory in Build, so a build after their stage would remove what that has made.
//
// Invariant: no such build is made for a recipe that is seen to read nothing. For any other, a file that is gone or
// shorter afterwards stops the run, or gets a warning if no later step can use it.

// observeWrites finds out whether a play's build overwrites files and takes no input, so that another would be the
// same. It returns the play to run, which must be the last to have written its files.
func (b *builder) observeWrites(ctx context.Context, play *recipes.Play) (*recipes.Play, error) {
	b.buildsOnce = false
	outline := program.OutlineOf(play.Context())
	hasLocalStage := b.changesLocalFiles(play) && b.nextLocalStage(play) < len(play.Stages)
	if !hasLocalStage || outline.Hides() || len(play.Needs()) > 0 || !outline.Overwrites() {
		return play, nil
	}
	b.collected.Keep()
	calls, known := b.recordBuild()
	b.collected.Revert()
	mayRead := slices.ContainsFunc(calls, func(c fileaccess.Call) bool { return !c.Writes() })
	b.buildsOnce = known && len(calls) > 0 && !mayRead
	return b.play(ctx)
}

// writtenFiles has the sizes of the files that a stage has written, by path.
type writtenFiles map[string]int64

// findWritten returns nil unless a recipe may be built again.
func (c *comparison) findWritten() writtenFiles {
	if len(c.changes) == 0 || !slices.ContainsFunc(c.done, inGo) {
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

// checkWritten follows the builds after a stage. A file may grow, since it may be the log of this run.
func (c *comparison) checkWritten() error {
	var lost []string
	for path, size := range c.written {
		info, err := os.Lstat(path)
		if os.IsNotExist(err) || err == nil && info.Size() < size {
			lost = append(lost, path)
		}
	}
	if len(lost) == 0 || !c.mayOverwrite() {
		return nil
	}
	slices.Sort(lost)
	const problem = "%s was removed or overwritten while Build ran again after stage %s; if Build has done that, move it into a task on recipes.ControlNode"
	stage := c.done[c.at].Name
	if c.mayMiss(c.last, lost) || c.renewed != nil && c.mayMiss(c.renewed.Play, lost) {
		return fmt.Errorf(problem, lost[0], stage)
	}
	c.run.events.Warn(warning.LocalFile.Labelf(problem, lost[0], stage))
	return nil
}

// mayOverwrite reports false if a build is seen to change no file, so that another program must have done that.
func (c *comparison) mayOverwrite() bool {
	if program.OutlineOf(c.last.Context()).Overwrites() {
		return true
	}
	c.collected.compared = true
	calls, known := c.recordBuild()
	c.collected.Revert()
	return !known || slices.ContainsFunc(calls, func(call fileaccess.Call) bool { return !call.OnlyReads() })
}

// mayMiss reports whether the later stages of a play may have used some files of this machine.
func (c *comparison) mayMiss(play *recipes.Play, files []string) bool {
	outline := program.OutlineOf(play.Context())
	if outline.ListsDirectories() {
		return true
	}
	for at := c.at + 1; at < len(play.Stages); at++ {
		isLocal := slices.ContainsFunc(outline.Targets(at), c.isLocal)
		for _, s := range stepsOf(play, at) {
			task, _ := s.FileUse.Task.(tasks.Task)
			upload, isUpload := task.(file.Upload)
			switch {
			case isUpload && localuse.TestsOrigin(upload):
				if slices.Contains(files, paths.Real(localuse.OriginOf(upload).Path)) {
					return true
				}
			case s.Opaque, localuse.CopiesLocalFiles(task), s.FileUse.InSource.ShowsRead():
				return true
			case isLocal && (task == nil || localuse.IsScript(task)):
				return true
			}
		}
	}
	return false
}
