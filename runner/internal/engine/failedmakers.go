package engine

import (
	"context"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/localos/filestamp"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/tasks"
)

// A build that fails may leave its files incomplete or untested, and other hosts normally go on after a failure.
//
// Invariant: the run stops once the makers of local files have failed, if a later step is known to have one of those
// files. The stages after a result that the recipe asks for are its own decision.

// madeFiles is what the run has done to this machine since the recipe last asked for a build.
type madeFiles struct {
	since  time.Time
	makers map[string]bool // the hosts with a local change; true if one only works for others
	values stepid.Values   // of later steps, which a new build has changed
	late   bool            // the late work has come from a new build, although no step was known to differ
	lacked bool            // the recipe has waited for a missing file, so there are no old values
}

func newMadeFiles() madeFiles { return madeFiles{since: filestamp.Now(), makers: map[string]bool{}} }

// stopAfterFailedMakers follows the comparison of a stage. One worker cannot stop a distributed run.
func (c *comparison) stopAfterFailedMakers(ctx context.Context) {
	for _, l := range c.changes {
		if !isLookup(l) {
			c.made.makers[l.Host] = c.made.makers[l.Host] || l.Auxiliary
		}
	}
	c.made.lacked = c.made.lacked || awaitsFile(c.last)
	if c.outdated {
		c.made.values = c.made.values.With(c.later)
		c.made.late = c.made.late || len(c.later) == 0
	}
	if c.run.fleet.Check() || c.run.engine.share != nil || !c.makersFailed() || !c.usesMadeFiles(ctx) {
		return
	}
	c.run.scheduler.Stop()
	c.run.events.Warn(warning.StageFailed.Labelf("the run stops after stage %s, since later stages would send local files that may be incomplete; "+
		"another run may send them unless you set the stage's MaxFail to recipes.Hosts(0)", c.done[c.at].Name))
}

// makersFailed reports whether the control node has failed, or else all hosts that have changed it.
func (c *comparison) makersFailed() bool {
	failed := 0
	for name, forOthers := range c.made.makers {
		if c.goesOn(name) {
			continue
		}
		if forOthers {
			return true
		}
		failed++
	}
	return failed > 0 && failed == len(c.made.makers)
}

func (c *comparison) goesOn(host string) bool {
	h := c.run.fleet.Lookup(host)
	return c.run.fleet.Selected(host) && (h == nil || !h.Failed())
}

// usesMadeFiles reports whether a host that goes on has a later step with one of those files.
func (c *comparison) usesMadeFiles(ctx context.Context) bool {
	if awaitsFile(c.last) {
		return true
	}
	lateWorkHasFile := c.made.late && c.mayReadFiles()
	hasFile := func(s stepid.Step) bool {
		task, _ := s.FileUse.Task.(tasks.Task)
		return localuse.WrittenSince(task, c.made.since) || c.made.lacked && maySend(s, true) || lateWorkHasFile && s.Late
	}
	for at := c.at + 1; at < len(c.done); at++ {
		if slices.ContainsFunc(c.ofWorkingHosts(stepsOf(c.last, at)), hasFile) {
			return true
		}
	}
	return c.hasMadeValues(ctx)
}

// mayReadFiles reports false only for a recipe without source, whose late work is renewed even if it reads nothing.
func (c *comparison) mayReadFiles() bool {
	if program.OutlineOf(c.last.Context()).HasSource() || c.access.unseen != fileaccess.None {
		return true
	}
	defer c.collected.Revert()
	return c.probeForReads()
}

// hasMadeValues reports whether every new build has one of the changed values, unlike a time or a random value.
func (c *comparison) hasMadeValues(ctx context.Context) bool {
	lasting := c.made.values
	if len(lasting) == 0 {
		return false
	}
	defer c.collected.Revert()
	for range stepid.Confirmations(ctx) {
		again, err := c.sideBuild()
		if err != nil {
			break
		}
		values := stepid.Values{}
		values.Add(c.ofWorkingHosts(c.listOf(again).later), c.run.started)
		lasting = lasting.Within(values)
		if len(lasting) == 0 {
			return false
		}
	}
	return true
}

func (c *comparison) ofWorkingHosts(steps []stepid.Step) []stepid.Step {
	return slices.DeleteFunc(slices.Clone(steps), func(s stepid.Step) bool { return !c.goesOn(s.Host) })
}
