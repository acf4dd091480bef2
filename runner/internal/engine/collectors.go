package engine

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/engine/kept"
)

// A program may collect results in functions of After, and another build may reset those. If it was only made
// for a comparison, the [kept.Guard] takes that back. That leaves the builds that continue the run, and results
// outside the recipe, which only the source shows. For those, the functions of one more build get the results.
//
// Invariant: the run fails if results are known to be reset, and cannot be restored.

// collected is what a run knows of those results.
type collected struct {
	kept.Guard
	called []*program.AfterFunc // in the order of their stages, and then of [inOrderOfCalls]
	stages int                  // that those are from

	compared bool // there has been a build that does not run
	intact   bool // there has been no build and no call since the results were restored
}

// take adds the functions of a play's first stages. It is told whether that build may have read a file.
func (c *collected) take(play *recipes.Play, stages int, buildReads bool) {
	for ; c.stages < stages; c.stages++ {
		for _, fn := range inOrderOfCalls(calledIn(play, c.stages)) {
			settleIdle(fn, buildReads)
			c.called = append(c.called, fn)
			c.intact = c.intact && sourceOf(fn).Reset == program.ResetNone
		}
	}
}

// orderOf returns the indexes of the functions among some steps, in the order that the run has called them.
// Those of one host keep their order.
func (c *collected) orderOf(steps []stepid.Step) (indexes []int) {
	turns := map[site][]int{}
	for turn, fn := range c.called {
		at := site{fn.Host, fn.Line}
		turns[at] = append(turns[at], turn)
	}
	turnOf, ofHost := map[int]int{}, map[string]int{}
	for i, s := range steps {
		if s.Added == nil {
			continue
		}
		if at := (site{s.Host, s.Line}); len(turns[at]) > 0 {
			ofHost[s.Host] = max(ofHost[s.Host], turns[at][0])
			turns[at] = turns[at][1:]
		}
		turnOf[i] = ofHost[s.Host]
		indexes = append(indexes, i)
	}
	slices.SortStableFunc(indexes, func(a, b int) int { return cmp.Compare(turnOf[a], turnOf[b]) })
	return indexes
}

// wouldDouble reports whether another call may add to results that the guard does not protect.
func (c *collected) wouldDouble(fn *program.AfterFunc) bool {
	return mayAddUp(fn) && (c.Unprotected() || fn.Source != nil && !c.Collected())
}

// checkRepeated follows a second call of a function, whose steps are in again. If that call has drawn a new
// random value, the program may now have the new one, and the host the first.
func (b *builder) checkRepeated(fn *program.AfterFunc, again work) {
	guarded := b.collected.Collected() && !b.collected.Unprotected()
	if guarded || fn.Source != nil && !fn.Source.KeepsRandom {
		return
	}
	for at, ran := range bySite(fn.Added()) {
		switch {
		case len(again[at]) == 0 || stepid.AllAmong(ran, again[at]):
		case fn.Source == nil:
			b.run.events.Warn(warning.AfterVariable.Labelf("%s: hrun has called this function of After again, and it has added other work; "+
				"any value that it keeps for your program may differ from the host's", fn.Line))
		default:
			b.errAtEnd = cmp.Or(b.errAtEnd, fmt.Errorf("%s: hrun has called this function of After again, so your program may have another value than the host; "+
				"draw the value before the run, or use Play.Password", fn.Line))
		}
	}
}

func calledIn(play *recipes.Play, stage int) []*program.AfterFunc {
	return slices.DeleteFunc(program.OutlineOf(play.Context()).AfterFuncs(stage), func(fn *program.AfterFunc) bool { return fn.Got.Load() == nil })
}

// buildToCompare builds a play that will not run. [builder.endComparison] must follow.
func (b *builder) buildToCompare(known recipes.Facts) (*recipes.Play, error) {
	b.collected.compared = true
	return b.build(known)
}

// endComparison gives the program its results again.
func (b *builder) endComparison() {
	c := &b.collected
	b.warnOfUnseenReset()
	if c.compared && !c.intact && !b.outdated {
		b.restore(false)
	}
	c.Revert()
}

// restoreAtEnd makes up for the builds that have continued the run. Until now, those had to
// stay the latest, since a recipe may keep its steps and handlers in its own fields.
func (b *builder) restoreAtEnd() {
	c := &b.collected
	c.Keep()
	switch {
	case c.Lost():
		b.restore(true)
	case !c.intact && (c.compared || len(b.past) > 0):
		b.restore(false)
		c.Revert()
	}
}

// restore builds the play, and repeats the functions whose results are gone. If the new build lacks one, as when
// a stage has removed a file that the recipe reads, the one that has run is called instead.
func (b *builder) restore(lost bool) {
	c := &b.collected
	c.Observe()
	due := b.toRestore(lost)
	if len(due) == 0 {
		return
	}
	play, err := b.build(b.facts)
	c.intact = true
	var renewed map[*program.AfterFunc]*program.AfterFunc
	if err == nil {
		renewed = counterparts(due, play)
	}
	guarded := c.Collected()
	exact := c.Refill(func() {
		for _, old := range due {
			_, failed := cmp.Or(renewed[old], old).Repeat(&old.Calls)
			s := sourceOf(old)
			failsNow := failed && !old.Failed.Load()
			fillsOldValue := renewed[old] == nil && (guarded || s.Reset == program.ResetReplaces)
			switch {
			case guarded && !lost: // the guard will revert this build
			case s.Collects && (failsNow || fillsOldValue):
				b.failToRestore(old)
			case s.Reset == program.ResetSome && !guarded && !c.Unprotected():
				b.run.events.Warn(warning.AfterVariable.Labelf("%s: hrun has called this function of After again, so a list or a count may have its result twice; %s", old.Line, resetHint))
			}
		}
	})
	if i := slices.IndexFunc(due, mayAddUp); i >= 0 && !exact && c.Lost() {
		b.failToRestore(due[i])
	}
}

func mayAddUp(fn *program.AfterFunc) bool { return fn.Source == nil || fn.Source.AddsUp }

// failToRestore lets the hosts finish.
func (b *builder) failToRestore(fn *program.AfterFunc) {
	b.errAtEnd = cmp.Or(b.errAtEnd, fmt.Errorf("%s: Build has run again, and hrun cannot restore what this function of After has collected; %s", fn.Line, resetHint))
}

const (
	resetHint = "make the variable before the run, and do not reset it in Build"
	lockHint  = "collect results in fields of a recipe that has no lock"
)

// toRestore returns the functions whose source shows a reset. If the recipe has lost results, it also returns
// any other that may have kept them.
func (b *builder) toRestore(lost bool) (due []*program.AfterFunc) {
	for _, fn := range b.collected.called {
		switch s := sourceOf(fn); {
		case s.Reset == program.ResetMaybe && !lost:
			if !b.collected.Collected() && !b.collected.Unprotected() {
				b.run.events.Warn(warning.AfterVariable.Labelf("%s: another build may have reset what this function of After has collected; %s", fn.Line, resetHint))
			}
		case s.Reset != program.ResetNone, lost && (fn.Source == nil || s.Collects && !s.AddsUp):
			due = append(due, fn)
		}
	}
	return due
}

// sourceOf fills in cautious assumptions if the source is missing.
func sourceOf(fn *program.AfterFunc) program.AfterSource {
	if fn.Source == nil {
		return program.AfterSource{Samples: true, MayRead: true, Collects: len(fn.Added()) == 0}
	}
	return *fn.Source
}

// settleIdle corrects the source's guess about a function that ignores its host, once its stage has run. Another
// call may repeat an effect, so it stays idle unless it has added work, or has a file and may add some or reject that.
func settleIdle(fn *program.AfterFunc, buildReads bool) {
	s := fn.Source
	if s == nil || !s.IgnoresHost {
		return
	}
	mayUseFile := (!s.Idle || s.Pure) && fn.HoldsFile(buildReads)
	s.Idle = len(fn.Added()) == 0 && !mayUseFile
	s.AddsUp = s.Appends || s.Acts && s.Idle
}

// counterparts finds functions in another build. Those with equal keys are paired in their order.
func counterparts(all []*program.AfterFunc, play *recipes.Play) map[*program.AfterFunc]*program.AfterFunc {
	found, paired := map[*program.AfterFunc]*program.AfterFunc{}, map[*program.AfterFunc]bool{}
	for kind := range len(program.AfterKeys{}) {
		free := map[string][]*program.AfterFunc{}
		for stage := range play.Stages {
			for _, c := range program.OutlineOf(play.Context()).AfterFuncs(stage) {
				if !paired[c] {
					free[c.Keys()[kind]] = append(free[c.Keys()[kind]], c)
				}
			}
		}
		for _, old := range all {
			key := old.Keys()[kind]
			if found[old] == nil && len(free[key]) > 0 {
				found[old] = free[key][0]
				paired[found[old]] = true
				free[key] = free[key][1:]
			}
		}
	}
	return found
}
