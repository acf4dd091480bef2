package engine

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/embedded"
	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/tasks"
)

// embeds follows the files that the recipes have from go:embed.
//
// Invariant: the run warns if it changes one, and then runs a step that may have its content.
type embeds struct {
	watch  embedded.Watch
	unused []embedded.Change // that no such step has followed yet
	used   []embedded.Change
}

// findOldEmbeds follows a stage.
func (c *comparison) findOldEmbeds() {
	e := &c.embeds
	if len(e.unused) > 0 {
		e.noteUse(c.stepsReached())
	}
	writes := c.writes()
	if len(writes) == 0 {
		return
	}
	e.unused = append(e.unused, e.watch.TakeChanges(program.OutlineOf(c.last.Context()).SourceDirs())...)
	if len(e.unused) == 0 {
		return
	}
	inputWrites := c.inputWrites()
	makesFiles := func(s stepid.Step) bool {
		return slices.ContainsFunc(inputWrites, func(l converge.LocalChange) bool { return l.Task == s.Title })
	}
	e.noteUse(slices.DeleteFunc(c.after(writes, c.stepsReached()), makesFiles))
}

// noteUse takes steps that have run after the changes.
func (e *embeds) noteUse(steps []stepid.Step) {
	mayHaveContent := func(s stepid.Step) bool {
		task, _ := s.FileUse.Task.(tasks.Task)
		kept, _ := localuse.Kept(task, s.Texts)
		return len(kept) > 0
	}
	if slices.ContainsFunc(steps, mayHaveContent) {
		e.used = append(e.used, e.unused...)
		e.unused = nil
	}
}

// warnOfOldEmbeds is called at the end of a run. It leaves out what [builder.warnOfOldUses] names more exactly.
func (b *builder) warnOfOldEmbeds() {
	for _, change := range b.embeds.used {
		isNamed := slices.ContainsFunc(b.oldUses.found, func(u oldUse) bool { return slices.Contains(change.Paths, u.file.Path()) })
		if !isNamed {
			b.run.events.Warn(warning.LocalFile.Label(change.String()))
		}
	}
}
