package engine

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// Stages that are replaced get the new local files, although a step in Rescue or Rollback may be meant to put
// back the old ones. The run warns if such a step runs.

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
	c.changedRescues = c.changedRescues.With(c.rescuesAmong(old).Without(c.rescuesAmong(now)))
}

// warnOfRescues follows the stages of a build, even if a rollback has stopped them.
func (b *builder) warnOfRescues() {
	if len(b.changedRescues) == 0 {
		return
	}
	for at := b.late.first; at < len(b.done); at++ {
		c := comparison{builder: b, at: at}
		ran := c.rescuesAmong(c.used(listedSteps(b.last, at))).FromLinesOf(b.changedRescues)
		if len(ran) > 0 {
			b.run.events.Warn(warning.LocalFile.Labelf("%s was built after the run had changed local files; if it needs their old content, read them outside Build", ran.Step()))
		}
	}
}
