package engine

import (
	"context"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
)

// stepList has the steps of a build, each with the name of its stage.
type stepList struct {
	all   []stepid.Step
	later []stepid.Step // of the stages that have not run

	stages int
	waits  bool // more stages may follow a result
}

// listOf takes the likely steps from the build itself, which must not be the running one.
func (c *comparison) listOf(b *sideBuild) (l stepList) {
	c.addSteps(&l, b.Play, func(stage int, later bool) []stepid.Step {
		steps := listedSteps(b.Play, stage)
		if later {
			steps = append(steps, c.likelyStepsOf(b, stage)...)
		}
		return steps
	})
	return l
}

// runningList takes the likely steps from the spare build, which needs the fields of the running one.
func (c *comparison) runningList() (l stepList) {
	c.collected.Revert()
	c.addSteps(&l, c.last, func(stage int, _ bool) []stepid.Step { return listedSteps(c.last, stage) })
	if c.spare == nil {
		return l
	}
	c.addSteps(&l, c.spare, func(stage int, later bool) []stepid.Step {
		if !later {
			return nil
		}
		return c.likelySteps(c.spare, stage)
	})
	return l
}

// addSteps leaves out the stages that wait for a result, since those always come from a new build.
func (c *comparison) addSteps(to *stepList, play *recipes.Play, steps func(stage int, later bool) []stepid.Step) {
	end := len(play.Stages)
	for _, n := range play.Needs() {
		if _, awaited := c.awaited[n.Host.Name]; awaited || program.IsResult(n.Name) && program.AwaitedFile(n.Name) == "" {
			end = min(end, n.Before)
			to.waits = true
		}
	}
	to.stages = max(to.stages, end)
	unseen := c.stagesRun()
	for i, stage := range play.Stages[:end] {
		later := unseen[stage.Name] <= 0
		unseen[stage.Name]--
		for _, s := range steps(i, later) {
			s.Stage = stage.Name
			to.all = append(to.all, s)
			if later && c.run.fleet.Selected(s.Host) {
				to.later = append(to.later, s)
			}
		}
	}
}

// changedValues returns the values that are new in the later steps, and those of the steps that a loop has lost.
// It leaves out the known ones.
func (c *comparison) changedValues(ctx context.Context, old, now stepList, known stepid.Values) stepid.Values {
	return c.changedIn(ctx, old, now, known, c.listOf)
}

// changedIn is like changedValues, and takes the steps of each new build from a function.
func (c *comparison) changedIn(ctx context.Context, old, now stepList, known stepid.Values, listOf func(*sideBuild) stepList) stepid.Values {
	added := c.addedValues(ctx, old, now, known, listOf)
	lost := c.lostValues(ctx, old, now, known, listOf)
	return added.With(lost)
}

// lostValues returns those of the steps that every new build lacks.
func (c *comparison) lostValues(ctx context.Context, old, now stepList, known stepid.Values, listOf func(*sideBuild) stepList) stepid.Values {
	lostIn := func(l stepList) stepid.Values {
		values := stepid.Values{}
		values.Add(old.surplus(l), c.run.started)
		return values
	}
	lost := lostIn(now).Without(known)
	if len(lost) == 0 {
		return nil
	}
	for range stepid.Confirmations(ctx) {
		again, err := c.sideBuild()
		if err != nil || len(lost) == 0 {
			break
		}
		lost = lost.Within(lostIn(listOf(again)))
	}
	return lost
}

// enoughForAnOrder is how many builds must agree before a reordered text counts as changed. A loop over a
// small map repeats its usual order in up to 7 of 8 builds.
const enoughForAnOrder = 100

// addedValues returns the new values that the steps of every new build have, unlike a time or a random value.
func (c *comparison) addedValues(ctx context.Context, old, now stepList, known stepid.Values, listOf func(*sideBuild) stepList) stepid.Values {
	clock := c.recentClock()
	valuesOf := func(steps, others []stepid.Step) stepid.Values {
		return stepid.Detailed(stepid.Except(steps, others), others, clock)
	}
	values := valuesOf(now.later, old.all).Without(valuesOf(old.all, now.all)).Without(known)
	for builds := 0; len(values) > 0 && builds < enoughForAnOrder && ctx.Err() == nil; {
		for range stepid.Confirmations(ctx) {
			builds++
			again, err := c.sideBuild()
			if err != nil {
				return values
			}
			values = values.Within(valuesOf(listOf(again).all, old.all))
			if len(values) == 0 {
				return nil
			}
		}
		if values.HasDetails() {
			break
		}
	}
	return values
}

// surplus returns the later steps that another build lacks, on the lines where it has fewer.
func (l stepList) surplus(other stepList) []stepid.Step {
	if other.waits && other.stages < l.stages { // a loop over a map has asked for a result sooner
		return nil
	}
	inAll, inLater := excess(l.all, other.all), excess(l.later, other.later)
	return slices.DeleteFunc(stepid.Except(l.later, other.all), func(s stepid.Step) bool {
		at := site{s.Host, s.Line}
		return inAll[at] <= 0 || inLater[at] <= 0
	})
}

// excess returns how many more steps each site has in steps than in others.
func excess(steps, others []stepid.Step) map[site]int {
	count := map[site]int{}
	for _, s := range steps {
		count[site{s.Host, s.Line}]++
	}
	for _, s := range others {
		count[site{s.Host, s.Line}]--
	}
	return count
}
