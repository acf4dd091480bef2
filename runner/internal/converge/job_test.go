package converge_test

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// stopsAt is the limit of a stage that stops once n hosts are failing.
func stopsAt(n int) func(int) error {
	return func(failing int) error {
		if failing >= n {
			return &fault.StoppedError{Stage: "main"}
		}
		return nil
	}
}

func TestForksLimitHowManyHostsWork(t *testing.T) {
	play(t, []scenario{{
		rule:    "the others start when a fork is free",
		config:  converge.Config{Forks: 2},
		hosts:   "a b c",
		work:    steps{inSync("x")},
		trips:   "a: probe x & b: probe x | c: probe x",
		results: "a: x ok; b: x ok; c: x ok",
	}, {
		rule:    "simulated hosts work one by one",
		config:  converge.Config{Sequential: true},
		hosts:   "a b",
		work:    steps{inSync("x")},
		trips:   "a: probe x | b: probe x",
		results: "a: x ok; b: x ok",
	}, {
		rule:  "a panic fails only its host, of which the caller is told",
		hosts: "a b",
		run: func(w *world) {
			var failed []string
			hosts := []*converge.Host{w.host("a"), w.host("b")}
			work := func(h *converge.Host) {
				if h.Name == "a" {
					panic("a bug")
				}
			}
			note := func(h *converge.Host, _ bool) { failed = append(failed, h.Name) }
			w.fleet.InOrder(hosts, work, note)
			w.expect("failed", failed, "[a]")
			w.fleet.Watch(converge.All, hosts, work, note)
			w.expect("failed after a second job", failed, "[a]")
		},
		results: "a: host lost",
		err:     "...a bug...",
	}, {
		rule:  "a flow sees which hosts of its batch have failed",
		hosts: "a b",
		on:    incidents{"a: probe x": {fails}},
		run: driven(func(w *world, d program.Driver) error {
			err := interpret(d, inSync("x"), inSync("y"))
			if err == nil {
				w.expect("batch", *d.Batch(), program.Batch{Hosts: []string{"a", "b"}, Size: 2, Failed: []string{"a"}})
			}
			return err
		}),
		results: "a: x failed; b: x ok, y ok",
		err:     "...boom",
	}})
}

func TestBarrierWaitsForTheHostsThatHaveIt(t *testing.T) {
	play(t, []scenario{{
		rule:    "a host that waits holds no fork",
		config:  converge.Config{Forks: 1},
		hosts:   "web1 web2",
		work:    steps{differs("a"), barrier("x"), inSync("b")},
		trips:   "web1: probe a b | web1: apply a | web2: probe a b | web2: apply a | web1: probe b | web2: probe b",
		results: "web1: a changed, b ok; web2: a changed, b ok",
	}, {
		rule:    "it waits for a host that is at an earlier barrier",
		hosts:   "web1 web2",
		workOf:  map[string]steps{"web1": {barrier("y"), inSync("b")}, "web2": {barrier("x"), inSync("a"), barrier("y")}},
		trips:   "web2: probe a | web1: probe b",
		results: "web1: b ok; web2: a ok",
	}, {
		rule:    "it does not wait for one that has failed",
		hosts:   "web1 web2",
		work:    steps{inSync("a"), barrier("x"), inSync("b")},
		on:      incidents{"web1: probe a": {fails}},
		results: "web1: a failed, b skipped; web2: a ok, b ok",
		err:     "...boom",
	}, {
		rule:    "barriers in different orders fail",
		hosts:   "web1 web2",
		workOf:  map[string]steps{"web1": {barrier("x"), barrier("y")}, "web2": {barrier("y"), barrier("x")}},
		results: "web1: x failed; web2: y failed",
		err:     "...different orders",
	}, {
		rule:  "a host in a rollback stops the others there, but goes on itself",
		hosts: "web1 web2",
		workOf: map[string]steps{
			"web1": {block(program.Block{Body: steps{inSync("a")}, Rescue: steps{barrier("x"), differs("undo")}})},
			"web2": {barrier("x"), differs("b")},
		},
		on: incidents{"probe a": {fails}},
		run: func(w *world) {
			w.stopped = stopsAt(1)
			w.stage()
			w.expect("web2 is broken", w.host("web2").Outcome.Broken(), false)
		},
		results: "web1: a failed, undo changed; web2: b skipped",
		err:     "...boom; ...another host failed",
		shows:   fields{"b.Err": "...another host failed"},
	}, {
		rule:    "after it, the planned change of any host may fix an error",
		check:   true,
		hosts:   "web1 web2",
		workOf:  map[string]steps{"web1": {differs("a")}, "web2": {barrier("x"), inSync("b")}},
		on:      incidents{"probe b": {fails}},
		results: "web1: a planned; web2: b waiting",
	}, {
		rule:    "so it may for flows in step",
		check:   true,
		hosts:   "web1 web2",
		workOf:  map[string]steps{"web1": {playbook(differs("a"))}, "web2": {playbook(inSync("a"), inSync("b"))}},
		on:      incidents{"probe b": {fails}},
		results: "web1: a planned; web2: a ok, b waiting",
	}, {
		rule:  "flows in step stop together",
		hosts: "web1 web2",
		work:  steps{playbook(differs("a"))},
		run: func(w *world) {
			w.stopped = stopsAt(0)
			w.stage()
		},
		trips: "none",
		err:   "...another host failed",
	}})
}
