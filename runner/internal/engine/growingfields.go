package engine

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/buildstate"
	"github.com/hrun-dev/hrun/recipes"
)

// A job compares its first two builds, which never reach the code after Play.Result. That code may append to a field.
//
// Invariant: the run warns if two builds with the same results add the same amount to a field.

// growingFields is what the builds with the latest results have added.
type growingFields struct {
	facts  int // how many they have had
	growth buildstate.Growth
}

// watchFields runs a whole build.
func (b *builder) watchFields(build func()) {
	if !b.usesResults {
		build()
		return
	}
	g := &b.growing
	if n := b.countFacts(); n != g.facts || g.growth == nil {
		*g = growingFields{facts: n, growth: buildstate.Growth{}}
	}
	before := sizesOf(b.last)
	build()
	repeated := g.growth.Add(before, sizesOf(b.last))
	if len(repeated) > 0 {
		b.run.events.Warn(warning.BuildState.Labelf("each call of Build after Play.Result adds to the recipe's field %s, so it may have a value several times; %s",
			strings.Join(repeated, " and "), buildstate.Hint))
	}
}

func sizesOf(play *recipes.Play) buildstate.Sizes {
	var all []any
	for _, r := range program.OutlineOf(play.Context()).Recipes {
		if named, is := r.(recipes.Named); is {
			r = named.Recipe
		}
		all = append(all, r)
	}
	return buildstate.SizesOf(all)
}

func (b *builder) countFacts() (n int) {
	for host, facts := range b.facts {
		if host != program.PastHost {
			n += len(facts)
		}
	}
	return n
}
