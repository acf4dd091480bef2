package engine

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/program/writeback"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
)

// Stages that are replaced get the new local files, although some steps may be meant to put back the old ones.
//
// Invariant: the run fails at its end if such a step writes a local file back; see package writeback. It warns
// if one in Rescue or Rollback runs.

// oldContent is what a run knows of those steps.
type oldContent struct {
	inSync     map[writeback.Write]bool // the local writes of the running build that would have changed nothing at its start
	rescues    stepid.Values            // that a replacement has changed
	writeBacks []writeBack
}

// writeBack is such a step as it was before its replacement.
type writeBack struct {
	stepid.Step
	original         writeback.Write
	stage, changedBy string
}

// localWrites returns those of the stages from one index up to another, each with its line.
func localWrites(play *recipes.Play, from, to int) map[writeback.Write]program.Caller {
	all := map[writeback.Write]program.Caller{}
	for stage := from; stage < to; stage++ {
		for _, t := range program.OutlineOf(play.Context()).LocalTasks(stage) {
			if w := writeback.Of(t.Task); w.Path != "" {
				all[w] = t.Caller
			}
		}
	}
	return all
}

// watch precedes the stages from one index up to another. The first of them cannot be replaced.
func (o *oldContent) watch(play *recipes.Play, from, to int) {
	o.inSync = map[writeback.Write]bool{}
	for w := range localWrites(play, from+1, to) {
		o.inSync[w] = !w.IsEmpty() && w.IsCurrent()
	}
}

// noteWriteBacks precedes a replacement.
func (c *comparison) noteWriteBacks() {
	now := localWrites(c.renewed.Play, 0, len(c.renewed.Stages))
	for old, line := range localWrites(c.last, c.at+1, len(c.done)) {
		if _, remains := now[old]; remains || !c.oldContent.inSync[old] {
			continue
		}
		for w, at := range now {
			if at == line && w.Path == old.Path && w.IsCurrent() {
				c.noteStepsWith(old)
			}
		}
	}
}

func (c *comparison) noteStepsWith(original writeback.Write) {
	for stage := c.at + 1; stage < len(c.done); stage++ {
		for _, s := range listedSteps(c.last, stage) {
			task, _ := s.FileUse.Task.(tasks.Task)
			if writeback.Of(task) == original && c.run.fleet.Selected(s.Host) {
				c.oldContent.writeBacks = append(c.oldContent.writeBacks, writeBack{s, original, c.done[stage].Name, c.done[c.at].Name})
			}
		}
	}
}

// refuseWriteBacks saves the originals of those that the run has needed, and adds their names to its error, which may be nil.
func (b *builder) refuseWriteBacks(err error) error {
	seen := map[string]bool{}
	for _, w := range b.oldContent.writeBacks {
		h := b.run.fleet.Lookup(w.Host)
		if seen[w.original.Path] || h != nil && h.StepUse(w.stage).Unused(w.Step) {
			continue
		}
		seen[w.original.Path] = true
		saved := w.original.Save()
		err = errors.Join(err, fmt.Errorf("%s writes back a local file that stage %s has changed; %s; "+
			"to restore the file, read it outside Build; to edit the new one, read it in Host.After", w.Describe(), w.changedBy, saved))
	}
	return err
}

func (c *comparison) rescuesAmong(steps []stepid.Step) stepid.Values {
	values := stepid.Values{}
	values.Add(slices.DeleteFunc(steps, func(s stepid.Step) bool { return !s.Rescues }), c.run.started)
	return values
}

// noteRescues precedes a replacement.
func (c *comparison) noteRescues() {
	var old, now []stepid.Step
	for stage := c.at + 1; stage < len(c.done); stage++ {
		old = append(old, listedSteps(c.last, stage)...)
	}
	for stage := range c.renewed.Stages {
		now = append(now, listedSteps(c.renewed.Play, stage)...)
	}
	c.oldContent.rescues = c.oldContent.rescues.With(c.rescuesAmong(old).Without(c.rescuesAmong(now)))
}

// warnOfRescues follows the stages of a build, even if a rollback has stopped them.
func (b *builder) warnOfRescues() {
	if len(b.oldContent.rescues) == 0 {
		return
	}
	for at := b.late.first; at < len(b.done); at++ {
		c := comparison{builder: b, at: at}
		ran := c.rescuesAmong(c.used(listedSteps(b.last, at))).FromLinesOf(b.oldContent.rescues)
		if len(ran) > 0 {
			b.run.events.Warn(warning.LocalFile.Labelf("%s was built after the run had changed local files; if it needs their old content, read them outside Build", ran.Step()))
		}
	}
}
