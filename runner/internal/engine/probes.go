package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A fact is known by its name, but its probe may contain another fact, a result or a local file.
//
// Invariant: no stage runs with the answer to an earlier probe, unless the probe differs in every build.

type factKey struct{ host, name string }

// probes has a sum of the probe that each answer belongs to. That is empty for a probe that differs in every build.
type probes map[factKey]string

// sumOfProbe ignores the time, and the order of the words, which may be that of a map.
func sumOfProbe(probe sh.Script) string {
	text := strings.Join(stepid.Of(probe).Timeless().Texts, " ")
	return stepid.SumOfSet(strings.Fields(text))
}

func (p probes) noteAsked(needs []recipes.Need) {
	for _, n := range needs {
		p[factKey{n.Host.Name, n.Name}] = sumOfProbe(n.Probe)
	}
}

// noteGiven adds the facts that the run has not asked for, since its job has them from a saved plan.
func (p probes) noteGiven(play *recipes.Play) {
	for _, f := range usedFacts(play) {
		key := factKey{f.Host, f.Name}
		if _, noted := p[key]; !noted {
			p[key] = sumOfProbe(f.Probe)
		}
	}
}

// changedIn returns the new sums of the facts that a build first uses after a number of stages.
func (p probes) changedIn(play *recipes.Play, stages int) probes {
	changed := probes{}
	for _, f := range usedFacts(play) {
		key := factKey{f.Host, f.Name}
		if p[key] == "" || f.Before < stages {
			continue
		}
		if sum := sumOfProbe(f.Probe); sum != p[key] {
			changed[key] = sum
		}
	}
	return changed
}

func usedFacts(play *recipes.Play) []program.UsedFact {
	return program.OutlineOf(play.Context()).UsedFacts()
}

// playWithCurrentFacts is like [builder.steadyPlay], but the play needs those facts again whose probes have changed.
func (b *builder) playWithCurrentFacts(ctx context.Context) (*recipes.Play, error) {
	play, err := b.steadyPlay(ctx)
	if err != nil {
		return nil, err
	}
	b.probes.noteGiven(play)
	changed := b.probes.changedIn(play, len(b.done))
	if len(changed) == 0 {
		return play, nil
	}
	play, err = b.steadyPlay(ctx)
	if err != nil {
		return nil, err
	}
	again := b.probes.changedIn(play, len(b.done))
	for key, sum := range changed {
		if again[key] != sum {
			b.probes[key] = ""
			delete(changed, key)
		}
	}
	if len(changed) == 0 {
		return play, nil
	}
	return b.playWithout(ctx, changed)
}

// playWithout forgets some facts, and builds the play again.
func (b *builder) playWithout(ctx context.Context, old probes) (*recipes.Play, error) {
	for key := range old {
		delete(b.facts[key.host], key.name)
	}
	b.gathered.needs = slices.DeleteFunc(b.gathered.needs, func(n recipes.Need) bool { return old[factKey{n.Host.Name, n.Name}] != "" })
	b.first = baselines{}
	play, err := b.steadyPlay(ctx)
	if err != nil {
		return nil, err
	}
	for _, f := range usedFacts(play) {
		if old[factKey{f.Host, f.Name}] != "" {
			return nil, fmt.Errorf("the fact %s of %s is out of date: its probe has changed during the run, but a plan keeps its facts; make a new plan", f.Name, f.Host)
		}
	}
	return play, nil
}

// needsOtherFacts reports whether the new local files make the later stages ask a host something else. Their steps may
// not show that. Paused may be nil.
func (c *comparison) needsOtherFacts(paused *sideBuild) bool {
	if c.renewed == nil || c.renewed.chose || len(c.rewritten) > 0 {
		return false
	}
	return c.asksAgain(c.renewed) && (paused == nil || c.asksAgain(paused))
}

func (c *comparison) asksAgain(b *sideBuild) bool {
	follows := func(n recipes.Need) bool { return n.Before > c.at }
	return slices.ContainsFunc(c.obtainable(b.Play), follows) || len(c.probes.changedIn(b.Play, c.at+1)) > 0
}

// refuseOldFacts fails the run at its end, for a stage after which it takes no new work. The build may be nil.
func (c *comparison) refuseOldFacts(b *sideBuild) {
	if b == nil || len(c.last.Needs()) > 0 {
		return
	}
	changed := c.probes.changedIn(b.Play, c.at+1)
	for _, f := range usedFacts(b.Play) {
		if changed[factKey{f.Host, f.Name}] != "" {
			c.errAtEnd = cmp.Or(c.errAtEnd, fmt.Errorf("the fact %s of %s is out of date: stage %s has changed a local file that its probe depends on; "+
				"make the file on recipes.ControlNode", f.Name, f.Host, c.done[c.at].Name))
			return
		}
	}
}
