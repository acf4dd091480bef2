package engine

import (
	"context"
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

	// If the order is unknown, the spare build takes the place of the paused one.
	obstacle   string
	isLateCopy func(stepid.Step) bool
}

// notePair takes builds that may be nil.
func (c *comparison) notePair(stage string, paused, renewed *sideBuild) {
	if renewed == nil || !program.OutlineOf(renewed.Context()).Hides() || paused == nil && c.spare == nil {
		return
	}
	pair := buildPair{stage: stage, running: c.last, paused: paused, renewed: renewed}
	if paused == nil {
		pair.paused, pair.obstacle, pair.isLateCopy = c.late.spare, c.whyUnknown(), c.lateCopies()
	}
	c.early.compared = append(c.early.compared, pair)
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
	sites := l.testableSites()
	listOf := func(b *sideBuild) stepList {
		steps := l.flatten(l.workOf(b, sites, sameResults))
		return stepList{all: steps, later: slices.Clone(steps)}
	}
	for _, r := range l.early.compared {
		if r.running == l.last {
			break
		}
		old, now := listOf(r.paused), listOf(r.renewed)
		if r.obstacle == "" {
			changed := l.changedIn(ctx, old, now, nil, listOf)
			l.early.replaceEarly(r.stage, changed, old, now)
			continue
		}
		old.later, now.later = slices.DeleteFunc(old.later, r.isLateCopy), slices.DeleteFunc(now.later, r.isLateCopy)
		changed := l.changedIn(ctx, old, now, nil, listOf)
		l.early.replaceUnknown(r.stage, r.obstacle, changed, old, now)
	}
}
