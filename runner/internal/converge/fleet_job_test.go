package converge_test

import (
	"errors"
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
	}, {
		rule:    "with one fork, each host sees the changes of those before it",
		config:  converge.Config{Forks: 1},
		hosts:   "a b",
		workOf:  map[string]steps{"a": {barrier("x"), differs("y")}, "b": {inSync("x"), barrier("x"), inSync("y")}},
		trips:   "b: probe x y | a: probe y | a: apply y | b: probe y",
		results: "a: y changed; b: x ok, y ok",
	}, {
		rule:   "the failures of a batch include the hosts that had failed before, and not those that have finished",
		hosts:  "a b c",
		workOf: map[string]steps{"a": {inSync("x")}},
		on:     incidents{"probe x": {fails}},
		run: func(w *world) {
			w.stage()
			w.workOf = map[string]steps{"b": {playbook()}}
			driven(func(w *world, d program.Driver) error {
				err := d.Wait([]int{0})
				w.expect("batch", *d.Batch(), program.Batch{Hosts: []string{"b", "c"}, Size: 3, Failed: []string{"a"}})
				return err
			})(w)
		},
		results: "a: x failed, flow skipped",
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
	}, {
		rule: "the cleanup of a block also goes on after a stop",
		work: steps{block(program.Block{Always: steps{barrier("x"), differs("a")}})},
		run: func(w *world) {
			w.stopped = stopsAt(0)
			w.stage()
		},
		results: "a changed",
	}, {
		rule:    "after it, a query knows that its source has failed",
		hosts:   "web1 web2",
		workOf:  map[string]steps{"web1": {inSync("a")}, "web2": {barrier("x"), deferred("b", "web1")}},
		on:      incidents{"probe a": {fails}},
		trips:   "web1: probe a",
		results: "web1: a failed; web2: b failed",
		err:     "...it failed earlier...",
	}, {
		rule:  "the flow at the earliest position goes first",
		hosts: "web1 web2",
		run: driven(func(_ *world, d program.Driver) error {
			err := d.Wait(map[string][]int{"web1": {2}, "web2": {1, 5}}[d.Host()])
			_, failed := d.Do(inSync("a"), nil)
			return errors.Join(err, failed)
		}),
		trips: "web2: probe a | web1: probe a",
	}})
}
