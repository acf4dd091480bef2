package engine

import (
	"cmp"
	"context"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
)

// A new build cannot replace or test all later work. It may choose other tasks, as after "unless the key exists",
// and a cleanup may be meant to have old content. The running build then stands.
//
// Invariant: the run fails at its end if such work differs from that of a build which was paused during the
// change, since the recipe has then read a file after the stage. Without such a build, a new one takes its place.
// [builder.onlyChosen] and stepid.Reference say which differences do not count.

// standing is what a run knows of that work in the running build.
type standing struct {
	references []*reference
	chose      bool          // so all later work is in doubt
	doubted    map[site]bool // otherwise, these functions of After are
}

// reference shows what the later work should be after a change.
type reference struct {
	at       int          // the index of the stage
	sample   *sideBuild   // from before it; may be nil
	wanted   *sideBuild   // nil until the follower has finished, or if that fails
	follower *pausedBuild // it pauses during the later local stages too; may be nil
	obstacle string       // why wanted is a new build instead of a paused one, or ""
}

func (s *standing) doubt(at site) {
	if s.doubted == nil {
		s.doubted = map[site]bool{}
	}
	s.doubted[at] = true
}

// noteReference follows a change after which the running build stands. Paused may be nil.
func (c *comparison) noteReference(paused *sideBuild) {
	chose := c.renewed != nil && c.renewed.chose
	c.standing.chose = c.standing.chose || chose
	followed := slices.ContainsFunc(c.standing.references, func(r *reference) bool { return r.follower != nil })
	if c.renewed == nil || followed || !chose && !program.OutlineOf(c.last.Context()).Hides() {
		return
	}
	if paused == nil && c.at+1 == len(c.done) && (len(c.standing.references) > 0 || !c.hidesLoop(c.renewed)) { // no work follows
		return
	}
	r := &reference{at: c.at, sample: c.paused.sample, wanted: paused}
	switch reserve := c.paused.reserve; {
	case paused == nil:
		r = c.referenceInUnknownOrder()
	case reserve != nil && chose:
		r.follower, r.wanted = reserve, nil
	case reserve != nil: // its functions have had no made-up results
		r.wanted = c.finishReserves([]*pausedBuild{reserve})[0]
	}
	c.paused.reserve = nil
	c.standing.references = append(c.standing.references, r)
}

func (c *comparison) referenceInUnknownOrder() *reference {
	r := &reference{at: c.at, wanted: c.renewed, obstacle: c.whyUnknown()}
	if c.spare == nil {
		return r
	}
	r.sample = c.late.spare
	if c.renewed.chose { // its functions may have used up their state
		fresh, _ := c.sideBuild() // the comparison has reported an error that is real
		r.wanted = cmp.Or(fresh, c.renewed)
	}
	return r
}

// advanceFollowers lets them run up to a stage that may change this machine.
func (b *builder) advanceFollowers(at int) {
	for _, r := range b.standing.references {
		if r.follower == nil {
			continue
		}
		sample := cmp.Or(r.sample, &sideBuild{Play: b.last}).Play
		paused := b.advanceTo(r.follower, matcherFor(b.last, at, sample))
		if !paused {
			b.finishFollower(r)
		}
	}
}

func (b *builder) finishFollower(r *reference) {
	if r.follower != nil {
		r.wanted = b.finishReserves([]*pausedBuild{r.follower})[0]
		r.follower = nil
	}
}

// checkStanding follows the stages of a build, even if the run has stopped.
func (b *builder) checkStanding(ctx context.Context) {
	for _, r := range b.standing.references {
		b.finishFollower(r)
		inDoubt := b.standing.chose || len(b.standing.doubted) > 0
		if inDoubt && b.errAtEnd == nil && b.stale == nil && ctx.Err() == nil {
			b.errAtEnd = b.compareWith(r)
		}
	}
	b.standing = standing{}
}
