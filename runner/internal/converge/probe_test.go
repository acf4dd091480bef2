package converge_test

import (
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
)

// thenStage returns a run in which web1 has a second stage.
func thenStage(work ...*program.Step) func(*world) {
	return func(w *world) {
		first := w.parts()
		second := w.add("web1", program.Part{Work: work})
		w.each(complete, first...)
		w.each(complete, second)
	}
}

func TestFirstRoundTripProbesAllStages(t *testing.T) {
	play(t, []scenario{{
		rule:    "a run with nothing to do needs no other",
		work:    steps{inSync("a")},
		run:     thenStage(inSync("b")),
		trips:   "probe a b",
		results: "a ok, b ok",
	}, {
		rule:    "a change outdates those probes",
		work:    steps{differs("a")},
		run:     thenStage(inSync("b")),
		trips:   "probe a b | apply a | probe b",
		results: "a changed, b ok",
	}, {
		rule:    "so does a change of another host in an earlier stage",
		hosts:   "web1 web2",
		work:    steps{inSync("a")},
		workOf:  map[string]steps{"web2": {differs("x")}},
		run:     thenStage(inSync("b")),
		trips:   "web1: probe a b & web2: probe x | web2: apply x | web1: probe b",
		results: "web1: a ok, b ok; web2: x changed",
	}, {
		rule: "the work of a standby is left out",
		work: steps{inSync("a")},
		run: func(w *world) {
			h := w.host("web1")
			h.Add("later", 0, program.Part{Work: steps{differs("b")}}, true)
			w.expect("on demand", h.OnDemand(), true)
			w.stage()
			w.expect("on demand with work of its own", h.OnDemand(), false)
		},
		trips:   "probe a",
		results: "a ok",
	}, {
		rule:   "a host with a flow, or with any task of its own, is locked in advance",
		hosts:  "web1 web2",
		workOf: map[string]steps{"web1": {playbook()}, "web2": {inSync("a"), deferred("b", "db")}},
		run: func(w *world) {
			for _, p := range w.parts() {
				w.expect("on demand", p.Host.OnDemand(), false)
			}
			w.expect("the source is part of the run", w.fleet.Lookup("db") != nil, true)
		},
	}})
}

func TestHostThatHangsIsNotProbedForLong(t *testing.T) {
	play(t, []scenario{{
		rule:    "the first timeout fails it",
		work:    steps{inSync("a"), inSync("b")},
		on:      incidents{"probe a": {hangs}},
		trips:   "probe a",
		results: "a failed, b skipped",
		err:     "...1m...",
		took:    time.Minute,
	}, {
		rule:    "a task may have a timeout of its own",
		work:    steps{inSync("a", func(s *program.Step) { s.Timeout = time.Second })},
		on:      incidents{"probe a": {hangs}},
		results: "a failed",
		err:     "...1s...",
		took:    time.Second,
	}, {
		rule:    "an earlier change may be the fix",
		work:    steps{differs("a"), inSync("b"), inSync("c")},
		on:      incidents{"probe b": {hangs}},
		trips:   "probe a b | apply a, probe b c",
		results: "a changed, b ok, c ok",
		took:    time.Minute,
	}, {
		rule:    "a probe of a later stage is repeated when it is due",
		work:    steps{inSync("a")},
		on:      incidents{"probe b": {hangs}},
		run:     thenStage(inSync("b")),
		trips:   "probe a b | probe b",
		results: "a ok, b ok",
		took:    time.Minute,
	}, {
		rule:    "a check goes on if a planned change may be the fix",
		check:   true,
		work:    steps{differs("a"), inSync("b"), inSync("c")},
		on:      incidents{"probe b": {hangs}},
		trips:   "probe a b | probe c",
		results: "a planned, b waiting, c ok",
		took:    time.Minute,
	}, {
		rule:    "otherwise it stops",
		check:   true,
		work:    steps{inSync("a"), inSync("b"), inSync("c")},
		on:      incidents{"probe b": {hangs}},
		trips:   "probe a b",
		results: "a ok, b failed, c skipped",
		err:     "...1m...",
		took:    time.Minute,
	}, {
		rule:    "it gives up after three timeouts in a row",
		check:   true,
		work:    steps{differs("a"), inSync("b"), inSync("c"), inSync("d"), inSync("e")},
		on:      incidents{"probe b": {hangs}, "probe c": {hangs}, "probe d": {hangs}},
		trips:   "probe a b | probe c | probe d",
		results: "a planned, b waiting, c waiting, d waiting, e waiting",
		took:    3 * time.Minute,
	}, {
		rule:    "an answer restarts that count",
		check:   true,
		work:    steps{differs("a"), inSync("b"), inSync("c"), inSync("d"), inSync("e"), inSync("f")},
		on:      incidents{"probe b": {hangs}, "probe c": {hangs}, "probe e": {hangs}},
		results: "a planned, b waiting, c waiting, d ok, e waiting, f ok",
		took:    3 * time.Minute,
	}, {
		rule:    "a listing of the markers that hangs fails the host",
		work:    steps{inSync("a")},
		on:      incidents{"list": {hangs}},
		results: "host lost, a skipped",
		err:     "...1m...",
		took:    time.Minute,
	}, {
		rule:    "the probe of a flow's step is not repeated",
		work:    steps{unforeseen(inSync("a"), inSync("b"))},
		on:      incidents{"probe b": {hangs}},
		trips:   "probe a | probe b",
		results: "a ok, b failed",
		err:     "...1m...",
		took:    time.Minute,
	}, {
		rule:    "the change that may be the fix can be one of an earlier stage",
		check:   true,
		work:    steps{differs("a")},
		on:      incidents{"probe b": times(2, hangs)},
		run:     thenStage(inSync("b"), inSync("c")),
		results: "a planned, b waiting, c ok",
		took:    2 * time.Minute,
	}})
}
