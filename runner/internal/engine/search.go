package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
)

// A recipe that asks for a result inside a loop over a map may begin with an item whose stage has not run.
// Another build begins elsewhere, so it is built again, within these limits.
const (
	maxRebuilds    = 1000
	maxWithGaps    = 50_000
	maxRebuildTime = 10 * time.Second
)

// search looks for builds in which each step that has run gets its own result.
type search struct {
	*builder
	loop stepid.Loop
	gaps gapEvidence
}

func (b *builder) rebuildTime() time.Duration {
	return cmp.Or(b.run.engine.Timing.Rebuilds, maxRebuildTime)
}

// find is like findAny, but follows a saved plan, and confirms earlier gaps once it can.
func (s *search) find(ctx context.Context) (found rebuilt, err error) {
	_, err = s.asPlanned(ctx, func() (*recipes.Play, error) {
		found, err = s.findAny(ctx)
		return found.play, err
	})
	if err != nil || len(s.afterGaps) == 0 || len(found.play.Needs()) > 0 {
		return found, err
	}
	err = s.checkOtherOrders(found)
	if err != nil {
		return found, err
	}
	s.afterGaps = nil
	return s.find(ctx) // the running build has to be the latest
}

// findAny tries two ways in turn. Steps are known by their content, in any order; or by their positions, with any
// content. If that takes long, it also allows gaps.
func (s *search) findAny(ctx context.Context) (rebuilt, error) {
	defer s.forbidGap()
	var mismatch, failure error
	end := time.Now().Add(s.rebuildTime())
	for n := 0; n < s.maxBuilds() && (n < 2 || time.Now().Before(end)) && ctx.Err() == nil; n++ {
		s.chooseWay(n)
		r, err := s.rebuild()
		if err != nil && !s.told.ByPosition {
			return r, err
		}
		failure = cmp.Or(failure, err) // it may come from the result of another step
		if err == nil {
			s.gaps.note(r)
			err = s.check(r)
			if err == nil {
				s.hasGap = r.filled
				return r, cmp.Or(s.past.checkAdded(r.start), s.past.checkOptions(r.start), r.checkNewNames())
			}
			s.loop.Add(r.ownStages().steps())
		}
		if err == errUndecided {
			end = time.Now().Add(s.rebuildTime())
			continue
		}
		if err != errUnconfirmed {
			mismatch = cmp.Or(mismatch, err)
		}
		s.told.ByPosition = !s.told.ByPosition
	}
	return rebuilt{}, cmp.Or(ctx.Err(), errors.Join(failure, mismatch), s.past[0].missing())
}

// chooseWay prepares the build with a number. A gap spoils some builds that would continue the run without one, so
// not all may have it.
func (s *search) chooseWay(build int) {
	s.told.ByPosition = s.told.ByPosition && !s.gaps.filled // a filled gap rules out random values
	s.told.LastResult = program.AskedResult{}
	if !s.told.ByPosition && (s.hasGap || build >= gapsAfter) && build%5 != 0 {
		s.told.LastResult = s.lastResult
	}
}

func (s *search) maxBuilds() int {
	mayFindGap := s.hasGap || s.gaps.anyGap && s.loop.Varies()
	if mayFindGap && !s.gaps.refuted {
		return maxWithGaps
	}
	return maxRebuilds
}

// forbidGap is for the builds outside a search, whose gaps would stay empty.
func (b *builder) forbidGap() {
	b.told.LastResult = program.AskedResult{}
	b.facts.Add(program.PastHost, program.PastFact, b.told.Fact())
}

var (
	errUndecided   = errors.New("more builds have to show whether a value is random")
	errUnconfirmed = errors.New("more builds have to show whether the new stages depend on a gap")
)

// check returns an error unless a build starts with the stages that have run.
func (s *search) check(r rebuilt) error {
	if r.filled {
		if !s.gaps.confirm(r) {
			return errUnconfirmed
		}
		return nil
	}
	err := s.past.checkNames(r.start)
	if err == nil && s.hasGap {
		err = s.past.checkExact(r.start)
	}
	if err != nil {
		return err
	}
	if step, found := stepid.Mistaken(r.then, r.now); found {
		return unmatched(step)
	}
	err = s.past.checkContent(r.start, r.rest)
	if err == nil || !s.told.ByPosition || !stepid.InPlace(s.past.steps(), r.start.steps()) {
		return err
	}
	switch lost, seen := s.loop.Lost(s.past.steps(), r.start.steps(), r.rest.steps()); {
	case seen:
		return err
	case lost && !s.loop.WouldHaveRepeated():
		return errUndecided
	}
	return nil
}

// ownStages leaves out those that the build has got from earlier ones.
func (r rebuilt) ownStages() past {
	stages := slices.Concat(r.start, r.rest)
	if !r.filled {
		return stages
	}
	return slices.Delete(stages, r.gap().From, r.gap().To)
}

// checkNewNames takes a build that continues the run. In another, a finished turn may be among the new stages.
func (r rebuilt) checkNewNames() error {
	if !r.filled {
		return nil
	}
	return program.OutlineOf(r.play.Context()).CheckNewNames()
}

func (r rebuilt) gap() program.Gap { return program.OutlineOf(r.play.Context()).Gap }
