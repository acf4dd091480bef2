package engine

import (
	"cmp"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
)

// A program may collect results in functions of After. The builds that hrun makes only to compare them may
// reset those, or replace them with made-up ones. So one more build follows, whose functions get the real results.
// Only the source tells which functions need that, so a doubt is a warning and not an error.

// collected is what a run knows of its [program.Collector] functions.
type collected struct {
	called []*program.Collector // in the order of their stages
	stages int                  // that those are from

	due    bool // a build may have reset results, and does not run itself
	madeUp bool // one has been given made-up results
	ended  bool // no more stages run
	intact bool // there has been no build and no call since the results were restored
}

// take adds the collectors of a play's first stages.
func (c *collected) take(play *recipes.Play, stages int) {
	for ; c.stages < stages; c.stages++ {
		for _, collector := range program.OutlineOf(play.Context()).Collectors(c.stages) {
			if collector.Got.Load() != nil {
				c.called = append(c.called, collector)
				c.intact = c.intact && collector.Lasts && !c.madeUp
			}
		}
	}
}

// buildToCompare builds a play that will not run.
func (b *builder) buildToCompare(known recipes.Facts) (*recipes.Play, error) {
	b.collected.due = true
	return b.build(known)
}

// restoreAtEnd also makes up for the builds that have continued the run. Until now, those had to
// stay the latest, since a recipe may keep its steps and handlers in its own fields.
func (b *builder) restoreAtEnd() {
	c := &b.collected
	c.ended = true
	c.due = c.due || len(b.past) > 0
	c.intact = c.intact && !slices.ContainsFunc(c.lost(), func(old *program.Collector) bool { return old.Unknown })
	b.restoreCollected()
}

// lost returns the collectors that have to be called again. One without source may append, so it is called
// only at the end, and only after made-up results or the builds that restore another.
func (c *collected) lost() []*program.Collector {
	restores := slices.ContainsFunc(c.called, func(old *program.Collector) bool { return !old.Lasts })
	return slices.DeleteFunc(slices.Clone(c.called), func(old *program.Collector) bool {
		if old.Unknown {
			return !c.ended || !c.madeUp && !restores
		}
		return old.Lasts && !c.madeUp
	})
}

// restoreCollected gives the program its results again. If the new build lacks a function, as when
// a stage has removed a file that the recipe reads, the one that has run is called instead.
func (b *builder) restoreCollected() {
	c := &b.collected
	lost := c.lost()
	if !c.due || c.intact || len(lost) == 0 {
		return
	}
	play, err := b.build(b.facts)
	c.intact = true
	var renewed map[*program.Collector]*program.Collector
	if err == nil {
		renewed = counterparts(lost, play)
	}
	for _, old := range lost {
		if old.Doubtful {
			b.warnOfCollector(old, mayHaveReset)
			continue
		}
		addsWork, failed := cmp.Or(renewed[old], old).Repeat(&old.Calls)
		missing := renewed[old] == nil
		switch {
		case failed && !old.Failed.Load(), missing && old.PerBuild:
			b.warnOfCollector(old, mayHaveReset)
		case old.Doubles, missing && old.AddsUp, old.Unknown && !addsWork:
			b.warnOfCollector(old, "has called this function of After again, so a list or a count may have its result twice")
		}
	}
}

const mayHaveReset = "may have reset what this function of After has collected"

func (b *builder) warnOfCollector(c *program.Collector, effect string) {
	b.run.events.Warn(warning.AfterVariable.Labelf("%s: another build %s; assign results to a map that Build does not change", c.Caller.Short(), effect))
}

// counterparts finds collectors in another build. Those with equal keys are paired in their order.
func counterparts(all []*program.Collector, play *recipes.Play) map[*program.Collector]*program.Collector {
	found, paired := map[*program.Collector]*program.Collector{}, map[*program.Collector]bool{}
	for kind := range len(program.Collector{}.Keys) {
		free := map[string][]*program.Collector{}
		for stage := range play.Stages {
			for _, c := range program.OutlineOf(play.Context()).Collectors(stage) {
				if !paired[c] {
					free[c.Keys[kind]] = append(free[c.Keys[kind]], c)
				}
			}
		}
		for _, old := range all {
			key := old.Keys[kind]
			if found[old] == nil && len(free[key]) > 0 {
				found[old] = free[key][0]
				paired[found[old]] = true
				free[key] = free[key][1:]
			}
		}
	}
	return found
}
