package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"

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

// firstBuilds are those that the next play to run is compared with. Each may be nil.
type firstBuilds struct {
	withInput *recipes.Play // that has the present facts and results
	withFiles *recipes.Play // that has got past a missing file; it may have read others before their stage
}

// noteFirstWithFiles follows a stage that has changed local files. Paused may be nil.
func (c *comparison) noteFirstWithFiles(paused *sideBuild) {
	first := cmp.Or(paused, c.renewed)
	if first != nil && awaitsFile(c.last) {
		c.first.withFiles = first.Play
	}
}

// steadyPlay is like [builder.continuation], but fails or warns if the work depends on earlier builds.
func (b *builder) steadyPlay(ctx context.Context) (*recipes.Play, error) {
	play, err := b.continuation(ctx)
	if err != nil {
		return nil, err
	}
	needsSecond := play == b.first.withInput && b.isStrict() && b.hasUncomparedWork(play)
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
	return len(b.facts) > 0 && slices.ContainsFunc(play.Stages[len(b.done):], inGo)
}

// compareWork takes one of [firstBuilds]. It returns the play to run, which has to be the latest build.
func (b *builder) compareWork(ctx context.Context, first, play *recipes.Play) (*recipes.Play, error) {
	if first == nil || first == play {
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
		First: tallyOf(first), Second: tallyOf(play), Build: build,
		MayBeEdited: first == b.first.withFiles, Unfinished: len(play.Needs()) > 0, Strict: b.isStrict(),
	}.Difference()
	if err != nil {
		return nil, err
	}
	if found != nil {
		b.run.events.Mask.AddPlay(first) // the message names one of their tasks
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
