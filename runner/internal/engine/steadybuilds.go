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
// run always makes a second. Other runs make none for this purpose, since a recipe that keeps state may be right as
// long as that part of it runs only once.

// baseline is a build that later ones are compared with.
type baseline struct {
	*recipes.Play
	work func() buildstate.Tally
}

// newBaseline takes the latest build. A strict run lists its work at once, since the next build may change what
// its functions of After read.
func (b *builder) newBaseline(play *recipes.Play) *baseline {
	first := &baseline{play, sync.OnceValue(func() buildstate.Tally { return tallyOf(play) })}
	if b.isStrict() && b.hasUncomparedWork(play) {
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
	if first != nil && awaitsFile(c.last) {
		c.first.withFiles = c.newBaseline(first.Play)
	}
}

// steadyPlay is like [builder.continuation], but fails or warns if the work depends on earlier builds.
func (b *builder) steadyPlay(ctx context.Context) (*recipes.Play, error) {
	play, err := b.continuation(ctx)
	if err != nil {
		return nil, err
	}
	needsSecond := play == b.first.withInput.Play && b.isStrict() && b.hasUncomparedWork(play)
	if needsSecond || b.observed.due {
		b.collected.Keep()
		play, err = b.continuation(ctx)
	}
	if err != nil || !b.hasUncomparedWork(play) {
		return play, err
	}
	play, err = b.compareWork(ctx, b.first.withInput, play)
	if err != nil {
		return nil, err
	}
	return b.compareWork(ctx, b.first.withFiles, play)
}

func (b *builder) isStrict() bool {
	refused := b.run.events.Refused
	return refused != nil && refused(warning.BuildState)
}

func (b *builder) hasUncomparedWork(play *recipes.Play) bool {
	return len(b.facts) > 0 && lastGoStage(play) >= len(b.done)
}

// compareWork does nothing if first is nil. It returns the play to run, which has to be the latest build.
func (b *builder) compareWork(ctx context.Context, first *baseline, play *recipes.Play) (*recipes.Play, error) {
	if first == nil || first.Play == play {
		return play, nil
	}
	hasBuilt := false
	build := func() (buildstate.Tally, error) {
		hasBuilt = true
		b.collected.Keep()
		another, err := b.anotherPlay(ctx)
		if err != nil {
			return nil, err
		}
		return tallyOf(another), ctx.Err()
	}
	found, err := buildstate.Comparison{
		First: first.work(), Second: tallyOf(play), Build: build,
		MayBeEdited: first == b.first.withFiles, Unfinished: len(play.Needs()) > 0, Strict: b.isStrict(),
	}.Difference()
	if err != nil {
		return nil, err
	}
	if found != nil {
		b.run.events.Mask.AddPlay(first.Play) // the message names one of their tasks
		b.run.events.Mask.AddPlay(play)
		if found.Certain {
			return nil, errors.New(found.String())
		}
		b.run.events.Warn(warning.BuildState.Label(found.String()))
	}
	if !hasBuilt {
		return play, nil
	}
	b.collected.Keep()
	return b.continuation(ctx)
}

// anotherPlay is like [builder.continuation], without the trials of values that vary.
func (b *builder) anotherPlay(ctx context.Context) (*recipes.Play, error) {
	if len(b.past) == 0 {
		return b.build(b.facts)
	}
	s := search{builder: b}
	found, err := s.find(ctx)
	return found.play, err
}

func tallyOf(play *recipes.Play) buildstate.Tally { return program.OutlineOf(play.Context()).Tally() }
