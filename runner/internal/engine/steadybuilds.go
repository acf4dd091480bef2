package engine

import (
	"cmp"
	"context"
	"errors"
	"sync"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/buildstate"
	"github.com/hrun-dev/hrun/recipes"
)

// A job compares its first two builds, but those lack the work that needs a fact or a result.
//
// Invariant: a build that runs is the first with its facts and results, or has been compared with that one. A strict
// run always makes a second. Other runs make one only if the first already repeats itself, since a recipe that keeps
// state may be right as long as that part of it runs only once.

// baseline is a build that later ones are compared with.
type baseline struct {
	*recipes.Play
	work func() buildstate.Tally
}

// newBaseline takes the latest build. A strict run lists its work at once, since the next build may change what
// its functions of After read.
func (b *builder) newBaseline(play *recipes.Play) *baseline {
	first := &baseline{play, sync.OnceValue(func() buildstate.Tally { return tallyOf(play) })}
	if b.hasUncomparedWork(play) && b.isStrict() {
		first.work()
	}
	return first
}

// baselines are the builds that the next play to run is compared with. Each may be nil.
type baselines struct {
	withInput *baseline // that has the present facts and results
	withFiles *baseline // that has got past a missing file; it may have read others before their stage
}

// noteFirstWithInput follows a build that may run, or is nil.
func (b *builder) noteFirstWithInput(play *recipes.Play) {
	if play != nil && b.first.withInput == nil {
		b.first.withInput = b.newBaseline(play)
	}
}

// noteFirstWithFiles follows a stage that has changed local files. Paused may be nil.
func (c *comparison) noteFirstWithFiles(paused *sideBuild) {
	first := cmp.Or(paused, c.renewed)
	if first != nil && awaitsFile(c.last) && len(first.Needs()) == 0 { // otherwise the next build has other input
		c.first.withFiles = c.newBaseline(first.Play)
	}
}

// steadyPlay is like [builder.continuation], but fails or warns if the work depends on earlier builds.
func (b *builder) steadyPlay(ctx context.Context) (*recipes.Play, error) {
	play, err := b.continuation(ctx)
	if err == nil && b.observed.due {
		b.collected.Keep()
		play, err = b.continuation(ctx)
	}
	if err != nil {
		return nil, err
	}
	c := &stateCheck{builder: b, ctx: ctx, play: play}
	err = c.compareWithBaselines()
	if err != nil || !c.hasBuilt {
		return play, err
	}
	if program.OutlineOf(play.Context()).Hides() { // its late functions may use what the latest build has set
		b.collected.Keep()
		return b.continuation(ctx)
	}
	b.collected.Revert()
	return play, nil
}

func (b *builder) isStrict() bool {
	refused := b.run.events.Refused
	return refused != nil && refused(warning.BuildState)
}

func (b *builder) hasUncomparedWork(play *recipes.Play) bool {
	return len(b.facts) > 0 && lastGoStage(play) >= len(b.done)
}

// stateCheck looks for state in a play that is about to run. Its builds advance any state that it misses, so
// the play from before them runs, where that is possible.
type stateCheck struct {
	*builder
	ctx      context.Context
	play     *recipes.Play
	hasBuilt bool
}

func (c *stateCheck) compareWithBaselines() error {
	for _, first := range []*baseline{c.first.withInput, c.first.withFiles} {
		if first == nil || !c.hasUncomparedWork(first.Play) && !c.hasUncomparedWork(c.play) {
			continue
		}
		err := c.compareWith(first)
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *stateCheck) compareWith(first *baseline) (err error) {
	second := c.play
	if second == first.Play && !c.isStrict() {
		return c.checkRepeats(first)
	}
	if second == first.Play {
		second, err = c.anotherPlay()
		if err != nil {
			return err
		}
	}
	found, err := buildstate.Comparison{
		First: first.work(), Second: tallyOf(second), Build: c.anotherTally,
		MayBeEdited: first == c.first.withFiles, Unfinished: len(first.Needs())+len(second.Needs()) > 0, Strict: c.isStrict,
	}.Difference()
	return cmp.Or(err, c.report(found, first.Play, second))
}

// checkRepeats leaves out a play with late functions, since those would see what further builds add. An apply
// builds such a play twice anyway.
func (c *stateCheck) checkRepeats(only *baseline) error {
	outline := program.OutlineOf(only.Context())
	if outline.Hides() || !outline.HasUserCode() {
		return nil
	}
	found, err := buildstate.Comparison{Second: only.work(), Build: c.anotherTally, Unfinished: len(only.Needs()) > 0}.Repetition()
	return cmp.Or(err, c.report(found, only.Play))
}

// report returns an error for a difference that is certain, and warns of any other. Found may be nil.
func (c *stateCheck) report(found *buildstate.Difference, in ...*recipes.Play) error {
	if found == nil {
		return nil
	}
	for _, play := range in {
		c.run.events.Mask.AddPlay(play) // the message names one of its tasks
	}
	if found.Certain {
		return errors.New(found.String())
	}
	c.run.events.Warn(warning.BuildState.Label(found.String()))
	return nil
}

// anotherPlay is like [builder.continuation], without the trials of values that vary.
func (c *stateCheck) anotherPlay() (*recipes.Play, error) {
	if !c.hasBuilt {
		c.hasBuilt = true
		c.collected.Keep()
		c.keepSavedValues(c.play)
	}
	if len(c.past) == 0 {
		return c.build(c.facts)
	}
	s := search{builder: c.builder}
	found, err := s.find(c.ctx)
	return found.play, err
}

func (c *stateCheck) anotherTally() (buildstate.Tally, error) {
	play, err := c.anotherPlay()
	if err != nil {
		return nil, err
	}
	return tallyOf(play), c.ctx.Err()
}

func tallyOf(play *recipes.Play) buildstate.Tally { return program.OutlineOf(play.Context()).Tally() }
