package engine

import (
	"context"
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// Which locks a run needs depends on its play, and so on facts. A host is therefore asked for those even if another
// run has its lock, and that run may change them.
//
// Invariant: if the run has met another, its stages are built from facts that it has read with all their locks.

// gathered is what the run has asked its hosts since it has last changed one.
type gathered struct {
	needs    []recipes.Need
	unlocked bool // a host has answered without the lock that it has tried to take
}

func (g *gathered) add(needs []recipes.Need, preferLock []*converge.Host) {
	g.needs = append(g.needs, needs...)
	g.unlocked = g.unlocked || slices.ContainsFunc(preferLock, func(h *converge.Host) bool { return !h.Failed() && !h.Lock.Held() })
}

var errFactsChanged = errors.New("the facts of the hosts have changed while another run had their locks, and a distributed run cannot replace its stages; run it again")

// afterLocks implements [schedule.Scheduler.Locked].
func (b *builder) afterLocks(ctx context.Context, waited bool) bool {
	metOtherRun := waited || b.gathered.unlocked
	b.gathered.unlocked = false
	if !metOtherRun || !b.refreshFacts(ctx) {
		return true
	}
	if b.run.engine.share != nil {
		_ = b.failure(errFactsChanged) // it is kept for the end
		b.run.scheduler.Stop()
		return true
	}
	b.outdated = true
	b.done, b.results, b.idle = b.done[:b.late.first], nil, 0
	return false
}

// refreshFacts asks the hosts again, and reports whether an answer is new.
func (b *builder) refreshFacts(ctx context.Context) (changed bool) {
	now := recipes.Facts{}
	b.run.gather(ctx, b.gathered.needs, now, false, nil)
	for host, facts := range now {
		for name, printed := range facts {
			before, _ := b.facts.Fact(host, name)
			changed = changed || printed != before
			b.facts.Add(host, name, printed)
		}
	}
	return changed
}
