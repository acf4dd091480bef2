package engine

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
)

// A function of After runs after the build, so the build cannot read a field that it sets. Once such a
// [program.Setter] has run, the play is built again, with the function called at once on the same result.
//
// Invariant: if that gives other work, the run fails before its next stage.

// setters is what a run knows of them.
type setters struct {
	called  map[string]*program.Setter // by key
	results map[string]string          // by key: the facts for those that can be called again

	accepted stepid.Values // that the play has had without such calls
	expected stepid.Values // of its stages that have run, or are about to

	unbuildable bool // since a change of the control node
}

func settersOf(play *recipes.Play) []*program.Setter {
	return program.OutlineOf(play.Context()).Setters
}

// take notes the calls since the last time, and reports whether there were any. It returns the setters that
// cannot be called again, since they share a key and might get each other's results.
func (s *setters) take(all []*program.Setter) (called bool, ambiguous []*program.Setter) {
	if s.called == nil {
		s.called, s.results = map[string]*program.Setter{}, map[string]string{}
	}
	count, equal := countByKey(all), map[[2]string]int{}
	var repeatable []*program.Setter
	for _, setter := range all {
		r := setter.Got.Swap(nil)
		if r == nil {
			continue
		}
		called = true
		s.called[setter.Key] = setter
		if !setter.Repeatable {
			continue
		}
		repeatable = append(repeatable, setter)
		s.results[setter.Key] = r.Fact()
		equal[[2]string{setter.Key, r.Fact()}]++
		for key, nested := range setter.Nested.Range {
			s.results[key.(string)] = nested.(program.Result).Fact()
		}
	}
	for _, setter := range repeatable {
		if equal[[2]string{setter.Key, s.results[setter.Key]}] < count[setter.Key] {
			delete(s.results, setter.Key)
			ambiguous = append(ambiguous, setter)
		}
	}
	return called, ambiguous
}

func countByKey(all []*program.Setter) map[string]int {
	count := map[string]int{}
	for _, setter := range all {
		count[setter.Key]++
	}
	return count
}

// describe lists the fields that have been set, with their lines.
func (s *setters) describe() string {
	all := map[string]bool{}
	for _, setter := range s.called {
		all[setter.Field+" ("+setter.Caller.Short()+")"] = true
	}
	return strings.Join(slices.Sorted(maps.Keys(all)), ", ")
}

// valuesOf returns the values of a play's first stages. It calls no function of After.
func (b *builder) valuesOf(play *recipes.Play, stages int) stepid.Values {
	steps := stagesOf(play, 0, min(stages, len(play.Stages))).steps()
	for i := range steps {
		steps[i].Hidden = nil
	}
	values := stepid.Values{}
	values.Add(steps, b.run.started)
	return values
}

func (b *builder) accept(play *recipes.Play) {
	b.setters.accepted = b.setters.accepted.With(b.valuesOf(play, len(play.Stages)))
}

// settersBeforeStages checks a new build before its stages run.
func (b *builder) settersBeforeStages(ctx context.Context) error {
	if len(settersOf(b.last)) == 0 {
		return nil
	}
	b.accept(b.last)
	b.setters.expected = b.valuesOf(b.last, len(b.done))
	if len(b.setters.called) == 0 {
		return nil
	}
	err := b.checkSetters(ctx)
	b.endComparison()
	return err
}

// settersAfterStage checks the running build.
func (c *comparison) settersAfterStage(ctx context.Context) error {
	called, ambiguous := c.setters.take(settersOf(c.last))
	for _, s := range ambiguous {
		c.run.events.Warn(warning.AfterVariable.Labelf("%s: a function of After may set %s, which the build reads before that; "+
			"give its tasks different names, so that hrun can test whether that matters", s.Caller.Short(), s.Field))
	}
	changedLocally := len(c.changes) > 0
	if len(settersOf(c.last)) == 0 || c.outdated || !called && !changedLocally {
		return nil
	}
	c.accept(c.last) // a task may hold a pointer to the field
	switch {
	case !changedLocally:
	case !called:
		c.acceptLocalFiles()
	case c.probeForReads() || c.mayUseFiles(): // otherwise only a setter can have made a difference
		c.warnOfLastingValues(ctx)
		c.acceptLocalFiles()
	}
	return c.checkSetters(ctx)
}

// warnOfLastingValues warns if a step that has run is now built differently. The cause is either a local file, or
// a value that outlives its build, as in a package variable. No comparison can tell which.
func (c *comparison) warnOfLastingValues(ctx context.Context) {
	other, _ := c.lastingSetterDifference(ctx, nil) // see [builder.acceptLocalFiles] for an error
	other = other.FromLinesOf(c.valuesOf(c.last, c.at+1))
	if len(other) == 0 {
		return
	}
	play, err := c.buildToCompare(c.facts)
	if err != nil {
		return
	}
	other = other.Within(c.valuesOf(play, c.at+1)) // a step that is gone may have made its file
	if len(other) > 0 {
		c.run.events.Warn(warning.AfterVariable.Labelf("%s is built differently now that a function of After has set %s; unless a local file is the cause, "+
			"add that work inside the function, or use Play.Result in a later stage", other.Step(), c.setters.describe()))
	}
}

// acceptLocalFiles leaves what has changed with the control node, and any error, to [comparison].
func (b *builder) acceptLocalFiles() {
	play, err := b.buildToCompare(b.facts)
	b.setters.unbuildable = err != nil
	if err != nil {
		return
	}
	b.accept(play)
	b.setters.expected = b.setters.expected.FromLinesOf(b.valuesOf(play, len(play.Stages)))
}

func (b *builder) checkSetters(ctx context.Context) error {
	if len(b.setters.called) == 0 {
		return nil
	}
	other, failure := b.lastingSetterDifference(ctx, nil) // a field may outlive its build, and a list would grow with each call
	if failure != nil {                                   // a recipe may demand that its results start empty
		b.run.events.Warn(warning.AfterVariable.Labelf("the recipe would fail with the value that a function of After has given %s; "+
			"to make the run fail, return the error from that function", b.setters.describe()))
		return nil
	}
	if len(other) == 0 && len(b.setters.results) > 0 {
		other, failure = b.lastingSetterDifference(ctx, b.setters.results)
	}
	_, _ = b.buildToCompare(b.facts) // a job keeps its last build and the facts of that
	const hint = "unless a local file was edited meanwhile, add that work inside the function, or use Play.Result in a later stage"
	switch {
	case ctx.Err() != nil:
	case failure != nil:
		return fmt.Errorf("the recipe fails now that a function of After has set %s; %s: %w", b.setters.describe(), hint, failure)
	case len(other) > 0:
		return fmt.Errorf("%s is out of date: it is built differently now that a function of After has set %s; %s", other.Step(), b.setters.describe(), hint)
	}
	return nil
}

// lastingSetterDifference returns a difference or an error only if every build has it.
func (b *builder) lastingSetterDifference(ctx context.Context, results map[string]string) (stepid.Values, error) {
	other, failure := b.setterDifference(results)
	if len(other) == 0 && failure == nil {
		return nil, nil
	}
	for range stepid.Confirmations(ctx) {
		again, err := b.setterDifference(results)
		other = other.Within(again)
		if len(other) == 0 && (failure == nil || err == nil) {
			return nil, nil
		}
	}
	return other, failure
}

// setterDifference returns what is new or gone in a build that calls the setters with the results.
func (b *builder) setterDifference(results map[string]string) (stepid.Values, error) {
	s := &b.setters
	known := maps.Clone(b.facts)
	known[program.PastHost] = map[string]string{}
	maps.Copy(known[program.PastHost], results)
	maps.Copy(known[program.PastHost], b.facts[program.PastHost])
	play, err := b.buildToCompare(known)
	if errors.Is(err, fs.ErrNotExist) || err != nil && s.unbuildable { // a stage may have removed a file
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	count := countByKey(settersOf(play))
	for key := range s.called {
		if count[key] == 0 { // the recipe asks only as long as the field is empty
			return nil, nil
		}
	}
	gone := s.expected.Without(s.expected.FromLinesOf(b.valuesOf(play, len(play.Stages))))
	end := len(b.done)
	if len(b.last.Needs()) == 0 { // no later build will add the stages that are new
		end = len(play.Stages)
	}
	return b.valuesOf(play, end).Without(s.accepted).With(gone), nil
}
