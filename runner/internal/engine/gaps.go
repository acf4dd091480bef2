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
// stages are also compared after other gaps.
//
// Invariant: an apply that has had a gap only succeeds through a later build without one that has exactly the stages
// that have run, and only if complete builds in other orders agree with that.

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
	builds  int
	anyGap  bool                    // one of them has had a gap
	filled  bool                    // one of those was filled
	stages  map[string]int          // how often one of them has added a stage at most, by its sum
	rests   map[string]restAfterGap // by the sum of their last stage
	refuted bool                    // two of those have differed
}

// restAfterGap describes the new stages of a build.
type restAfterGap struct {
	sum     string
	gapSize int
}

func (e *gapEvidence) note(r rebuilt) {
	if e.builds == 0 {
		e.stages, e.rests = map[string]int{}, map[string]restAfterGap{}
	}
	e.builds++
	e.anyGap = e.anyGap || r.gap().Len() > 0
	e.filled = e.filled || r.filled
	count := map[string]int{}
	for _, sum := range r.ownStages().sums() {
		count[sum]++
		e.stages[sum] = max(e.stages[sum], count[sum])
	}
}

// confirm takes a build whose gap is filled, after note, and reports whether it can continue the run.
func (e *gapEvidence) confirm(r rebuilt) bool {
	asksAgain := slices.ContainsFunc(r.play.Needs(), func(n recipes.Need) bool { return program.IsResult(n.Name) })
	hidesWork := slices.ContainsFunc(r.rest.steps(), isLate)
	if !asksAgain || hidesWork || usesTwin(slices.Concat(r.start, r.rest).steps()) {
		return false
	}
	ran, rest := r.start.sums(), r.rest.sums()
	runsAgain := func(sum string) bool { return slices.Contains(ran, sum) && e.stages[sum] < 2 }
	if slices.ContainsFunc(rest, runsAgain) { // a turn that asks for no result may follow the gap
		return false
	}
	agrees := len(rest) == 0 || e.agrees(rest, r.gap().Len())
	// A turn that has other content by now would pass for a new one.
	lacksStage := slices.ContainsFunc(ran, func(sum string) bool { return e.stages[sum] == 0 })
	return agrees && !lacksStage
}

// agrees reports whether some new stages were the same after a gap of another size. A map has few likely orders,
// so there may be no such gap. It is then enough that many builds have shown no difference.
func (e *gapEvidence) agrees(rest []string, gapSize int) bool {
	const manyBuilds = 200
	last, now := rest[len(rest)-1], restAfterGap{stepid.Sum(rest...), gapSize}
	first, seen := e.rests[last]
	if !seen {
		e.rests[last] = now
		first = now
	}
	e.refuted = e.refuted || first.sum != now.sum
	return !e.refuted && (first.gapSize != gapSize || e.builds >= manyBuilds)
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
