package engine

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
)

// If the stages that have run are built with other values now, more builds show whether that matters. One
// of them may have the old values again, if those came from the order of a map.
const (
	minTrials    = 5
	maxTrials    = 200
	maxTrialTime = 3 * time.Second
)

// continuation builds a play that starts with the stages that have run, in any order, and whose other
// stages agree with them.
func (b *builder) continuation(ctx context.Context) (*recipes.Play, error) {
	b.notePast()
	b.spare = nil
	if len(b.past) == 0 {
		build := func() (*recipes.Play, error) { return b.build(b.facts) }
		play, err := b.asPlanned(ctx, build)
		b.noteFirstWithInput(play)
		if err != nil || !b.needsSpare(play) {
			return play, err
		}
		b.spare = play
		return b.asPlanned(ctx, build)
	}
	s := search{builder: b}
	first, err := s.find(ctx)
	b.noteFirstWithInput(first.play)
	if err == nil && len(first.rest) > 0 && b.needsSpare(first.play) {
		fresh, _ := b.build(b.facts) // unlike first, it has had no results; it may fail in another order
		b.spare = cmp.Or(fresh, first.play)
		first, err = s.find(ctx)
	}
	if err != nil || len(first.rest) == 0 || stepid.Same(first.then, first.now) {
		return first.play, err
	}
	b.collected.Keep()
	b.keepSavedValues(first.play)
	mayRepeat := !stepid.SameShape(first.now, first.then)
	end := time.Now().Add(cmp.Or(b.run.engine.Timing.Rebuilds, maxTrialTime))
	var trials []stepid.Trial     // they call the functions of After with made-up results, so their plays never run
	steady := true                // the remaining stages are the same in all of them
	variants := map[string]bool{} // of those that have run; a small map often repeats its order, which shows nothing
	for len(trials) < minTrials || mayRepeat && len(trials) < maxTrials && time.Now().Before(end) {
		next, err := s.find(ctx)
		if err != nil || stepid.Same(next.then, next.now) {
			return next.play, err
		}
		trials = append(trials, s.trial(next))
		steady = steady && stepid.Same(first.rest.steps(), next.rest.steps()) && trials[0].SameRest(trials[len(trials)-1])
		variants[stepid.SumOfSteps(next.now)] = true
		if steady && len(variants) >= minTrials {
			break
		}
	}
	defer b.collected.Revert()
	return first.play, s.judge(ctx, first, trials)
}

func (s *search) trial(r rebuilt) (t stepid.Trial) {
	s.collected.Isolate(func() { t = stepid.NewTrial(r.then, r.now, r.rest.steps()) })
	return t
}

// judge returns an error if the remaining stages take a new value from those that have run.
func (s *search) judge(ctx context.Context, first rebuilt, trials []stepid.Trial) error {
	suspects := append(stepid.Varying(trials), trials[0].Opaque()...)
	var link *stepid.Link
	if tick := trials[0].Tick(); tick > 0 {
		if !s.run.started.Before(time.Now().Truncate(tick)) { // every build has had the same minute
			tick = time.Second
		}
		around, err := s.aroundTick(ctx, first, tick)
		if err != nil {
			return err
		}
		link = around[1].SharedTime(around[0], around[2], tick)
		trials = append(around[1:], trials...)
	}
	if link == nil {
		link = trials[0].SharedRandom(trials[1])
	}
	if link == nil {
		link = stepid.SharedAlways(trials)
	}
	if link != nil {
		hint := steadyHint
		if s.localChanges() != "" {
			hint += "; if the first task needs the old content of a local file, read that outside Build"
		}
		return fmt.Errorf("%s: %s has run with other values than the recipe gives it now, and %s (%s) would use the new ones; %s",
			link.Source.Line, link.Source.Title, link.User.Title, link.User.Line, hint)
	}
	if len(suspects) > 0 {
		s.run.events.Warn(warning.VaryingTask.Labelf(
			"%s: a stage has run with other values than the recipe gives it now, and hrun cannot tell whether this task uses them; %s", suspects[0].Line, steadyHint))
	}
	return nil
}

// aroundTick returns three builds: before a tick of the clock, across it, and after it. The second one waits for
// the tick after the stages that have run, so that two readings of the clock differ, unlike two uses of one.
// If builds are so slow that it begins in a later tick than the first, two uses may only get a warning.
func (s *search) aroundTick(ctx context.Context, first rebuilt, tick time.Duration) (trials []stepid.Trial, err error) {
	if left := time.Until(time.Now().Truncate(tick).Add(tick)); left < time.Second/2 {
		time.Sleep(left)
	}
	s.told.PauseAfter = 0
	for _, step := range first.start.steps() {
		s.told.PauseAfter = max(s.told.PauseAfter, step.StageNumber)
	}
	for _, pause := range []time.Duration{0, tick, 0} {
		s.told.Tick = pause
		next, err := s.rebuild()
		if err != nil {
			return nil, err
		}
		trials = append(trials, s.trial(next))
	}
	return trials, ctx.Err()
}
