package engine

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/tasks"
)

// A recipe may remove a file that it has uploaded. Its play then cannot be built again, or compared.
//
// Invariant: the run fails if a step that [maySend] a file follows a write that was not compared. The
// hosts finish first, since the file may well be current.

// unbuildable decides about an error of the new build.
func (c *comparison) unbuildable(err error) error {
	removed := errors.Is(err, fs.ErrNotExist)
	work, inWork := errors.AsType[*program.HostWorkError](err)
	needed := inWork && !slices.ContainsFunc(c.done[:c.at+1], func(s *recipes.Stage) bool { return s.Name == work.Stage })
	more := c.at+1 < len(c.done)
	if more && (needed || !removed) {
		return err
	}
	if _, namesFile := err.(*fs.PathError); !namesFile {
		err = cmp.Or(errors.Unwrap(err), err)
	}
	writes := c.writes()
	var exposed []stepid.Step
	if len(writes) > 0 {
		exposed = c.after(writes, c.stepsRun())
	}
	if more || !removed || len(exposed) > len(c.done[c.at].Hosts) { // more than the removal
		c.warnOfKeptFiles(err)
	}
	if len(writes) == 0 {
		return nil
	}
	reads := removed || c.probeForReads()
	if !reads {
		return nil
	}
	if removed {
		err = fmt.Errorf("%w; remove local files in a later stage", err)
	}
	c.uncompared = fmt.Errorf("%s may have changed a local file, and hrun cannot build the recipe again: %w", writes[0].Task, err)
	c.noteUncompared(exposed)
	return nil
}

func (c *comparison) warnOfKeptFiles(cause error) {
	c.run.events.Warn(warning.LocalFile.Labelf("after stage %s, hrun cannot read the recipe's local files again, and keeps them as they were: %v", c.done[c.at].Name, cause))
}

// writes returns the changes of the stage that may have given a file other content.
func (c *comparison) writes() (all []converge.LocalChange) {
	// The control node of an earlier stage may be a managed host in this one.
	auxiliary := slices.ContainsFunc(c.done[c.at].Hosts, func(h *recipes.Host) bool { return program.IsAuxiliary(h.Host) })
	for _, l := range c.changes {
		if l.MayWrite() {
			l.Auxiliary = l.Auxiliary && auxiliary
			all = append(all, l)
		}
	}
	return all
}

// inputWrites is like writes, but leaves out the files that a local host gets like any other host.
func (c *comparison) inputWrites() []converge.LocalChange {
	return slices.DeleteFunc(c.writes(), func(l converge.LocalChange) bool { return !l.Auxiliary && !l.Delegated && !l.Script })
}

// noteUncompared takes steps that have run after such a write.
func (c *comparison) noteUncompared(steps []stepid.Step) {
	// The counters miss an empty file and a listing. Without source any step would count, so that needs evidence.
	mayRead := c.late.reads || c.access.unseen >= fileaccess.Reads || program.OutlineOf(c.last.Context()).HasSource()
	steps = c.used(steps)
	i := slices.IndexFunc(steps, func(s stepid.Step) bool {
		task, _ := s.FileUse.Task.(tasks.Task)
		return c.run.fleet.Selected(s.Host) && (maySend(s, mayRead) || c.run.fleet.OriginWasGone(task))
	})
	if i >= 0 {
		c.errAtEnd = cmp.Or(c.errAtEnd, fmt.Errorf("%s may be out of date: %w", steps[i].Describe(), c.uncompared))
	}
}

// maySend reports whether a step writes a whole file, or its source shows that it may pass one on.
func maySend(s stepid.Step, buildReads bool) bool {
	task, isTask := s.FileUse.Task.(tasks.Task)
	if s.FileUse.InSource == nil || isTask && !localuse.MaySend(task) {
		return false
	}
	return localuse.SendsFile(task) || s.FileUse.InSource(buildReads)
}

// seemsToSend returns a test that is like maySend, but needs some sign of a local file or a listing.
func (b *builder) seemsToSend(buildReads bool) func(stepid.Step) bool {
	mayLoop := program.OutlineOf(b.last.Context()).ListsDirectories()
	return func(s stepid.Step) bool {
		task, _ := s.FileUse.Task.(tasks.Task)
		return localuse.CopiesLocalFiles(task) || mayLoop && localuse.SendsFile(task) || s.FileUse.InSource != nil && s.FileUse.InSource(buildReads)
	}
}

// stepsRun returns the steps of the stage, with each function of After replaced by the work that it has added, if any.
func (c *comparison) stepsRun() (all []stepid.Step) {
	added := addedBy(calledIn(c.last, c.at))
	for _, s := range stepsOf(c.last, c.at) {
		steps := added[site{s.Host, s.Line}]
		if s.Added == nil || len(steps) == 0 {
			steps = []stepid.Step{s}
		}
		all = append(all, steps...)
	}
	return all
}
