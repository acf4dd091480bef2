package engine

import (
	"context"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
)

// A saved plan ends at the first result that its check cannot get. In a loop over a map, it thus shows only some
// turns, and the run has to begin with those.

// asPlanned repeats a build until it waits for the same result as the plan's did after the same stages. It returns
// the last one if none does, since the comparison with the plan reports that.
func (b *builder) asPlanned(ctx context.Context, build func() (*recipes.Play, error)) (*recipes.Play, error) {
	var loop stepid.Loop
	end := time.Now().Add(b.rebuildTime())
	for {
		play, err := build()
		if err != nil {
			return play, err
		}
		order := program.BuildOf(play.Context()).Order
		if order == nil || !b.past.startsExactly(play) { // further builds may find the right order
			return play, nil
		}
		scope := stepid.SumOfSet(b.past.sums())
		awaited, found := awaitedStep(play)
		if !found || b.isPostponed(play.Needs()[0]) || b.unplanned[scope] || order.IsFirstChoice(scope, awaited) {
			return play, nil
		}
		loop.Add([]stepid.Step{awaited})
		mayStillMatch := program.OutlineOf(play.Context()).MayWaitInLoop() && !loop.WouldHaveRepeated()
		hasTime := time.Now().Before(end) && ctx.Err() == nil
		if !mayStillMatch || !hasTime {
			b.unplanned[scope] = true
			return play, nil
		}
	}
}

func (p past) startsExactly(play *recipes.Play) bool {
	return len(play.Stages) >= len(p) && p.checkExact(stagesOf(play, 0, len(p))) == nil
}

// awaitedStep returns the step whose result a play needs first, unless the play also needs a fact.
func awaitedStep(play *recipes.Play) (step stepid.Step, found bool) {
	needs := play.Needs()
	if len(needs) == 0 || slices.ContainsFunc(needs, func(n recipes.Need) bool { return !program.IsResult(n.Name) }) {
		return step, false
	}
	for _, s := range program.OutlineOf(play.Context()).Between(0, len(play.Stages)) {
		if s.Host == needs[0].Host.Name && s.Name == needs[0].Name {
			return s, true
		}
	}
	return step, false
}
