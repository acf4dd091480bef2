package converge_test

import (
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// service is the action of a handler that a check can ask about.
type service struct{ command.Action }

func (service) Fits() sh.Script { return "fits" }
func (service) Idle() sh.Script { return "idle" }

func TestHandlerIsPendingFromBeforeAChangeUntilItHasRun(t *testing.T) {
	play(t, []scenario{{
		rule:    "without a change it does not run",
		work:    steps{inSync("a", notifies("h")), handler("h")},
		trips:   "probe a h",
		results: "a ok, h ok",
	}, {
		rule:    "it runs once, in the chain of its changes",
		work:    steps{differs("a", notifies("h")), differs("b", notifies("h")), handler("h")},
		trips:   "probe a b h | mark h, apply a, mark h, apply b h",
		results: "a changed, b changed, h changed",
		shows:   fields{"h.Type": report.TypeHandler, "a.Type": report.TypeTask, "h.Leftover": nil, "h.Command.Line": "restart"},
	}, {
		rule:    "a second flush finds nothing to do",
		left:    "h",
		work:    steps{handler("h"), handler("h")},
		trips:   "probe h h | apply h, guard h",
		results: "h changed, h ok",
	}, {
		rule: "it stays pending after a failure, and says which task has notified it",
		work: steps{differs("a", notifies("h")), differs("b"), handler("h")},
		on:   incidents{"apply b": {fails}},
		run: func(w *world) {
			w.stage()
			w.expect("origin", w.machines["web1"].markers["h"].Origin.Task, "a")
		},
		results: "a changed, b failed, h skipped",
		err:     "...boom",
		pending: "h",
	}, {
		rule:    "the next run does it, and says why",
		left:    "h",
		work:    steps{inSync("a", notifies("h")), handler("h")},
		trips:   "probe a h | apply h",
		results: "a ok, h changed",
		shows:   fields{"h.Leftover.Task": "an earlier task", "h.Hint": ""},
	}, {
		rule:    "it is no leftover if this run notifies it too",
		left:    "h",
		work:    steps{differs("a", notifies("h")), handler("h")},
		results: "a changed, h changed",
		shows:   fields{"h.Leftover": nil},
	}, {
		rule:    "a leftover that fails says how to drop it",
		left:    "h",
		work:    steps{handler("h")},
		on:      incidents{"apply h": {fails}},
		results: "h failed",
		err:     "...boom",
		pending: "h",
		shows:   fields{"h.Hint": "...run: hrun handlers web1 --drop h"},
	}, {
		rule:    "one that is no longer needed is cleared, and counts as ok",
		left:    "h",
		work:    steps{handler("h")},
		on:      incidents{"probe h": {prints(program.Satisfied)}, "guard h": {prints(program.Satisfied)}},
		trips:   "probe h | apply h",
		results: "h ok",
	}, {
		rule:    "a change that does not count notifies nothing",
		work:    steps{script("a", finds(uncounted.Note), notifies("h")), handler("h")},
		trips:   "probe a h | apply a, guard h",
		results: "a ok, h ok",
	}, {
		rule:    "one that may count is recorded first",
		work:    steps{script("a", judged, finds(uncounted.Note), notifies("h")), handler("h")},
		trips:   "probe a h | mark h, apply a, stale h, probe h | apply h",
		results: "a changed, h changed",
	}, {
		rule: "its marker gets the time, and keeps the notes of an earlier run",
		left: "h",
		work: steps{differs("a", notifies("h"))},
		run: func(w *world) {
			w.stage()
			want := program.WithNotes(marker("h"), []string{"a note"})
			want.Origin = program.Origin{Time: w.began.UTC(), Task: "a", Stage: "main"}
			w.expect("marker", fmt.Sprintf("%#v", w.machines["web1"].markers["h"]), fmt.Sprintf("%#v", want))
		},
		results: "a changed",
		pending: "h",
	}})
}

func TestCheckPredictsHandlers(t *testing.T) {
	asked := handlerOf("h", program.Marker{Name: "h", Action: service{}})
	play(t, []scenario{{
		rule:    "a planned change plans its handler, once",
		check:   true,
		work:    steps{differs("a", notifies("h")), handler("other"), handler("h"), handler("h")},
		trips:   "probe a other h h",
		results: "a planned, other ok, h planned, h ok provisionally",
	}, {
		rule:    "the handler of a waiting task waits",
		check:   true,
		work:    steps{differs("a", unmodeled), differs("b", manages("a"), notifies("h")), handler("h"), handler("h")},
		results: "a planned, b waiting, h waiting, h ok provisionally",
	}, {
		rule:    "a change that does not count plans none",
		check:   true,
		work:    steps{differs("a", finds(uncounted.Note), notifies("h")), handler("h")},
		results: "a ok, h ok",
	}, {
		rule:    "a handler that the host cannot run fails if it is due",
		check:   true,
		work:    steps{differs("a", notifies("h")), asked},
		on:      incidents{"run fits": {fails}},
		results: "a planned, h failed",
		err:     "...h: boom",
	}, {
		rule:    "otherwise that does not matter",
		check:   true,
		work:    steps{asked},
		on:      incidents{"run fits": {fails}},
		trips:   "probe h, run fits",
		results: "h ok",
	}, {
		rule:    "an apply does not ask",
		work:    steps{asked},
		trips:   "probe h",
		results: "h ok",
	}, {
		rule:    "one that will have nothing to do is ok",
		check:   true,
		work:    steps{differs("a", notifies("h")), asked},
		on:      incidents{"run idle": {prints("it is stopped")}},
		results: "a planned, h ok",
	}, {
		rule:    "a script is certain to notify",
		check:   true,
		work:    steps{script("a", notifies("h")), handler("h")},
		results: "a planned, h planned provisionally",
	}})
}

func TestConditionalTaskRunsOnlyAfterItsTrigger(t *testing.T) {
	play(t, []scenario{{
		rule:    "without a change it is left alone",
		work:    steps{inSync("a", triggers("b")), differs("b", conditional)},
		trips:   "probe a b if",
		results: "a ok, b ok",
	}, {
		rule:    "it runs once that change is verified, and its marker is removed once it is",
		work:    steps{differs("a", triggers("b")), differs("b", conditional)},
		trips:   "probe a b if | mark condition of b, apply a, probe b if | apply b, probe if | apply if",
		results: "a changed, b changed",
	}, {
		rule:    "it shares the chain of a script",
		work:    steps{script("a", triggers("b")), script("b", conditional)},
		trips:   "probe a b if | mark condition of b, apply a b if",
		results: "a changed, b changed",
	}, {
		rule:    "an earlier run may have triggered it",
		left:    "condition of b",
		work:    steps{differs("b", conditional)},
		results: "b changed",
		shows:   fields{"b.Leftover.Task": "an earlier task"},
	}, {
		rule:    "it fails if its marker cannot be read",
		work:    steps{differs("b", conditional)},
		on:      incidents{"probe if": {fails}},
		trips:   "probe b if",
		results: "b failed",
		err:     "...boom",
	}, {
		rule:    "a check plans it",
		check:   true,
		work:    steps{differs("a", triggers("b")), differs("b", conditional), inSync("c")},
		results: "a planned, b planned, c ok",
	}, {
		rule:    "it waits if its trigger does",
		check:   true,
		work:    steps{differs("x", unmodeled), differs("a", manages("x"), triggers("b")), differs("b", conditional)},
		results: "x planned, a waiting, b waiting",
		shows:   fields{"b.Err": "it depends on the result of a"},
	}})
}

func warnOfLeftovers(w *world) {
	w.stage()
	w.fleet.WarnOfLeftovers()
}

func TestPendingHandlerThatTheRunLacksIsNamed(t *testing.T) {
	play(t, []scenario{{
		rule:    "one warning names all hosts",
		hosts:   "web1 web2",
		left:    "h, other",
		work:    steps{handler("h")},
		run:     warnOfLeftovers,
		results: "web1: h changed; web2: h changed",
		warns:   "web1, web2: handler other is pending ... run: hrun handlers web1,web2 --drop other",
		pending: "web1: other, web2: other",
	}, {
		rule:    "a check counts it as not checked",
		check:   true,
		left:    "other",
		work:    steps{inSync("a")},
		run:     warnOfLeftovers,
		results: "a ok, handler other skipped",
		warns:   "...--drop other",
		pending: "other",
		shows:   fields{"web1.Unchecked": 1, "web1.Skipped": 1, "handler other.Type": report.TypeHandler, "handler other.Unchecked": true},
	}, {
		rule:    "a recipe that has failed still knows its handlers",
		left:    "other",
		work:    steps{inSync("a")},
		on:      incidents{"probe a": {fails}},
		run:     warnOfLeftovers,
		results: "a failed",
		err:     "...boom",
		warns:   "...--drop other",
		pending: "other",
	}, {
		rule:    "a host that never had a marker lists nothing",
		work:    steps{inSync("a")},
		on:      incidents{"list": {prints("")}},
		run:     warnOfLeftovers,
		results: "a ok",
	}})
}

func TestFailedScriptCountsAsAChangeWithAWarning(t *testing.T) {
	const advice = "; for work that needs its success, use After"
	failure := incidents{"apply a": {fails}}
	play(t, []scenario{{
		rule:    "for a handler",
		work:    steps{script("a", ignored, notifies("h")), handler("h")},
		on:      failure,
		results: "a rescued, h changed",
		warns:   "a has failed, but counts as a change for handler h" + advice,
	}, {
		rule:    "for a conditional task",
		work:    steps{script("a", ignored, triggers("b")), script("b", conditional)},
		on:      failure,
		results: "a rescued, b changed",
		warns:   "a has failed, but counts as a change for the condition of b" + advice,
	}, {
		rule:    "without one if another change needs the handler",
		work:    steps{script("a", ignored, notifies("h")), differs("b", notifies("h")), handler("h")},
		on:      failure,
		results: "a rescued, b changed, h changed",
	}, {
		rule:    "or an earlier run does",
		left:    "h",
		work:    steps{script("a", ignored, notifies("h")), handler("h")},
		on:      failure,
		results: "a rescued, h changed",
	}})
}
