package recipestest

import (
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/internal/kept"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/buildstate"
	"github.com/hrun-dev/hrun/recipes"
)

// checkedBuild returns the first build, or the error that a run has for state in Build; see package [buildstate].
//
// It only builds again if the recipes have changed their fields, since those changes can be taken back. A test may
// count any other effect, such as the calls of a closure.
func checkedBuild(rs []recipes.Recipe, build func() (*recipes.Play, error)) (*recipes.Play, error) {
	var watched []any
	for _, r := range rs {
		watched = append(watched, r)
	}
	var fields kept.Guard
	fields.Watch(watched)
	play, err := build()
	if err != nil {
		return nil, err
	}
	fields.Observe()
	if fields.Collected() {
		fields.Isolate(func() { err = compareBuilds(play, build) })
	}
	return play, err
}

func compareBuilds(first *recipes.Play, build func() (*recipes.Play, error)) error {
	c := buildstate.Comparison{First: tallyOf(first)}
	c.Build = func() (buildstate.Tally, error) {
		play, err := build()
		if err != nil {
			return nil, fmt.Errorf("a later call of Build fails: %w; %s", err, buildstate.Hint)
		}
		return tallyOf(play), nil
	}
	var err error
	c.Second, err = c.Build()
	if err != nil {
		return err
	}
	found, err := c.Difference()
	if found != nil && found.Certain {
		return errors.New(found.String())
	}
	return err
}

func tallyOf(play *recipes.Play) buildstate.Tally { return program.OutlineOf(play.Context()).Tally() }
