package engine

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// A recipe may remove a file that it has uploaded. Its play then cannot be built again, or compared.
//
// Invariant: if a step may send a local file after a change that was not compared, the run fails. The
// hosts finish first, since the file may well be current.

// uncompared is what a run knows of such changes. The zero value is for none.
type uncompared struct {
	cause error // of the failed build
	err   error // that the run ends with, unless a later build has the same steps
}

// unbuildable decides about an error of the new build.
func (c *comparison) unbuildable(err error) error {
	removed := errors.Is(err, fs.ErrNotExist)
	work, inWork := errors.AsType[*program.HostWorkError](err)
	needed := inWork && !slices.ContainsFunc(c.done[:c.at+1], func(s *recipes.Stage) bool { return s.Name == work.Stage })
	more := c.at+1 < len(c.done)
	if more && (needed || !removed) {
		return err
	}
	cause := fmt.Errorf("after stage %s, hrun cannot read the recipe's local files again: %w", c.done[c.at].Name, cmp.Or(errors.Unwrap(err), err))
	writes := slices.DeleteFunc(slices.Clone(c.changes), func(l converge.LocalChange) bool { return !l.MayWrite() })
	exposed := c.after(writes, c.stepsRun())
	if more || !removed || len(writes) > 0 && slices.ContainsFunc(exposed, maySend) {
		c.run.events.Warn(warning.LocalFile.Labelf("%v", cause))
	}
	if len(writes) > 0 && (removed || c.readsFiles()) {
		c.uncompared.cause = cause
		c.noteUncompared(exposed)
	}
	return nil
}

// noteUncompared takes steps that have run after such a change.
func (c *comparison) noteUncompared(steps []stepid.Step) {
	i := slices.IndexFunc(steps, c.sender())
	if i < 0 || c.uncompared.err != nil {
		return
	}
	c.uncompared.err = fmt.Errorf("%s has run, but may be out of date: %w; clean up in a separate last stage, or read the file outside Build", steps[i].Describe(), c.uncompared.cause)
}

// sender returns a test for the steps that may send a local file to a managed host of the stage.
func (c *comparison) sender() func(stepid.Step) bool {
	managed := map[string]bool{}
	for _, h := range c.done[c.at].Hosts {
		managed[h.Name] = !program.IsAuxiliary(h.Host) && c.run.fleet.Selected(h.Name)
	}
	return func(s stepid.Step) bool { return managed[s.Host] && maySend(s) }
}

func maySend(s stepid.Step) bool { return s.MaySend != nil && s.MaySend() }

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
