package engine

import (
	"context"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
)

// A function of After or a deferred task may use an early read only for its real result. So the two builds that
// were compared after a change also get the results of the later stages, if those come from a newer build.

// buildPair has those builds.
type buildPair struct {
	stage           string
	running         *recipes.Play // at that time
	paused, renewed *sideBuild
}

// notePair ignores a pair that lacks a build.
func (c *comparison) notePair(stage string, paused, renewed *sideBuild) {
	if paused != nil && renewed != nil && program.OutlineOf(renewed.Context()).Hides() {
		c.early.compared = append(c.early.compared, buildPair{stage, c.last, paused, renewed})
	}
}

// hasReplacedPair reports whether the running build is newer than a pair.
func (b *builder) hasReplacedPair() bool {
	return len(b.early.compared) > 0 && b.early.compared[0].running != b.last
}

// findEarlyReads notes the work that has got new content in place of an early read.
func (l *lateCheck) findEarlyReads(ctx context.Context) {
	if !l.hasReplacedPair() {
		return
	}
	defer l.collected.Revert()
	sites := l.sitesWithWork()
	stepsIn := func(b *sideBuild) []stepid.Step {
		steps := slices.Concat(slices.Collect(maps.Values(l.workOf(b, sites, sameResults)))...)
		for i := range steps {
			steps[i].Stage = l.done[l.at].Name
		}
		return steps
	}
	for _, r := range l.early.compared {
		if r.running == l.last {
			break
		}
		inOrder, renewed := stepsIn(r.paused), stepsIn(r.renewed)
		old, now := stepList{all: inOrder, later: inOrder}, stepList{all: renewed, later: renewed}
		added := l.addedValues(ctx, old, now, nil, stepsIn)
		l.early.replaceEarly(r.stage, added, old, now)
	}
}

// sitesWithWork returns those of the stage's deferred tasks, and of its functions that have added work.
func (l *lateCheck) sitesWithWork() map[site]bool {
	sites := map[site]bool{}
	for _, fn := range l.called {
		if len(fn.Added()) > 0 {
			sites[site{fn.Host, fn.Line}] = true
		}
	}
	for _, s := range stepsOf(l.last, l.at) {
		if s.Late && s.Made != nil {
			sites[site{s.Host, s.Line}] = true
		}
	}
	return sites
}
