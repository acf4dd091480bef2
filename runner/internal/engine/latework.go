package engine

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// A function of After or a deferred task may hold a local file that the build has read, and use it only for
// some results. No comparison shows that before the function has run.
//
// Invariant: after a change of the control node, such a function is from a new build. Otherwise that of a new
// build gets the same result afterwards, and the run fails if it adds other work.

// lateWork is what a run knows of those functions in the running build.
type lateWork struct {
	first   int        // the index of the build's first stage
	spare   *sideBuild // see [builder.needsSpare]
	changed *sideBuild // from after the last change in an earlier stage; may be nil
}

// sideBuild is a play whose functions are only called to compare their work.
type sideBuild struct {
	*recipes.Play
	redo   func() // sets the recipe's fields as that build has; may be nil
	stages int    // whose results it has had
}

func isLate(s stepid.Step) bool { return s.Late }

// canRenewLateWork reports whether later stages have such functions, and can safely come from a new build. That
// would lack what an earlier function has set, and have another time.
func (c *comparison) canRenewLateWork() bool {
	binds := func(s stepid.Step) bool { return s.Late || s.HasTime() }
	return c.run.engine.share == nil && c.spare != nil &&
		slices.ContainsFunc(stagesOf(c.last, c.at+1, len(c.done)).steps(), isLate) &&
		!slices.ContainsFunc(stagesOf(c.last, 0, c.at+1).steps(), binds)
}

// verifyLateWork returns an error if a function of the stage has used an outdated file. The spare build has the old
// files and is treated like the new one, so a difference between the two has no other cause.
func (c *comparison) verifyLateWork(ctx context.Context) error {
	if c.spare == nil || c.renewed == nil && c.late.changed == nil {
		return nil
	}
	c.collected.Collect()
	all, afterChange := c.suspects()
	if len(all) == 0 {
		return nil
	}
	known := stepid.Values{}
	for _, fn := range calledIn(c.last, c.at) {
		known.Add(fn.Added(), c.run.started)
	}
	c.collected.Revert()
	known = known.With(c.repeat(c.late.spare, all))
	own := c.repeat(c.renewed, afterChange)
	own = own.Without(own.FromLinesOf(c.firstChanges()))
	stale := c.repeat(c.late.changed, all).With(own).Without(known)
	if len(stale) == 0 {
		return nil
	}
	for range stepid.Confirmations(ctx) {
		play, err := c.buildToCompare(c.facts)
		if err != nil { // the stage has removed a file
			break
		}
		stale = stale.Within(c.repeat(&sideBuild{Play: play}, all))
		if len(stale) == 0 {
			return nil
		}
	}
	return fmt.Errorf("%s is out of date: the run has changed a local file after the recipe read it; "+
		"read the file inside the function that adds this task; to use the old content, read it outside Build", stale.Step())
}

// sites is a set of hosts and lines.
type sites map[[2]string]bool

// suspects returns the functions of the stage that have run after any change, and after one of its own.
func (c *comparison) suspects() (all, afterChange sites) {
	steps := stepsOf(c.last, c.at)
	afterChange = sites{}
	canAdd, mayOnlyCollect := sites{}, sites{}
	for _, s := range steps {
		canAdd[[2]string{s.Host, s.Line}] = s.Late && s.Made != nil
	}
	for _, fn := range c.repeatable(c.at) {
		canAdd[[2]string{fn.Host, fn.Line}] = fn.Source == nil || !fn.Source.Idle
		mayOnlyCollect[[2]string{fn.Host, fn.Line}] = fn.Source == nil && len(fn.Added()) == 0
	}
	maps.DeleteFunc(canAdd, func(_ [2]string, can bool) bool { return !can })
	if c.renewed != nil {
		for _, s := range c.afterChanges(steps) {
			if site := [2]string{s.Host, s.Line}; canAdd[site] && (!mayOnlyCollect[site] || c.changesForOthers()) {
				afterChange[site] = true
			}
		}
	}
	if c.late.changed != nil {
		return canAdd, afterChange
	}
	return afterChange, afterChange
}

// firstChanges has a value for the line of each host's first change, which none of its others can have outdated.
func (c *comparison) firstChanges() stepid.Values {
	first := map[string]stepid.Step{}
	for _, l := range slices.Backward(c.changes) {
		first[l.Host] = stepid.Step{Host: l.Host, Title: l.Task, Line: l.Line}
	}
	values := stepid.Values{}
	if !c.changesForOthers() {
		values.Add(slices.Collect(maps.Values(first)), c.run.started)
	}
	return values
}

func (c *comparison) changesForOthers() bool {
	return slices.ContainsFunc(c.changes, func(l converge.LocalChange) bool { return l.Auxiliary || l.Delegated })
}

// repeatable returns the functions that a stage has called, except those that would collect a result twice.
func (c *comparison) repeatable(stage int) []*program.AfterFunc {
	return slices.DeleteFunc(calledIn(c.last, stage), func(fn *program.AfterFunc) bool {
		if fn.Source == nil {
			return c.collected.unprotected(fn)
		}
		return fn.Source.AddsUp && (fn.Source.Idle || !c.collected.Collected())
	})
}

// repeat gives the functions of a build the results that it has not had, since one may set a variable for
// another. It returns the work that some of those in the present stage add.
func (c *comparison) repeat(b *sideBuild, of sites) stepid.Values {
	values := stepid.Values{}
	if b == nil || len(of) == 0 {
		return values
	}
	c.collected.Isolate(func() {
		if b.redo != nil {
			b.redo()
		}
		values.Add(c.lateSteps(b.Play, max(c.late.first, b.stages), of), c.run.started)
	})
	b.stages = c.at + 1
	return values
}

func (c *comparison) lateSteps(play *recipes.Play, from int, of sites) []stepid.Step {
	answers := maps.Collect(program.OutlineOf(c.last.Context()).Answers.Range)
	renewed := counterparts(c.collected.called, play)
	var steps []stepid.Step
	for stage := from; stage <= c.at; stage++ {
		for _, fn := range c.repeatable(stage) {
			if renewed[fn] == nil {
				continue
			}
			added, _ := renewed[fn].Repeat(&fn.Calls) // it may read a file that is gone
			if stage == c.at && of[[2]string{fn.Host, fn.Line}] {
				steps = append(steps, added...)
			}
		}
	}
	deferred := slices.DeleteFunc(stagesOf(play, 0, len(play.Stages)).steps(), func(s stepid.Step) bool { return !of[[2]string{s.Host, s.Line}] })
	return append(steps, madeBy(slices.Concat(steps, deferred), answers)...)
}
