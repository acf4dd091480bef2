package engine

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/buildstate"
	"github.com/hrun-dev/hrun/recipes"
)

// The code after Play.Result may append to a field that only the program reads, so no comparison of work shows that.
//
// Invariant: the run warns if two builds with the same results add the same amount to a field. The field stays as it
// is, since the recipe may depend on that, as for a limit on its attempts.

// watchFields runs a whole build, and may repeat it.
func (b *builder) watchFields(build func() (succeeded bool)) {
	if !b.usesResults {
		build()
		return
	}
	before := sizesOf(b.last)
	succeeded := build()
	repeated, buildAgain := b.growth.Add(before, sizesOf(b.last), b.countFacts())
	if len(repeated) > 0 {
		b.run.events.Warn(warning.BuildState.Labelf("each call of Build after Play.Result adds to the recipe's field %s, so it may have a value several times; %s",
			strings.Join(repeated, " and "), buildstate.Hint))
	}
	if buildAgain && succeeded {
		b.watchFields(build)
	}
}

func sizesOf(play *recipes.Play) buildstate.Sizes {
	return buildstate.SizesOf(program.OutlineOf(play.Context()).Recipes)
}

func (b *builder) countFacts() (n int) {
	for host, facts := range b.facts {
		if host != program.PastHost {
			n += len(facts)
		}
	}
	return n
}
