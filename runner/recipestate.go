package runner

import (
	"cmp"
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
	variables       []buildstate.Variable

	mayBeEdited bool // see [buildstate.Comparison]
	mayUseState bool // the first two builds differ, or lack some work

	// Every later build repeats these.
	warning string
	err     error
}

// warnings returns those of a build.
func (s *recipeState) warnings() (all []string) {
	if s.warning != "" {
		all = append(all, s.warning)
	}
	if !s.mayUseState {
		return all
	}
	for _, v := range s.variables {
		all = append(all, warning.BuildState.Labelf("%s: each call of Build adds to the variable %s, so tasks may get other values than after one call; %s",
			v.Place, v.Name, buildstate.Hint))
	}
	return all
}

func (s *recipeState) start(rs []recipes.Recipe) {
	for _, r := range rs {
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
		s.mayUseState = len(j.play.Needs()) > 0 || program.OutlineOf(j.play.Context()).Hides() || !buildstate.Same(first, second)
		s.compareFields()
		return j.compareWork(ctx, first, second)
	}
	return nil
}

func (s *recipeState) compareFields() {
	growing := buildstate.Growing(s.before, s.between, buildstate.SizesOf(s.recipes))
	if len(growing) > 0 && s.mayUseState {
		s.warning = warning.BuildState.Labelf("each call of Build adds to the recipe's field %s, so tasks may get other values than after one call; %s",
			strings.Join(growing, " and "), buildstate.Hint)
	}
}

func (j *Job) compareWork(ctx context.Context, first, second buildstate.Tally) error {
	s := &j.state
	build := func() (buildstate.Tally, error) {
		_, err := j.buildOnce(ctx, nil)
		return j.tally(), cmp.Or(err, ctx.Err())
	}
	found, err := buildstate.Comparison{
		First: first, Second: second, Build: build,
		MayBeEdited: s.mayBeEdited, Unfinished: len(j.play.Needs()) > 0,
		Strict: func() bool { return j.request.refuses(warning.BuildState) },
	}.Difference()
	switch {
	case found == nil:
	case found.Symptom == buildstate.SeemsToCount && (s.warning != "" || len(s.variables) > 0): // those name the counter
	case found.Certain:
		s.err = errors.New(j.request.mask.Text(found.String())) // the engine gets no play, and so lacks its secrets
	default:
		s.warning = warning.BuildState.Label(found.String()) // it replaces the vaguer one of compareFields
	}
	return err
}

func (j *Job) tally() buildstate.Tally { return program.OutlineOf(j.play.Context()).Tally() }
