package engine

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/identity"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
)

// A recipe that asks for a result inside a loop over a map may begin with an item whose stage has not run.
// Another build begins elsewhere, so it is built again, within these limits.
const (
	maxRebuilds    = 500
	maxRebuildTime = 10 * time.Second
)

const steadyHint = "Build runs several times, and must give the same work: pass a time or a random value as a parameter, and sort the keys of a map"

// past is the stages that have run, as they were built then.
type past []pastStage

type pastStage struct {
	name  string
	steps []identity.Step
}

func stagesOf(play *recipes.Play, from, to int) (all past) {
	outline := program.OutlineOf(play.Context())
	for i := from; i < to; i++ {
		all = append(all, pastStage{play.Stages[i].Name, outline.Steps(i)})
	}
	return all
}

func (p past) steps() (all []identity.Step) {
	for _, s := range p {
		all = append(all, s.steps...)
	}
	return all
}

func (s pastStage) sum() string {
	sums := []string{s.name}
	for _, step := range s.steps {
		sums = append(sums, step.Host+step.Timeless().Sum())
	}
	return identity.SumOfSet(sums)
}

// notePast tells the next builds which steps have run.
func (b *builder) notePast() {
	if len(b.past) >= len(b.done) {
		return
	}
	b.past = append(b.past, stagesOf(b.last, len(b.past), len(b.done))...)
	byHost := map[string][]identity.Step{}
	for _, s := range b.past.steps() {
		byHost[s.Host] = append(byHost[s.Host], s)
	}
	fact := program.Past{Stages: len(b.past), Prints: map[string][]identity.Print{}}
	for host, steps := range byHost {
		fact.Prints[host] = identity.Prints(steps)
	}
	b.facts.Add(program.PastHost, program.PastFact, fact.Fact())
}

// continuation returns a play that starts with the stages that have run, in any order, and whose other
// stages agree with them.
func (b *builder) continuation(ctx context.Context) (*recipes.Play, error) {
	b.notePast()
	started := time.Now()
	for n := 0; ; n++ {
		play, err := b.play(ctx)
		if err != nil || len(b.past) == 0 {
			return play, err
		}
		stages := stagesOf(play, 0, len(play.Stages))
		err = b.past.checkStart(stages)
		if err == nil {
			return play, b.checkValues(stages)
		}
		// Workers have to agree on each build.
		if n == maxRebuilds || time.Since(started) > maxRebuildTime || ctx.Err() != nil || b.run.engine.share != nil {
			return nil, err
		}
	}
}

// checkStart returns an error unless the stages start with those that have run.
func (p past) checkStart(stages past) error {
	n := min(len(p), len(stages))
	start, rest := stages[:n], stages[n:]
	names := map[string]int{}
	for _, s := range start {
		names[s.name]++
	}
	for _, s := range p {
		names[s.name]--
		if names[s.name] < 0 {
			return s.missing()
		}
	}
	for _, s := range start.steps() {
		if s.Unmatched {
			return fmt.Errorf("%s: the recipe uses the result of %s, but has built that task differently since its stage ran; %s", s.Line, s.Title, steadyHint)
		}
	}
	sums := map[string]int{}
	for _, s := range start {
		if rest.hasLike(s) {
			sums[s.sum()]++
		}
	}
	for _, s := range p {
		if !rest.hasLike(s) {
			continue
		}
		sum := s.sum()
		sums[sum]--
		if sums[sum] < 0 { // another turn of its loop has taken its place
			return s.missing()
		}
	}
	return nil
}

// hasLike reports whether a stage has the name of s, and its steps from the same lines.
func (p past) hasLike(s pastStage) bool {
	return slices.ContainsFunc(p, func(other pastStage) bool { return other.name == s.name && maps.Equal(other.lines(), s.lines()) })
}

func (s pastStage) lines() map[string]bool {
	lines := map[string]bool{}
	for _, step := range s.steps {
		lines[step.Line] = true
	}
	return lines
}

func (s pastStage) missing() error {
	err := fmt.Errorf("stage %s has run, but is no longer part of the play now that all facts are known, or comes later; %s", s.name, steadyHint)
	if len(s.steps) == 0 || s.steps[0].Line == "" {
		return err
	}
	return fmt.Errorf("%s: %w", s.steps[0].Line, err)
}

// checkValues returns an error if a step that has run now has another value, such as the name of a release,
// on which the remaining stages rely. A difference that they do not share is harmless.
func (b *builder) checkValues(stages past) error {
	n := len(b.past)
	rest := stages[n:].steps()
	if len(rest) == 0 {
		return nil
	}
	differences := identity.Differences(b.past.steps(), stages[:n].steps())
	if source, user, found := identity.FirstUse(differences, rest); found {
		return unsteady(source, user)
	}
	i := slices.IndexFunc(differences, func(d identity.Difference) bool { return !d.OnlyTime })
	if i < 0 {
		return nil
	}
	// A value that is derived from a random one, such as its hash, only shows in one more build.
	again, err := b.build(b.facts)
	if err != nil {
		return err
	}
	for _, d := range identity.Differences(stagesOf(again, 0, len(again.Stages)).steps(), stages.steps()) {
		remains := slices.ContainsFunc(rest, func(s identity.Step) bool { return s.Line == d.Line && s.Title == d.Title })
		if remains && !d.OnlyTime {
			return unsteady(differences[i].Step, d.Step)
		}
	}
	return nil
}

func unsteady(source, user identity.Step) error {
	return fmt.Errorf("%s: %s has run with other values than the recipe gives it now, and %s (%s) would use the new ones; %s",
		source.Line, source.Title, user.Title, user.Line, steadyHint)
}
