package converge_test

import (
	"io"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// gather asks web1 for facts, and expects the names of those that it gets.
func gather(names string, independent bool, want string) func(*world) {
	return func(w *world) {
		var needs []recipes.Need
		for name := range strings.FieldsSeq(names) {
			needs = append(needs, recipes.Need{Name: name, Probe: sh.Script(name)})
		}
		facts := w.host("web1").Gather(w.ctx, needs, independent)
		w.expect("facts", strings.Join(slices.Sorted(maps.Keys(facts["web1"])), " "), want)
	}
}

func TestFactsAreGatheredInOneRoundTrip(t *testing.T) {
	play(t, []scenario{{
		rule:    "a fact that fails is reported like a task, and the others are kept",
		on:      incidents{"run b": {fails}},
		run:     gather("a b c", false, "a c"),
		trips:   "run a b c",
		results: "fact b failed",
		err:     "web1: facts: fact b: ...boom",
		shows:   fields{"web1.Failed": 1, "fact b.Stderr": "boom", "fact b.ID": program.RestOfHost},
	}, {
		rule:  "after a lost connection only the rest is asked for",
		on:    incidents{"run b": {disconnects}},
		run:   gather("a b", false, "a b"),
		trips: "run a b | run b",
	}, {
		rule:    "a timeout ends it",
		on:      incidents{"run a": {hangs}},
		run:     gather("a b", false, ""),
		results: "fact a failed",
		err:     "...30s...",
		took:    30 * time.Second,
	}, {
		rule:    "independent facts go on until three in a row have timed out",
		config:  converge.Config{TaskTimeout: time.Second},
		on:      incidents{"run x": always(hangs)},
		run:     gather("x x a x x x b", true, "a"),
		trips:   "run x | run x | run a x | run x | run x",
		results: "fact x failed...",
		err:     "...1s...",
		took:    5 * time.Second,
	}, {
		rule: "a host whose fact is rejected fails once, and is not asked again",
		run: func(w *world) {
			for range 2 {
				w.host("web1").RejectFact(w.ctx, recipes.Need{Name: "a", Refused: io.EOF})
			}
			gather("a", false, "")(w)
		},
		trips:   "none",
		results: "fact a failed",
		err:     "...fact a: EOF",
	}, {
		rule:  "the results of named tasks are facts, unless a check cannot know them",
		check: true,
		work:  steps{differs("a", named), script("b", named)},
		run: func(w *world) {
			w.stage()
			known, unknown := w.host("web1").StepResults()
			w.expect("known", known, map[string]string{"a": program.Result{Changed: true}.Fact()})
			w.expect("unknown", unknown, "[b]")
			w.host("web1").PostponeFact(recipes.Need{Name: "b", All: true})
		},
		results: "a planned, b planned, stages after b waiting",
		shows:   fields{"stages after b.ID": program.RestOfPlay, "stages after b.Err": "it depends on the result of b"},
	}})
}
