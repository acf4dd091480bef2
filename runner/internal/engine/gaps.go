package engine

import (
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
)

// A recipe that asks for a result in each turn of a loop over a map ends its build at the first item that has not
// run. With many keys, hardly any build visits all the others first. So a build that only ends the latest turn can
// continue the run too. It has a [program.Gap] for the turns that it has not reached, which gets their old stages.
//
// That is only right if the turns are independent. The source has to show it, but that search goes by names. So the new
// stages must also be the same for gaps of two sizes.
//
// Invariant: a run with a gap only succeeds through a later build without one that has exactly the stages that have
// run, and only if complete builds in other orders agree with that.

// gapsAfter is how many builds a run tries before it allows its first gap. That is enough for a map of eight keys.
const gapsAfter = 50

// noteLastResult follows [builder.learnResults].
func (b *builder) noteLastResult() {
	for _, n := range b.results {
		_, known := b.facts.Fact(n.Host.Name, n.Name)
		if known && n.Before > b.lastResult.Before {
			b.lastResult = program.AskedResult{Host: n.Host.Name, Name: n.Name, Before: n.Before}
		}
	}
}

// fillGap puts the stages that a play lacks into its gap. It does nothing, and reports false, unless the others up to
// the number that have run are exactly as they ran.
func (b *builder) fillGap(play *recipes.Play) bool {
	outline := program.OutlineOf(play.Context())
	gap := outline.Gap
	if gap.Len() == 0 || len(play.Stages) < len(b.past) {
		return false
	}
	lacking, ok := b.past.without(slices.Concat(stagesOf(play, 0, gap.From), stagesOf(play, gap.To, len(b.past))))
	if !ok {
		return false
	}
	for i, s := range lacking {
		play.Stages[gap.From+i] = s.stage
		outline.Timeline.AddEarlier(s.name)
	}
	return true
}

// without returns the stages that some others lack, or false if one of those is not among them.
func (p past) without(others past) (lacking past, ok bool) {
	count := map[string]int{}
	for _, s := range others {
		count[s.sum()]++
	}
	for _, s := range p {
		if count[s.sum()] == 0 {
			lacking = append(lacking, s)
			continue
		}
		count[s.sum()]--
	}
	return lacking, len(lacking) == len(p)-len(others)
}

// checkExact returns an error unless a build starts with exactly these stages, in any order.
func (p past) checkExact(start past) error {
	lacking, _ := p.without(start)
	if len(lacking) > 0 {
		return lacking[0].missing()
	}
	return nil
}

// gapEvidence is what the builds of one search have shown. The zero value has seen none.
type gapEvidence struct {
	stages map[string]int // how often one of them has added a stage at most, by its sum
	sizes  map[string]int // of the first gap that some new stages have followed, by the sum of those
}

// note takes the stages that a build has added itself.
func (e *gapEvidence) note(stages past) {
	if e.stages == nil {
		e.stages, e.sizes = map[string]int{}, map[string]int{}
	}
	count := map[string]int{}
	for _, sum := range stages.sums() {
		count[sum]++
		e.stages[sum] = max(e.stages[sum], count[sum])
	}
}

// confirm takes a build whose gap is filled, after note, and reports whether it can continue the run. Each stage that
// has run must have been built again, since a turn that has other content by now would pass for a new one.
func (e *gapEvidence) confirm(r rebuilt) bool {
	asksAgain := slices.ContainsFunc(r.play.Needs(), func(n recipes.Need) bool { return program.IsResult(n.Name) })
	hidesWork := slices.ContainsFunc(r.rest.steps(), isLate)
	if !asksAgain || hidesWork || usesTwin(slices.Concat(r.start, r.rest).steps()) {
		return false
	}
	ran := r.start.sums()
	runsAgain := func(sum string) bool { return slices.Contains(ran, sum) && e.stages[sum] < 2 }
	if slices.ContainsFunc(r.rest.sums(), runsAgain) { // a turn that asks for no result may follow the gap
		return false
	}
	sum := stepid.Sum(r.rest.sums()...)
	size := program.OutlineOf(r.play.Context()).Gap.Len()
	if e.sizes[sum] == 0 {
		e.sizes[sum] = size
	}
	lacksStage := slices.ContainsFunc(ran, func(sum string) bool { return e.stages[sum] == 0 })
	return e.sizes[sum] != size && !lacksStage
}

// checkOtherOrders takes a build that has all results. It returns an error if another has more or fewer stages, or
// lacks one that has followed a gap.
func (s *search) checkOtherOrders(whole rebuilt) error {
	const builds = 40
	s.collected.Keep()
	defer s.collected.Revert()
	s.told.ByPosition = false
	s.forbidGap()
	for range builds {
		play, err := s.build(s.facts)
		if err != nil {
			return err
		}
		stages := stagesOf(play, 0, len(play.Stages))
		lacking, _ := s.afterGaps.without(stages)
		if len(lacking) > 0 || len(stages) != len(whole.play.Stages) {
			first := append(lacking, s.afterGaps...)[0]
			return first.atLine(fmt.Errorf("stage %s is in a loop whose turns depend on their order, so some may have run with wrong values; sort the keys of the map", first.name))
		}
	}
	return nil
}

// usesTwin reports whether a recipe asks for the result of one of several identical steps. Only their order tells
// those apart, which a gap hides. One of them may also be a finished turn, which would run again.
func usesTwin(steps []stepid.Step) bool {
	type identity struct {
		place
		stage, sum string
	}
	count := map[identity]int{}
	used := map[identity]bool{}
	for _, s := range steps {
		id := identity{placeOf(s), s.Stage, s.Timeless().Sum()}
		count[id]++
		used[id] = used[id] || s.Used
		if used[id] && count[id] > 1 {
			return true
		}
	}
	return false
}
