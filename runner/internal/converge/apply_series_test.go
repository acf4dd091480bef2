package converge_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"
)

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
