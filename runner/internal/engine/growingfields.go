package engine

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/buildstate"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/engine/kept"
)

// A job compares its first two builds, which never reach the code after Play.Result. That code may append to a field.
//
// Invariant: if each build with results adds to a field, that is reset before the next one, or the run warns.

// growingFields is what a run knows of those fields.
type growingFields struct {
	kept.Growth
	facts int           // how many the latest build has had
	input recipes.Facts // of that build, if it has to be tested
}

// resetting returns a build that first resets the fields.
func (b *builder) resetting(build func(recipes.Facts) (*recipes.Play, error)) func(recipes.Facts) (*recipes.Play, error) {
	return func(known recipes.Facts) (*recipes.Play, error) {
		b.growing.Reset(&b.collected.Guard)
		return build(known)
	}
}

// watchFields runs a whole build, and may repeat it.
func (b *builder) watchFields(known recipes.Facts, build func() (succeeded bool)) {
	if !b.usesResults {
		build()
		return
	}
	g := &b.growing
	facts := b.countFacts()
	newInput := facts != g.facts
	g.facts = facts
	g.Observe(b.givenRecipes(), newInput, func() { g.Refill(newInput, build) })
	if g.NeedsTest() {
		g.input = recipes.Facts{}
		copyFacts(g.input, known)
	}
}

// testGrowth waits until another build is due, so that a recipe which needs only one gets no more.
func (b *builder) testGrowth() {
	g := &b.growing
	if !g.NeedsTest() {
		return
	}
	b.guardBuild(func() {
		g.Test(b.givenRecipes(), func() { _, _ = b.plainBuild(g.input) }) // the next build reports an error
	})
	if g.Resets() { // a build that does not run must not leave them empty
		b.collected.Watch(b.givenRecipes())
	}
}

func (b *builder) warnOfGrowth() {
	repeated := b.growing.Repeated()
	if len(repeated) > 0 {
		b.run.events.Warn(warning.BuildState.Labelf("each call of Build after Play.Result adds to the recipe's field %s, so it may have a value several times; %s",
			strings.Join(repeated, " and "), buildstate.Hint))
	}
}

func (b *builder) givenRecipes() []any { return program.OutlineOf(b.last.Context()).Recipes }

func (b *builder) countFacts() (n int) {
	for host, facts := range b.facts {
		if host != program.PastHost {
			n += len(facts)
		}
	}
	return n
}
