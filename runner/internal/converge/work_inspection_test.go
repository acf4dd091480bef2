package converge_test

import (
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/tasks"
)

func inspect(w *world) { w.each((*converge.Part).Inspect, w.parts()...) }

// inspectAfter runs the stage, and then inspects more work.
func inspectAfter(work ...*program.Step) func(*world) {
	return func(w *world) {
		w.stage()
		w.work = work
		inspect(w)
	}
}

// jointTask proves nothing unless it is in sync on all hosts.
type jointTask struct{ tasks.Task }

func (jointTask) Joint() {}

func TestReadOnlyStageEvaluatesAllAndAppliesNothing(t *testing.T) {
	unless := func(t tasks.Task) option { return func(s *program.Step) { s.Query.Unless = t } }
	play(t, []scenario{{
		rule: "a task that differs has failed, but the host only fails afterwards",
		work: steps{differs("a"), barrier("x"), inSync("b"), differs("c", ignored), differs("d")},
		on:   incidents{"probe d": {prints("missing")}},
		run: func(w *world) {
			inspect(w)
			h := w.host("web1")
			w.expect("failed before", h.Failed(), false)
			w.expect("problems", h.Outcome.Problems(), 2)
			h.Outcome.EnforceFindings()
			w.expect("failed", h.Failed(), true)
		},
		trips:   "probe a b c d",
		results: "a failed, b ok, c rescued, d failed",
		err:     "web1: main: a: ...; web1: main: d: something is missing",
		shows:   fields{"a.Steps.0.Was": "old", "d.Steps": "[]"},
	}, {
		rule:    "only the tasks that fail are tried again",
		config:  converge.Config{Tries: 3},
		work:    steps{differs("a"), inSync("b"), inSync("c")},
		on:      incidents{"probe b": {fails}},
		run:     inspect,
		trips:   "probe a b c | probe a b | probe a",
		results: "a failed, b ok, c ok",
		err:     "web1: main: a: ...",
		took:    3 * time.Second,
	}, {
		rule:    "a probe that hangs does not end it",
		work:    steps{inSync("a"), inSync("b")},
		on:      incidents{"probe a": {hangs}},
		run:     inspect,
		results: "a failed, b ok",
		err:     "...1m...",
		took:    time.Minute,
	}, {
		rule:    "a pending handler fails, unless it is no longer needed",
		left:    "g, h",
		work:    steps{handler("g"), handler("h")},
		on:      incidents{"probe g": {prints(program.Satisfied)}},
		run:     inspect,
		results: "g ok, h failed",
		err:     "web1: main: h: ...",
		pending: "g, h",
	}, {
		rule:    "delegated and deferred tasks are asked again for each try",
		config:  converge.Config{Tries: 2},
		work:    steps{inSync("a", delegatedTo("lb")), deferred("b", "db")},
		on:      incidents{"probe a": {fails}, "run token": {prints("wrong")}},
		run:     inspect,
		trips:   "db: run token | probe b | lb: probe a | db: run token | probe b | lb: probe a",
		results: "a ok, b ok",
		took:    time.Second,
	}, {
		rule:    "their hosts may be down",
		work:    steps{inSync("a", delegatedTo("lb")), deferred("b", "db")},
		on:      incidents{"lb: connect": {isDown}, "db: connect": {isDown}},
		run:     inspect,
		results: "lb: host unreachable; a failed, b failed",
		err:     "...a: lb: no route; ...asking db...",
	}, {
		rule:    "nobody is asked if the task's shortcut is in sync",
		work:    steps{deferred("a", "db", unless(jointTask{inSync("u").Task}))},
		run:     inspect,
		trips:   "probe a",
		results: "a ok",
	}, {
		rule:    "otherwise they are",
		work:    steps{deferred("a", "db", unless(differs("u").Task))},
		run:     inspect,
		trips:   "probe a | db: run token | probe a",
		results: "a ok",
	}, {
		rule:    "a shortcut that needs all hosts is of no use under a limit",
		config:  converge.Config{Limit: onlyWeb1},
		work:    steps{deferred("a", "db", unless(jointTask{inSync("u").Task}))},
		run:     inspect,
		trips:   "db: run token | probe a",
		results: "a ok",
		warns:   "...read-only: db",
	}, {
		rule:    "a branch is followed, unless its task has failed",
		work:    steps{differs("a", named, ignored), ifChanged("a", nil, inSync("no")), differs("b", named), brokenBranch("b")},
		run:     inspect,
		results: "a rescued, b failed, branch skipped, no ok",
		err:     "web1: main: b: ...",
	}, {
		rule:    "the error of a branch is a finding",
		work:    steps{inSync("a", named), brokenBranch("a")},
		run:     inspect,
		results: "a ok, branch failed",
		err:     "...no way",
	}, {
		rule:    "after a planned script, a task that differs waits, and so does its branch",
		check:   true,
		work:    steps{script("x")},
		run:     inspectAfter(differs("a", named), brokenBranch("a")),
		results: "x planned, a waiting, branch waiting",
	}, {
		rule:  "so does a host that does not exist yet",
		check: true,
		work:  steps{inSync("a")},
		run: func(w *world) {
			w.host("web1").MarkAbsent("create")
			inspect(w)
		},
		trips:   "none",
		results: "a waiting",
	}, {
		rule:    "a shortcut that cannot be probed proves nothing",
		work:    steps{deferred("a", "db", unless(inSync("u").Task))},
		on:      incidents{"probe a": {fails}},
		run:     inspect,
		trips:   "probe a | db: run token | probe a",
		results: "a ok",
	}, {
		rule:    "a panic is not tried again",
		work:    steps{inSync("a", tries(2))},
		on:      incidents{"probe a": {prints("panic")}},
		run:     inspect,
		results: "a failed",
		err:     "...a bug...",
	}, {
		rule: "the work of a branch takes no lock, and has results",
		work: steps{barrier("x"), ifChanged("none", nil, inSync("a", delegatedTo("lb")))},
		run: func(w *world) {
			parts := w.parts()
			w.each((*converge.Part).Inspect, parts...)
			parts[0].RequireResults()
			w.expect("locked", w.host("lb").Lock.Held(), false)
		},
		results: "a ok",
	}, {
		rule:    "a task whose condition is not met asks nobody",
		work:    steps{differs("a", delegatedTo("lb"), conditional), deferred("b", "db", conditional)},
		run:     inspect,
		trips:   "probe if if",
		results: "a ok, b ok",
	}, {
		rule:    "a task in sync is not built again when another is tried again",
		work:    steps{deferred("a", "db"), inSync("b", delegatedTo("lb")), inSync("c", tries(2))},
		on:      incidents{"probe c": {fails}},
		run:     inspect,
		trips:   "db: run token | probe a c | lb: probe b | probe c",
		results: "a ok, b ok, c ok",
		took:    time.Second,
	}, {
		rule:  "a task waits for a delegate that does not exist yet",
		check: true,
		work:  steps{differs("x")},
		run: func(w *world) {
			w.host("lb").MarkAbsent("create")
			inspectAfter(inSync("a", delegatedTo("lb")))(w)
		},
		results: "x planned, a waiting",
	}})
}
