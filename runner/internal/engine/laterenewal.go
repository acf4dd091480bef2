package engine

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// A function of After or a deferred task may use a file only for its real result, so a new build looks the same.
// The later stages come from a new build anyway if the source shows that they ask for the new file, and nothing
// ties them to the running build. Otherwise [lateCheck] tests them once they have run.

// renewsLateWork reports whether to replace the later stages, although no step of theirs is known to differ.
func (c *comparison) renewsLateWork() bool {
	keepsValues := c.standing.chose || c.renewed.chose || len(c.rewritten) > 0 || c.late.counted != nil
	if keepsValues || len(c.inputWrites()) == 0 || !program.OutlineOf(c.last.Context()).Hides() {
		return false
	}
	return c.repeatsStagesRun() && c.lateWorkAsksForNewFiles()
}

// repeatsStagesRun reports whether every new build is likely to have the same values for those.
func (c *comparison) repeatsStagesRun() bool {
	if len(c.renewed.Stages) != len(c.last.Stages) {
		return false
	}
	mayVary := func(s stepid.Step) bool { return s.Late || s.HasTime() }
	for at := range c.at + 1 {
		ran, now := stepsOf(c.last, at), stepsOf(c.renewed.Play, at)
		sameName := c.last.Stages[at].Name == c.renewed.Stages[at].Name && !stepid.Of(c.last.Stages[at].Name).HasTime()
		if !sameName || len(ran) != len(now) || len(stepid.Except(ran, now)) > 0 || slices.ContainsFunc(ran, mayVary) {
			return false
		}
	}
	return true
}

// lateWorkAsksForNewFiles reports whether some function has a file that is read after the stage, and none
// may need the old one. A cleanup may, and so may work on the control node.
func (c *comparison) lateWorkAsksForNewFiles() (asks bool) {
	stages := c.at + 1
	for _, s := range stepsOf(c.last, c.at) { // a filter may have left some out
		stages = max(stages, s.StageNumber)
	}
	for at := c.at + 1; at < len(c.done); at++ {
		for _, s := range stepsOf(c.last, at) {
			if !s.Late {
				continue
			}
			after, hasFile := s.FileUse.ReadAfter(stages)
			if hasFile && (!after || c.mayRestore(s, at)) {
				return false
			}
			asks = asks || hasFile
		}
	}
	return asks
}

func (c *comparison) mayRestore(s stepid.Step, stage int) bool {
	madeChange := slices.ContainsFunc(c.changes, func(l converge.LocalChange) bool { return l.Host == s.Host && !l.Delegated })
	return s.CleansUp || madeChange || worksForOthers(c.last, stage)
}
