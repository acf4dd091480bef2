package engine

import (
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
// has a different probe, the run asks the host again, or fails. A probe that differs in each build has changed only
// if all new builds give it the same new word.

type factKey struct{ host, name string }

func keyOfFact(f program.UsedFact) factKey { return factKey{f.Host, f.Name} }

// answeredProbe is the probe that a host has answered.
type answeredProbe struct {
	script sh.Script
	varies bool // builds with the same input have had different ones
}

type probes map[factKey]*answeredProbe

func (p probes) noteAsked(needs []recipes.Need) {
	for _, n := range needs {
		p[factKey{n.Host.Name, n.Name}] = &answeredProbe{script: n.Probe}
	}
}

// noteGiven records the probes of a build's facts, and keeps those that are already recorded.
func (p probes) noteGiven(play *recipes.Play) {
	for _, f := range usedFacts(play) {
		if p[keyOfFact(f)] == nil {
			p[keyOfFact(f)] = &answeredProbe{script: f.Probe}
		}
	}
}

func usedFacts(play *recipes.Play) []program.UsedFact {
	return program.OutlineOf(play.Context()).UsedFacts()
}

// changedProbe is a fact whose probe differs from the one that was answered.
type changedProbe struct {
	program.UsedFact
	newWords  stepid.Words
	onlyWords bool // no other difference counts
}

func (p changedProbe) isExplained() bool { return p.onlyWords && len(p.newWords) == 0 }

// recentClock also covers the time that a confirmation takes.
func (b *builder) recentClock() stepid.Clock {
	return stepid.NewClock(b.run.started, time.Now().Add(time.Minute))
}

func wordsOfText[T ~string](text T, clock stepid.Clock) stepid.Words {
	return stepid.WordsOf([]stepid.Step{{Content: stepid.Of(text)}}, clock)
}

// changedProbes returns the facts that a build first uses after a number of stages, and with a different probe.
// A fact that it uses sooner cannot depend on those stages.
func (b *builder) changedProbes(play *recipes.Play, stages int) (changed []changedProbe) {
	for _, f := range usedFacts(play) {
		answered := b.probes[keyOfFact(f)]
		if f.Before < stages || answered == nil || answered.script == "" || answered.script == f.Probe {
			continue
		}
		clock := b.recentClock()
		if clock.Explains(string(answered.script), string(f.Probe)) {
			continue
		}
		words := wordsOfText(f.Probe, clock)
		words.DropOld(wordsOfText(answered.script, clock))
		changed = append(changed, changedProbe{UsedFact: f, newWords: words, onlyWords: answered.varies})
	}
	return slices.DeleteFunc(changed, changedProbe.isExplained)
}

// confirmProbes returns those of the changes that further builds have too.
func (b *builder) confirmProbes(ctx context.Context, changed []changedProbe, build func() (*recipes.Play, error)) []changedProbe {
	if len(changed) == 0 {
		return nil
	}
	clock := b.recentClock()
	for range stepid.Confirmations(ctx) {
		play, err := build()
		if err != nil { // it may fail in another order
			continue
		}
		now := probes{}
		now.noteGiven(play)
		for i, p := range changed {
			key := keyOfFact(p.UsedFact)
			if now[key] != nil && now[key].script != p.Probe {
				b.probes[key].varies = true
				changed[i].onlyWords = true
				p.newWords.KeepEqual(wordsOfText(now[key].script, clock))
			}
		}
		changed = slices.DeleteFunc(changed, changedProbe.isExplained)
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
		b.forget(f.UsedFact)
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
