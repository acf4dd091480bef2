package engine

import (
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/identity"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
)

// values is a set of the data in some steps, each with the step's description.
type values map[datum]string

type datum struct{ host, line, text string }

// add takes each field apart, and also without times, so that one that follows the clock hides no other.
func (v values) add(steps []identity.Step) {
	for _, s := range steps {
		if s.Hidden != nil {
			s.Content = s.Hidden()
		}
		description := s.Title + " on " + s.Host
		if s.Line != "" {
			description = s.Line + ": " + description
		}
		for _, text := range slices.Concat(s.Texts, s.Timeless().Texts, []string{s.Sum()}) {
			v[datum{s.Host, s.Line, text}] = description
		}
	}
}

func (v values) without(other values) values {
	left := maps.Clone(v)
	maps.DeleteFunc(left, func(key datum, _ string) bool { return other[key] != "" })
	return left
}

func (v values) within(other values) values { return v.without(v.without(other)) }

func (v values) with(other values) values {
	both := maps.Clone(v)
	maps.Copy(both, other)
	return both
}

// fromLinesOf returns the values of the lines that also have some in other, for the same host.
func (v values) fromLinesOf(other values) values {
	lines := map[[2]string]bool{}
	for key := range other {
		lines[[2]string{key.host, key.line}] = true
	}
	left := maps.Clone(v)
	maps.DeleteFunc(left, func(key datum, _ string) bool { return !lines[[2]string{key.host, key.line}] })
	return left
}

// step describes one of the steps. There must be one.
func (v values) step() string { return slices.Min(slices.Collect(maps.Values(v))) }

// stepsOf returns the steps of a stage, including those around its rolling updates.
func stepsOf(play *recipes.Play, stage int) []identity.Step {
	steps := program.OutlineOf(play.Context()).Steps(stage)
	if !play.Stages[stage].Rolls() {
		return steps
	}
	for _, segment := range program.Unwrap(play.Stages[stage].Handle()) {
		for host, part := range segment.Parts {
			for s := range program.Walk(slices.Concat(part.Before, part.After, part.Gate)...) {
				steps = append(steps, identity.Step{Host: host, Title: s.Title, Content: identity.Of(s.Task)})
			}
		}
	}
	return steps
}
