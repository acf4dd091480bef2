package engine

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// A function of After or a deferred task may use a file only for its real result, so a new build looks the same.
// The later stages come from a new build anyway if the source or an observation shows that they ask for the new file, and nothing
// ties them to the running build. Otherwise [lateCheck] tests them once they have run.

// renewsLateWork reports whether to replace the later stages, although no step of theirs is known to differ.
func (c *comparison) renewsLateWork() bool {
	keepsValues := c.standing.chose || c.renewed.chose || len(c.rewritten) > 0 || c.late.counted != nil
	if keepsValues || len(c.inputWrites()) == 0 || !program.OutlineOf(c.last.Context()).Hides() {
		return false
	}
	switch {
	case !c.repeatsStagesRun():
		return false
	case c.hasOnlyPlainLateWork() && c.inputs.wantNew(c.at):
		return true
	case !program.OutlineOf(c.last.Context()).HasSource():
		return c.hasOnlyPlainLateWork() && !c.usesFilesBefore(c.last, c.at)
	}
	return c.wantedVersion() == stepid.NewVersion
}

// hasOnlyPlainLateWork reports whether late work follows, and none of it may be meant to have an old file.
func (c *comparison) hasOnlyPlainLateWork() bool {
	cleansUp := func(fn *program.AfterFunc) bool { return fn.CleansUp }
	hasLateWork := false
	for at := c.at + 1; at < len(c.done); at++ {
		late := slices.DeleteFunc(stepsOf(c.last, at), func(s stepid.Step) bool { return !s.Late })
		mayNeedOld := func(s stepid.Step) bool { return s.Rescues || c.mayKeepOldFile(s, at) }
		if slices.ContainsFunc(late, mayNeedOld) || slices.ContainsFunc(program.OutlineOf(c.last.Context()).AfterFuncs(at), cleansUp) {
			return false
		}
		hasLateWork = hasLateWork || len(late) > 0
	}
	return hasLateWork
}

// gainsLateStage reports whether the new files add a stage that has only late work, and so no step to compare.
// Without a paused build, the recipe may have asked for the old files, so the run fails.
func (c *comparison) gainsLateStage(paused *sideBuild) bool {
	if c.renewed == nil || c.renewed.chose || len(c.last.Needs())+len(c.rewritten) > 0 {
		return false
	}
	if len(c.renewed.Stages) <= len(c.last.Stages) || paused != nil && len(paused.Stages) <= len(c.last.Stages) {
		return false
	}
	later := program.OutlineOf(c.renewed.Context()).Between(c.at+1, len(c.renewed.Stages))
	i := slices.IndexFunc(later, isLate)
	if i >= 0 && paused == nil {
		c.errAtEnd = cmp.Or(c.errAtEnd, fmt.Errorf("%s may be missing from the run: the local files of stage %s add a stage, and hrun cannot tell "+
			"whether the recipe needs the old ones, since %s; %s", later[i].Describe(), c.done[c.at].Name, c.whyUnknown(), unknownHint))
	}
	return i >= 0 && paused != nil
}

// repeatsStagesRun reports whether every new build is likely to have the same values in the stages that have run.
func (c *comparison) repeatsStagesRun() bool {
	if len(c.renewed.Stages) != len(c.last.Stages) {
		return false
	}
	mayVary := func(s stepid.Step) bool { return s.Late && s.Made == nil || s.HasTime() }
	for at := range c.at + 1 {
		ran, now := c.stepsAndMade(c.last, at), c.stepsAndMade(c.renewed.Play, at)
		sameName := c.last.Stages[at].Name == c.renewed.Stages[at].Name && !stepid.Of(c.last.Stages[at].Name).HasTime()
		if !sameName || len(ran) != len(now) || len(stepid.Except(ran, now)) > 0 || slices.ContainsFunc(ran, mayVary) {
			return false
		}
	}
	return true
}

// stepsAndMade returns the steps of a stage that has run, and what the late ones make of the run's answers.
func (c *comparison) stepsAndMade(play *recipes.Play, stage int) []stepid.Step {
	answers := maps.Clone(c.answers)
	maps.Insert(answers, program.OutlineOf(c.last.Context()).Answers.Range)
	steps := stepsOf(play, stage)
	late := slices.DeleteFunc(slices.Clone(steps), func(s stepid.Step) bool { return !s.Late })
	c.collected.Isolate(func() { steps = append(steps, madeBy(late, answers)...) })
	return steps
}

// wantedVersion asks the steps that have run, and the late ones that follow.
func (c *comparison) wantedVersion() (wanted stepid.Version) {
	stages := c.at + 1
	for _, s := range stepsOf(c.last, c.at) { // a filter may have left some out
		stages = max(stages, s.StageNumber)
	}
	for at := range c.done {
		for _, s := range stepsOf(c.last, at) {
			if s.FileUse.Wants == nil || at > c.at && !s.Late {
				continue
			}
			own := s.FileUse.Wants(stages)
			if own == stepid.NewVersion && c.mayKeepOldFile(s, at) {
				return stepid.MaybeOld
			}
			wanted = max(wanted, own)
		}
	}
	return wanted
}

// mayKeepOldFile reports whether a step has a cached file, or may restore one on this machine.
func (c *comparison) mayKeepOldFile(s stepid.Step, stage int) bool {
	cached := slices.ContainsFunc(program.OutlineOf(c.last.Context()).Caches(), func(cache cachedfile.Cache) bool { return cache.Reaches(s.Line) })
	madeChange := slices.ContainsFunc(c.changes, func(l converge.LocalChange) bool { return l.Host == s.Host && !l.Delegated })
	return cached || madeChange || worksForOthers(c.last, stage)
}
