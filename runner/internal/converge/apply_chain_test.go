package converge_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/tasks"
)

func TestChangesShareARoundTrip(t *testing.T) {
	play(t, []scenario{{
		rule:    "a host in sync is only probed",
		work:    steps{inSync("a"), inSync("b")},
		trips:   "probe a b",
		results: "a ok, b ok",
		shows:   fields{"web1.OK": 2, "web1.Trips": 1},
	}, {
		rule:    "tasks in sync after the first change are guarded",
		work:    steps{inSync("a"), differs("b"), inSync("c"), differs("d"), inSync("e")},
		trips:   "probe a b c d e | apply b, guard c, apply d, guard e",
		results: "a ok, b changed, c ok, d changed, e ok",
		shows:   fields{"web1.OK": 3, "web1.Changed": 2},
	}, {
		rule:    "without lookahead each task goes alone",
		config:  converge.Config{NoLookahead: true},
		work:    steps{differs("a"), differs("b")},
		trips:   "probe a | apply a | probe b | apply b",
		results: "a changed, b changed",
	}, {
		rule:    "the host can verify scripts, so anything may follow them",
		work:    steps{script("a"), script("b"), differs("c")},
		trips:   "probe a b c | apply a b c",
		results: "a changed, b changed, c changed",
	}, {
		rule:    "a script waits until hrun has verified the change before it",
		work:    steps{differs("a"), script("b")},
		trips:   "probe a b | apply a, probe b | apply b",
		results: "a changed, b changed",
	}, {
		rule:    "a change whose failure the recipe handles is kept apart from others",
		work:    steps{differs("a"), differs("b", ignored), inSync("c"), differs("d")},
		trips:   "probe a b c d | apply a, probe b c d | apply b, guard c, probe d | apply d",
		results: "a changed, b changed, c ok, d changed",
	}, {
		rule:    "an upload starts a new chain",
		work:    steps{differs("a"), differs("b", uploads), differs("c")},
		trips:   "probe a b c | apply a, probe b c | apply b c",
		results: "a changed, b changed, c changed",
	}, {
		rule:    "a second write to a file starts a new chain",
		work:    steps{differs("a", writes("/x")), differs("b", writes("/y")), differs("c", writes("/x"))},
		trips:   "probe a b c | apply a b, probe c | apply c",
		results: "a changed, b changed, c changed",
	}, {
		rule:    "a reboot ends the chain",
		work:    steps{differs("a", reboots), differs("b")},
		trips:   "probe a b | apply a, probe b | apply b",
		results: "a changed, b changed",
	}, {
		rule:    "a task that cannot be planned is probed again after the changes before it",
		work:    steps{differs("a"), differs("b")},
		on:      incidents{"probe b": {prints("missing")}},
		trips:   "probe a b | apply a, probe b | apply b",
		results: "a changed, b changed",
	}, {
		rule:    "so is one whose probe has failed",
		work:    steps{differs("a"), differs("b")},
		on:      incidents{"probe b": {fails}},
		trips:   "probe a b | apply a, probe b | apply b",
		results: "a changed, b changed",
	}, {
		rule:    "one that knows what its probe will print joins the chain",
		work:    steps{differs("a"), differs("b", expectsOld)},
		on:      incidents{"probe b": {prints("missing")}},
		trips:   "probe a b | apply a b",
		results: "a changed, b changed",
		shows:   fields{"b.Steps.0.Was": "old"},
	}, {
		rule:    "one with a final error does not",
		work:    steps{differs("a"), differs("b", expectsOld)},
		on:      incidents{"probe b": {prints("hopeless")}},
		trips:   "probe a b | apply a, probe b | apply b",
		results: "a changed, b changed",
	}})
}

func TestChangeRunsOnlyOnTheStateThatItWasPlannedFrom(t *testing.T) {
	play(t, []scenario{{
		rule:    "a task is planned again if an earlier change has altered its state",
		work:    steps{differs("a"), differs("b")},
		on:      incidents{"apply a": {sets("b", "other")}},
		trips:   "probe a b | apply a, stale b, probe b | apply b",
		results: "a changed, b changed",
		shows:   fields{"b.Steps.0.Was": "other"},
	}, {
		rule:    "it is ok if that change has done its work",
		work:    steps{differs("a"), differs("b", manages("a"))},
		trips:   "probe a b | apply a, stale b, probe b",
		results: "a changed, b ok",
	}, {
		rule:    "a task that was in sync is changed if it no longer is",
		work:    steps{differs("a"), inSync("b", manages("a"))},
		trips:   "probe a b | apply a, stale b, probe b | apply b",
		results: "a changed, b changed",
	}, {
		rule:    "a guard may fail four times in a row",
		work:    steps{differs("a")},
		on:      incidents{"guard a": times(4, prints("other"))},
		results: "a changed",
	}, {
		rule:    "the fifth time fails the task",
		work:    steps{differs("a")},
		on:      incidents{"guard a": times(5, prints("other"))},
		results: "a failed",
		err:     "...a: the probe's output keeps changing",
	}, {
		rule:    "a guard that holds restarts that count",
		work:    steps{differs("a", tries(2))},
		on:      incidents{"guard a": {fails, fails, fails, works, fails, fails, fails}, "apply a": {fails}},
		results: "a changed",
		took:    time.Second,
	}, {
		rule:    "a guard that hangs fails its task",
		work:    steps{differs("a"), differs("b")},
		on:      incidents{"guard b": {hangs}},
		trips:   "probe a b | apply a, stale b",
		results: "a changed, b failed",
		err:     "...b: ...1m...",
		took:    time.Minute,
	}})
}

func TestChangeIsDoneOnlyOnceItIsVerified(t *testing.T) {
	play(t, []scenario{{
		rule:    "a script that succeeds without effect fails its task",
		work:    steps{differs("a"), differs("b")},
		on:      incidents{"apply a": {both(hasNoEffect, prints("done"))}},
		trips:   "probe a b | apply a",
		results: "a failed, b skipped",
		err:     "...a: ...still...",
		shows:   fields{"a.Stdout": "done", "web1.Failed": 1, "web1.Skipped": 1},
	}, {
		rule:    "after a wrong effect the host has gone on, and later tasks keep their results",
		work:    steps{differs("a"), differs("b"), differs("c")},
		on:      incidents{"verify a": {prints("wrong")}, "apply c": {fails}},
		trips:   "probe a b c | apply a b c",
		results: "b changed, a failed, c failed",
		err:     "web1: main: a: ...",
		shows:   fields{"c.Err": "...boom"},
	}, {
		rule:    "a probe that fails afterwards fails the task",
		work:    steps{differs("a")},
		on:      incidents{"verify a": {fails}},
		results: "a failed",
		err:     "...after applying it: ...boom",
	}, {
		rule:    "so does one that hangs",
		work:    steps{differs("a")},
		on:      incidents{"verify a": {hangs}},
		results: "a failed",
		err:     "web1: main: a: script ...1m...",
		took:    time.Minute,
	}, {
		rule:    "a failed script ends the chain, after the tasks whose guards have held",
		work:    steps{differs("a"), inSync("b"), differs("c"), inSync("d")},
		on:      incidents{"apply c": {fails}},
		trips:   "probe a b c d | apply a, guard b, apply c",
		results: "a changed, b ok, c failed, d skipped",
		err:     "...c: ...boom",
		shows:   fields{"c.Stderr": "boom", "c.Tries": 1},
	}})
}

func TestNothingIsSentWithoutAValidPlan(t *testing.T) {
	play(t, []scenario{{
		rule:    "a failed probe never reaches the plan",
		work:    steps{inSync("a"), differs("b")},
		on:      incidents{"probe a": {fails}},
		trips:   "probe a b",
		results: "a failed, b skipped",
		err:     "...boom",
	}, {
		rule:    "the steps that come with an error are not shown",
		work:    steps{differs("a", finds("half of it"))},
		on:      incidents{"probe a": {prints("missing")}},
		trips:   "probe a",
		results: "a failed",
		err:     "...something is missing",
		shows:   fields{"a.Steps": "[]", "a.Found": "half of it"},
	}, {
		rule:    "a step needs a script",
		work:    steps{differs("a", withStep(func(s *tasks.Step) { s.Do = "" }))},
		trips:   "probe a",
		results: "a failed",
		err:     "...invalid plan...",
	}, {
		rule:    "a panic fails the task, even if failures are ignored",
		work:    steps{differs("a", ignored), differs("b")},
		on:      incidents{"probe a": {prints("panic")}},
		trips:   "probe a b",
		results: "a failed, b skipped",
		err:     "...a bug...",
	}, {
		rule:    "a simulation may supply the plan",
		config:  converge.Config{FallbackPlan: func(_, _ string, c tasks.Change, _ error) (tasks.Change, error) { return c, nil }},
		work:    steps{differs("a")},
		on:      incidents{"probe a": {prints("missing")}, "guard a": {prints("missing")}},
		trips:   "probe a | apply a",
		results: "a changed",
	}})
}

// inSeries runs the stage, and expects which tasks were last sent as part of a series.
func inSeries(want string) func(*world) {
	return func(w *world) {
		w.stage()
		titles := slices.DeleteFunc(slices.Sorted(maps.Keys(w.links)), func(title string) bool { return !w.links[title].InSeries() })
		w.expect("in a series", strings.Join(titles, " "), want)
	}
}

func TestSeriesIsNotTriedForever(t *testing.T) {
	files := steps{differs("a", writes("/etc/a")), differs("b", writes("/etc/b")), differs("c", writes("/opt/c"))}
	play(t, []scenario{{
		rule:    "files are written as a series",
		work:    files,
		run:     inSeries("a b c"),
		results: "a changed, b changed, c changed",
	}, {
		rule:    "if it declines for no visible reason, the files of that directory use their own scripts",
		work:    files,
		on:      incidents{"guard a": {fails}},
		run:     inSeries("c"),
		results: "a changed, b changed, c changed",
	}, {
		rule:    "if a file has changed, a new plan gets another chance",
		work:    files,
		on:      incidents{"guard a": {both(fails, sets("b", "other"))}},
		run:     inSeries("a b c"),
		results: "a changed, b changed, c changed",
	}, {
		rule:    "a file that has changed twice uses its own script",
		work:    files,
		on:      incidents{"guard a": {both(fails, sets("b", "other")), both(fails, sets("b", "third"))}},
		run:     inSeries("a c"),
		results: "a changed, b changed, c changed",
	}, {
		rule:    "after a timeout each file gets its own time",
		work:    files,
		on:      incidents{"guard a": {hangs}},
		run:     inSeries(""),
		results: "a changed, b changed, c changed",
		took:    time.Minute,
	}})
}

func TestFileThatMayHaveBeenWrittenIsNeverUnchanged(t *testing.T) {
	play(t, []scenario{{
		rule:    "it counts as changed if it is in sync after a lost connection",
		work:    steps{differs("a", writes("/a")), differs("b")},
		on:      incidents{"send": {works, both(disconnects, both(sets("a", "new"), sets("b", "new")))}},
		results: "a changed, b ok",
	}, {
		rule:    "one that a failure has kept from being written does not",
		work:    steps{differs("a", tries(2)), differs("b", writes("/b"))},
		on:      incidents{"apply a": {both(fails, sets("b", "new"))}},
		results: "a changed, b ok",
		took:    time.Second,
	}, {
		rule:    "one that is known to be written fails if it cannot be verified",
		work:    steps{differs("a", writes("/a"))},
		on:      incidents{"verify a": {disconnects}},
		results: "a failed, host lost",
		err:     "...connection reset",
	}})
}
