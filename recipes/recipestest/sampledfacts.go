package recipestest

import (
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
)

// sampledFacts are the facts that a play itself changes; see [program.FactSampler].
type sampledFacts struct {
	samples map[string]map[string]program.FactSample // by host and name
	printed recipes.Facts                            // only changes between runs
	stale   bool                                     // the play was built before the last change
}

func newSampledFacts() sampledFacts {
	return sampledFacts{samples: map[string]map[string]program.FactSample{}, printed: recipes.Facts{}}
}

func (f *sampledFacts) add(host string, sample program.FactSample) {
	if f.samples[host] == nil {
		f.samples[host] = map[string]program.FactSample{}
	}
	f.samples[host][sample.Name] = sample
}

func (f *sampledFacts) succeeded(host, task string) {
	for name, sample := range f.samples[host] {
		text, changes := sample.After[task]
		if changes {
			f.printed.Add(host, name, text)
			f.stale = true
		}
	}
}

// follow takes note of what a run has left.
func (f *sampledFacts) follow(run []turn) {
	for _, t := range run {
		for _, handle := range t.outcomes {
			if out := handle.Value(); out.result == report.OK || out.result == report.Changed {
				f.succeeded(t.host, out.title)
			}
		}
	}
}

// leftBy returns the facts after a run of the play in which nothing fails.
func (f *sampledFacts) leftBy(play *recipes.Play) recipes.Facts {
	for host, part := range partsOf(play) {
		for s := range stepsOf(part) {
			f.succeeded(host, s.Title)
		}
	}
	return f.printed
}

// refresh builds the play again if its facts have changed, as a real run would. It ends the test if one is unknown.
func (w *World) refresh() {
	w.t.Helper()
	if !w.facts.stale || len(w.facts.samples) == 0 {
		return
	}
	for _, host := range slices.Sorted(maps.Keys(w.facts.printed)) {
		for name, text := range w.facts.printed[host] {
			if text == "" {
				w.t.Fatalf("host %s: cannot simulate another run: the last Apply has failed at a point where the fact %q is unknown, "+
					"and the recipe depends on it; test this with package containertest", host, name)
			}
		}
	}
	play, err := program.RebuildOf[*recipes.Play](program.BuildOf(w.play.Context()))(w.facts.printed)
	if err != nil {
		w.t.Fatal(err)
	}
	w.facts.stale = false
	w.adopt(play)
}
