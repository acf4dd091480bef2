package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A fact is known by its name, but its probe may contain another fact, a result or a local file. So if a later build
// has a different probe, the run asks the host again, or fails. It keeps the answer if a stage that has run may have
// used it, or if the probe is nondeterministic.

type factKey struct{ host, name string }

func keyOfFact(f program.UsedFact) factKey { return factKey{f.Host, f.Name} }

// probes maps each fact to the probe that its host has answered. An empty probe marks a nondeterministic one.
type probes map[factKey]sh.Script

func (p probes) noteAsked(needs []recipes.Need) {
	for _, n := range needs {
		p[factKey{n.Host.Name, n.Name}] = n.Probe
	}
}

// noteGiven records the probes of a build's facts, and keeps those that are already recorded.
func (p probes) noteGiven(play *recipes.Play) {
	for _, f := range usedFacts(play) {
		if _, noted := p[keyOfFact(f)]; !noted {
			p[keyOfFact(f)] = f.Probe
		}
	}
}

// changedProbes returns the facts that a build first uses after a number of stages, and with a different probe.
func (b *builder) changedProbes(play *recipes.Play, stages int) (changed []program.UsedFact) {
	for _, f := range usedFacts(play) {
		answered := b.probes[keyOfFact(f)]
		if f.Before < stages || answered == "" || answered == f.Probe {
			continue
		}
		clock := stepid.NewClock(b.run.started, time.Now()) // a minute outlasts the confirmation
		if !clock.Explains(string(answered), string(f.Probe)) {
			changed = append(changed, f)
		}
	}
	return changed
}

func usedFacts(play *recipes.Play) []program.UsedFact {
	return program.OutlineOf(play.Context()).UsedFacts()
}

// confirmProbes returns those of the changed facts whose probes stay the same in further builds.
func (b *builder) confirmProbes(ctx context.Context, changed []program.UsedFact, build func() (*recipes.Play, error)) []program.UsedFact {
	if len(changed) == 0 {
		return nil
	}
	for range stepid.Confirmations(ctx) {
		play, err := build()
		if err != nil { // it may fail in another order
			continue
		}
		now := probes{}
		now.noteGiven(play)
		varies := func(f program.UsedFact) bool { return cmp.Or(now[keyOfFact(f)], f.Probe) != f.Probe }
		for _, f := range changed {
			if varies(f) {
				b.probes[keyOfFact(f)] = ""
			}
		}
		changed = slices.DeleteFunc(changed, varies)
		if len(changed) == 0 {
			break
		}
	}
	if ctx.Err() != nil {
		return nil
	}
	return changed
}

// playWithCurrentFacts is like [builder.steadyPlay], but drops each answer whose probe has changed. The play then
// lists those facts among its needs.
func (b *builder) playWithCurrentFacts(ctx context.Context) (*recipes.Play, error) {
	play, err := b.steadyPlay(ctx)
	if err != nil {
		return nil, err
	}
	b.probes.noteGiven(play)
	changed := b.changedProbes(play, len(b.done))
	if len(changed) == 0 {
		return play, nil
	}
	others := stateCheck{builder: b, ctx: ctx, play: play}
	changed = b.confirmProbes(ctx, changed, others.anotherPlay)
	b.collected.Revert()
	for _, f := range changed {
		if b.run.engine.share != nil { // one worker cannot decide to ask
			return nil, fmt.Errorf("the probe of the fact %s has changed since %s answered it; in a distributed run, ask for a fact only once the values in its probe are known", f.Name, f.Host)
		}
		b.forget(f)
	}
	b.first = baselines{}
	return b.steadyPlay(ctx)
}

// forget drops an answer. The fact of [program.PastHost] tells a saved plan's job to drop its copy too.
func (b *builder) forget(f program.UsedFact) {
	delete(b.facts[f.Host], f.Name)
	b.facts.Add(program.PastHost, program.ForgottenFact(f.Host, f.Name), "")
	b.gathered.needs = slices.DeleteFunc(b.gathered.needs, func(n recipes.Need) bool { return n.Host.Name == f.Host && n.Name == f.Name })
}

// factChange is the effect of new local files on the facts of later stages. Comparing steps can miss it, since a
// recipe may add no step with the old answer or without one.
type factChange struct {
	outdated []program.UsedFact
	adds     bool // the recipe asks for an additional fact
}

// factChangeIn takes a new build, and one that was paused during the stage. Each may be nil.
func (c *comparison) factChangeIn(ctx context.Context, renewed, paused *sideBuild) factChange {
	buildsAnyway := c.at+1 == len(c.done) && len(c.results)+len(c.awaited) > 0
	if renewed == nil || buildsAnyway || len(c.rewritten) > 0 {
		return factChange{}
	}
	follows := func(n recipes.Need) bool { return n.Before > c.at }
	change := factChange{
		outdated: c.changedProbes(renewed.Play, c.at+1),
		adds:     slices.ContainsFunc(c.obtainable(renewed.Play), follows),
	}
	if paused != nil { // a recipe that reads a file before its stage asks for the old content
		inOrder := c.changedProbes(paused.Play, c.at+1)
		change.outdated = slices.DeleteFunc(change.outdated, func(f program.UsedFact) bool {
			return !slices.ContainsFunc(inOrder, func(other program.UsedFact) bool { return keyOfFact(other) == keyOfFact(f) })
		})
		change.adds = change.adds && slices.ContainsFunc(c.obtainable(paused.Play), follows)
	}
	change.outdated = c.confirmProbes(ctx, change.outdated, func() (*recipes.Play, error) { return c.buildToCompare(c.facts) })
	return change
}

func (f factChange) needsNewBuild() bool { return f.adds || len(f.outdated) > 0 }

// refuseOutdated fails the run at its end if a fact is out of date. It is for a run that keeps its build.
func (c *comparison) refuseOutdated(change factChange) {
	if len(change.outdated) == 0 {
		return
	}
	f := change.outdated[0]
	c.errAtEnd = cmp.Or(c.errAtEnd, fmt.Errorf("the fact %s of %s is out of date: stage %s has changed a local file that its probe depends on; "+
		"run again, and ask for that fact after Play.Result for the task that makes the file", f.Name, f.Host, c.done[c.at].Name))
}
