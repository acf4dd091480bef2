package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// A step with a random value differs in each build, so a comparison of its values cannot show an old file.
//
// Invariant: such a step is out of date if all new builds give it a new word. Otherwise the run fails at its end
// if the step may use a file that is not known to be unchanged, since a salted hash has no sign of its input.

// varyingWork is some work whose values have differed in a new build, but not in the same way in all of them.
type varyingWork struct {
	values stepid.Values
	ran    []stepid.Step
	spare  []stepid.Step // from another build with the old files; may be nil

	// rebuild makes a new build, and returns a function that gets the work from it.
	rebuild func() func() []stepid.Step
}

// outdatedAmong returns the values of the lines that are out of date.
func (c *comparison) outdatedAmong(ctx context.Context, v varyingWork) stepid.Values {
	ran := v.values.OnLines(v.ran)
	if len(ran) == 0 {
		return nil
	}
	clock := c.recentClock()
	wordsOf := func(steps []stepid.Step) stepid.Words { return stepid.WordsOf(v.values.OnLines(steps), clock) }
	first := v.rebuild()
	now := first()
	words := wordsOf(now)
	words.DropOld(wordsOf(ran))
	words.DropOld(wordsOf(v.spare))
	words.DropCounted(wordsOf(ran), c.late.counted)
	before, after := bySite(ran), bySite(now)
	varying := slices.DeleteFunc(words.Lines(v.values).OnLines(ran), func(s stepid.Step) bool {
		at := site{s.Host, s.Line}
		return stepid.OnlyReordered(before[at], after[at])
	})
	words.Confirm(ctx, func() stepid.Words { return wordsOf(v.rebuild()()) })
	if len(words) > 0 {
		words.KeepEqual(wordsOf(first())) // a word may follow the age of its build
	}
	c.refuseUntestable(varying)
	outdated := stepid.Values{}
	outdated.Add(words.Lines(v.values).OnLines(ran), c.run.started) // only the secrets of those steps are sure to be masked
	return outdated
}

// refuseUntestable takes steps with a random value. The hosts finish first, since the files may well be current.
func (c *comparison) refuseUntestable(steps []stepid.Step) {
	if len(steps) == 0 || len(c.rewritten) > 0 {
		return
	}
	unchanged := c.late.files.Unchanged()
	written := c.late.written || len(c.inputWrites()) > 0
	for _, s := range steps {
		if s.FileUse.InSourceWithout == nil {
			continue
		}
		uses := s.FileUse.InSourceWithout(unchanged)
		if uses.ShowsRead() || written && uses.MayHideRead() && c.probeForReads() {
			c.errAtEnd = cmp.Or(c.errAtEnd, fmt.Errorf("%s may be out of date: it differs in each Build, so hrun cannot test whether it has a local file from before a change; "+
				"pass the random value as a parameter, or use Play.Password", s.Describe()))
			return
		}
	}
}

// mayUseFiles reports whether the latest build has read data, or the recipe seems to read or list files.
func (c *comparison) mayUseFiles() bool {
	return c.readingBuilds > 0 || c.access.unseen != fileaccess.None || program.OutlineOf(c.last.Context()).ListsFiles()
}

// outdatedListed is like outdatedAmong, for the steps that the stage lists.
func (c *comparison) outdatedListed(ctx context.Context, varying stepid.Values) stepid.Values {
	if len(varying) == 0 || !c.mayUseFiles() {
		return nil
	}
	rebuild := func() func() []stepid.Step {
		steps := c.rebuildStage()
		return func() []stepid.Step { return steps }
	}
	ran := c.used(c.after(c.changes, listedSteps(c.last, c.at)))
	return c.outdatedAmong(ctx, varyingWork{values: varying, ran: ran, rebuild: rebuild})
}

// rebuildStage returns the steps that follow the stage's changes in a new build, or nil if that fails.
func (c *comparison) rebuildStage() (steps []stepid.Step) {
	b, err := c.sideBuild()
	if err != nil {
		return nil
	}
	name := c.done[c.at].Name
	left := c.stagesRun()[name] // several stages may have one name
	for i, s := range b.Stages {
		if s.Name == name && left > 0 {
			steps = listedSteps(b.Play, i)
			left--
		}
	}
	return c.used(c.after(c.changes, steps))
}

// outdatedBranches is like outdatedAmong, for the functions that have made a change themselves.
func (c *comparison) outdatedBranches(ctx context.Context, varying stepid.Values) stepid.Values {
	v := varyingWork{values: varying, rebuild: func() func() []stepid.Step { return c.stepsOfBranches }}
	for _, branch := range c.branches {
		v.ran = slices.Concat(v.ran, branch.Ran)
	}
	return c.outdatedAmong(ctx, v)
}

// outdatedLate is like outdatedAmong, for the suspects of a [lateCheck].
func (l *lateCheck) outdatedLate(ctx context.Context, varying stepid.Values) stepid.Values {
	if len(varying) == 0 || !l.mayUseFiles() {
		return nil
	}
	rebuild := func() func() []stepid.Step {
		b, _ := l.sideBuild() // a failed build has no work, and so confirms nothing
		return func() []stepid.Step { return l.flatten(l.workOf(b, l.suspect, sameResults)) }
	}
	return l.outdatedAmong(ctx, varyingWork{varying, l.flatten(l.ran), l.flatten(l.old), rebuild})
}
