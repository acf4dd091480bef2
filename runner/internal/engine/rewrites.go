package engine

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/program/writeback"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
)

// A step may write a file back without naming it: through a temporary file, a computed path, a handler or a
// function of After. So once a step has got the whole new text of a file in place of the old one, the file
// itself is watched. If the step changes this machine, and its stage writes the same content to the file again,
// the original is saved. That is only a warning, since a second make does the same.

// rewrite is such a file.
type rewrite struct {
	original  writeback.File
	changedBy string
	version   writeback.Version
	holders   []stepid.Step // of the running build; they have the text of the version
}

// watchRewrites precedes a replacement.
func (c *comparison) watchRewrites() {
	w := &c.writeBacks
	var old, now []stepid.Step
	for path, before := range w.targets {
		version := writeback.VersionOf(path)
		if before.IsEmpty() || version.IsEmpty() || version.Equal(before) {
			continue
		}
		if old == nil {
			now = c.listOf(c.renewed).later
			old = c.runningList().later
		}
		holders := holdersOf(version.File, stepid.Except(now, old))
		if len(holders) == 0 || len(holdersOf(before, stepid.Except(old, now))) == 0 {
			continue
		}
		if w.rewrites[path] == nil {
			w.rewrites[path] = &rewrite{original: before, changedBy: c.done[c.at].Name}
		}
		w.rewrites[path].holders = holders
		w.rewrites[path].version = version
	}
}

func holdersOf(f writeback.File, steps []stepid.Step) []stepid.Step {
	return slices.DeleteFunc(steps, func(s stepid.Step) bool { return !f.IsIn(s.Content) })
}

// noteRewrites follows each stage.
func (c *comparison) noteRewrites() {
	w := &c.writeBacks
	for path, r := range w.rewrites {
		ran := slices.DeleteFunc(c.used(slices.Clone(r.holders)), func(s stepid.Step) bool { return s.Stage != c.done[c.at].Name })
		certain := slices.IndexFunc(ran, func(s stepid.Step) bool { return c.writesOnControlNode(s, r.version.File) })
		possible := slices.IndexFunc(ran, c.mayHaveRestored)
		_, known := w.found[path]
		switch {
		case known, r.version.Equal(r.original):
		case certain >= 0:
			w.found[path] = localWrite{step: ran[certain], original: r.original, changedBy: r.changedBy}
		case possible >= 0 && r.version.IsRewritten():
			saved := r.original.Save()
			c.run.events.Warn(warning.LocalFile.Labelf("%s has run with a local file as stage %s has changed it; in case it was meant to restore that file, %s",
				ran[possible].Describe(), r.changedBy, saved))
			delete(w.rewrites, path)
		}
		r.version = writeback.VersionOf(path)
	}
}

// writesOnControlNode reports whether a step describes the file as it is, and so leaves it untouched.
func (c *comparison) writesOnControlNode(s stepid.Step, f writeback.File) bool {
	task, _ := s.FileUse.Task.(tasks.Task)
	h := c.run.fleet.Lookup(s.Host)
	if h == nil || !writeback.Of(task).Equal(f) {
		return false
	}
	return h.Login().Connection.Kind == inventory.Local && len(c.done[c.at].Hosts) == 1 && h.StepUse(s.Stage).Succeeded(s)
}
