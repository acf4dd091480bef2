package runner

import (
	"context"
	"errors"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/buildstate"
	"github.com/hrun-dev/hrun/recipes"
)

// recipeState is what a job needs to compare its first two builds; see package [buildstate].
type recipeState struct {
	recipes         []any
	builds          int
	first           buildstate.Tally
	before, between buildstate.Sizes

	// mayBeEdited says that the program has had control since the first build, so it may have removed work on purpose.
	mayBeEdited bool

	// These hold for all later builds.
	warnings []string
	err      error
}

func (s *recipeState) start(rs []recipes.Recipe) {
	for _, r := range rs {
		if named, ok := r.(recipes.Named); ok {
			r = named.Recipe
		}
		s.recipes = append(s.recipes, r)
	}
	s.before = buildstate.SizesOf(s.recipes)
}

// checkState follows a build without facts. It may build the play again, and returns the error of that.
func (j *Job) checkState(ctx context.Context) error {
	s := &j.state
	s.builds++
	switch s.builds {
	case 1:
		s.first = j.tally()
		s.between = buildstate.SizesOf(s.recipes)
	case 2:
		first, second := s.first, j.tally()
		s.first = nil
		j.compareFields(first, second)
		return j.compareWork(ctx, first, second)
	}
	return nil
}

func (j *Job) compareFields(first, second buildstate.Tally) {
	s := &j.state
	growing := buildstate.Growing(s.before, s.between, buildstate.SizesOf(s.recipes))
	if len(growing) == 0 {
		return
	}
	hasUnseenWork := len(j.play.Needs()) > 0 || program.OutlineOf(j.play.Context()).Hides()
	if hasUnseenWork || !buildstate.Same(first, second) {
		s.warnings = append(s.warnings, warning.BuildState.Labelf("each call of Build adds to the recipe's field %s, so tasks may get other values than after one call; %s",
			strings.Join(growing, " and "), buildstate.Hint))
	}
}

func (j *Job) compareWork(ctx context.Context, first, second buildstate.Tally) error {
	difference, found := buildstate.Compare(first, second)
	if !found {
		return nil
	}
	lasts, err := difference.Lasts(first, second, func() (buildstate.Tally, error) {
		_, err := j.buildOnce(ctx, nil)
		return j.tally(), err
	})
	switch s := &j.state; {
	case !lasts:
	case !difference.Repeats && s.mayBeEdited:
		s.warnings = append(s.warnings, warning.BuildState.Label(difference.String()))
	default:
		s.err = errors.New(difference.String())
	}
	return err
}

func (j *Job) tally() buildstate.Tally { return program.OutlineOf(j.play.Context()).Tally() }
