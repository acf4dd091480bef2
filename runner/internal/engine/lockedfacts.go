package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// Which locks a run needs depends on its play, and so on facts. A host is therefore asked for those even if another
// run has its lock, or takes it later. So a run that has met another asks again once it has all locks, and builds the
// play from the new facts. Where it cannot, a value that has changed fails its host; see converge/host_premises.go.

// gathered is what the run has asked its hosts.
type gathered struct {
	needs   []recipes.Need
	hadWork map[string]bool // the hosts whose lock an earlier stage has needed, including delegates
	changed bool            // the next build has other facts than the last, because of another run
}

// forgetChangedHosts precedes a build. A fact shows the state before the run's own changes, so a host
// that may have had one is not asked again.
func (b *builder) forgetChangedHosts() {
	if b.run.fleet.Changed() {
		b.gathered.needs = slices.DeleteFunc(b.gathered.needs, func(n recipes.Need) bool { return b.gathered.hadWork[n.Host.Name] })
	}
}

// explain takes the error of a build, which may be nil. A stage that has run may have used the old facts.
func (g *gathered) explain(err error) error {
	changed := g.changed
	g.changed = false
	if err == nil || !changed {
		return err
	}
	return fmt.Errorf("another run has changed the facts since this one read them, so run it again; with the new ones: %w", err)
}

var errFactsChanged = errors.New("the facts of the hosts have changed while this run waited for their locks, and a distributed run cannot replace its stages; run it again")

// afterLocks implements [schedule.Scheduler.Locked].
func (b *builder) afterLocks(ctx context.Context, waited bool) bool {
	for _, h := range b.run.fleet.Hosts() {
		if h.Lock.Required() {
			b.gathered.hadWork[h.Name] = true
		}
	}
	metOtherRun := waited || slices.ContainsFunc(b.gathered.needs, b.run.fleet.DoubtsFact)
	changed := metOtherRun && b.refreshFacts(ctx)
	if !changed {
		confirmed := b.run.fleet.ConfirmPremises(ctx)
		if !confirmed { // the work of other hosts may go by that value, too
			b.run.scheduler.Stop()
		}
		return true
	}
	if b.run.engine.share != nil {
		_ = b.failure(errFactsChanged) // it is kept for the end
		b.run.scheduler.Stop()
		return true
	}
	b.outdated = true
	b.gathered.changed = true
	b.done, b.results, b.idle = b.done[:b.late.first], nil, 0
	return false
}

// refreshFacts asks the hosts again, and reports whether a fact has another answer, or none.
func (b *builder) refreshFacts(ctx context.Context) (changed bool) {
	var answers converge.Results[map[string]string]
	hosts, of := b.run.byHost(b.gathered.needs)
	hosts = slices.DeleteFunc(hosts, (*converge.Host).Failed)
	b.run.fleet.Each(converge.Forks, hosts, func(h *converge.Host) { answers.Set(h, h.GatherAgain(ctx, of[h])) })
	for _, h := range hosts {
		for _, n := range of[h] {
			before, wasKnown := b.facts.Fact(h.Name, n.Name)
			now, isKnown := answers.Of(h)[n.Name]
			changed = changed || now != before || isKnown != wasKnown
			delete(b.facts[h.Name], n.Name)
			if isKnown {
				b.facts.Add(h.Name, n.Name, now)
			}
		}
	}
	return changed
}
