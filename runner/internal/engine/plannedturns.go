package engine

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
)

// A saved plan ends at the first result that its check cannot get. In a loop over a map, it thus shows only some
// turns, and the run has to begin with those. The same goes for a loop that ends at the first missing file.

// asPlanned repeats a build until it ends like the plan's did after the same stages. It returns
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
		scope, choice, found := b.choiceOf(play)
		if !found || b.unplanned[scope] || order.IsFirstChoice(scope, choice) {
			return play, nil
		}
		loop.Add([]stepid.Step{choice})
		mayBeLoop := awaitsFile(play) || program.OutlineOf(play.Context()).MayWaitInLoop()
		mayStillMatch := mayBeLoop && !loop.WouldHaveRepeated()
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

// choiceOf describes where a play ends, unless it also needs a fact. That is the step whose result it needs first. For
// a missing file, it is a step with the names of the stages after the one that may make it.
func (b *builder) choiceOf(play *recipes.Play) (scope string, choice stepid.Step, found bool) {
	needs := play.Needs()
	if len(needs) == 0 || slices.ContainsFunc(needs, func(n recipes.Need) bool { return !program.IsResult(n.Name) }) {
		return "", choice, false
	}
	scope, first := stepid.SumOfSet(b.past.sums()), needs[0]
	if program.AwaitedFile(first.Name) != "" {
		for _, s := range play.Stages[min(first.Before, len(play.Stages)):] {
			choice.Texts = append(choice.Texts, s.Name)
		}
		return stepid.Sum(scope, "file", strconv.Itoa(first.Before)), choice, true
	}
	if b.isPostponed(first) {
		return "", choice, false
	}
	for _, s := range program.OutlineOf(play.Context()).Between(0, len(play.Stages)) {
		if s.Host == first.Host.Name && s.Name == first.Name {
			return scope, s, true
		}
	}
	return "", choice, false
}
