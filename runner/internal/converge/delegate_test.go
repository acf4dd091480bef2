package converge_test

import (
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

func TestDelegatedTaskRunsElsewhereButBelongsToItsOwner(t *testing.T) {
	lb := delegatedTo("lb")
	play(t, []scenario{{
		rule: "it is reported for the owner, whose observations it outdates",
		work: steps{inSync("a"), differs("d", lb), inSync("b")},
		run: func(w *world) {
			parts := w.parts()
			w.expect("delegate", parts[0].Delegates()[0].Name, "lb")
			w.expect("on demand", w.host("lb").OnDemand(), false)
			w.each(complete, parts...)
		},
		trips:   "probe a b | lb: probe d | lb: apply d | probe b",
		results: "a ok, d changed, b ok",
		shows:   fields{"web1.Changed": 1, "lb.Changed": 0},
	}, {
		rule:    "its handlers are first recorded on the owner",
		work:    steps{differs("d", lb, notifies("h")), handler("h")},
		trips:   "lb: probe d | mark h | lb: apply d | probe h | apply h",
		results: "d changed, h changed",
	}, {
		rule:    "in sync, it records none",
		work:    steps{inSync("d", lb, notifies("h"))},
		trips:   "lb: probe d",
		results: "d ok",
	}, {
		rule:    "it does not run if they cannot be recorded",
		work:    steps{differs("d", lb, notifies("h"))},
		on:      incidents{"mark": {fails}},
		trips:   "lb: probe d | ping",
		results: "d failed",
		err:     "...boom",
	}, {
		rule:    "a script that has changed nothing takes back only its own markers",
		left:    "old",
		work:    steps{script("d", lb, judged, notifies("h"), notifies("old"))},
		on:      incidents{"apply d": {changesNothing}},
		trips:   "lb: probe d | list, mark h old | lb: apply d | unmark h",
		results: "d ok",
		pending: "lb: old, old",
	}, {
		rule:    "one that has keeps them",
		work:    steps{script("d", lb, judged, notifies("h"))},
		results: "d changed",
		pending: "h",
	}, {
		rule:    "its failure fails only the owner",
		work:    steps{differs("d", lb)},
		on:      incidents{"apply d": {fails}},
		results: "d failed",
		err:     "web1: main: d: script exited with status 1: boom",
	}, {
		rule:    "the handlers of an ignored failure still run",
		work:    steps{inSync("a"), differs("d", lb, ignored, notifies("h")), handler("h")},
		on:      incidents{"probe d": {fails}},
		results: "a ok, d rescued, h changed",
	}, {
		rule:    "an unreachable delegate fails too, and is dialed only once",
		config:  converge.Config{Forks: 1},
		hosts:   "web1 web2",
		work:    steps{differs("d", lb)},
		on:      incidents{"lb: connect": {isDown}},
		trips:   "lb: no connection",
		results: "lb: host unreachable; web1: d failed; web2: d failed",
		err:     "lb: ...; web1: main: d: lb: no route; web2: main: d: lb: it failed earlier: no route",
	}, {
		rule:    "a delegate that is lost during the change fails the task once",
		work:    steps{differs("d", lb)},
		on:      incidents{"apply d": {disconnects}},
		results: "lb: host lost; d failed",
		err:     "lb: ...; web1: main: d: lb: connection reset",
	}, {
		rule:    "it is not sent if its condition is not met",
		work:    steps{differs("d", lb, conditional)},
		trips:   "probe if",
		results: "d ok",
	}, {
		rule:    "a delegate with work of its own serves the hosts in turn, while all are paused",
		hosts:   "web1 web2",
		work:    steps{script("d", delegatedTo("web2"), func(s *program.Step) { s.Exclusive = true }), inSync("b")},
		trips:   "web2: probe d d b | web2: apply d | web2: probe d | web2: apply d | web1: probe b & web2: probe b",
		results: "web1: d changed, b ok; web2: d changed, b ok",
	}, {
		rule:    "a check plans it for the delegate's machine, and its handler for the owner's",
		check:   true,
		work:    steps{differs("d", lb, notifies("h")), differs("there", lb, manages("d")), differs("here", manages("d")), handler("h")},
		results: "d planned, there ok, here planned, h planned",
	}, {
		rule:    "it may fix an error of the owner",
		check:   true,
		work:    steps{differs("d", lb), inSync("a")},
		on:      incidents{"probe a": {fails}},
		results: "d planned, a waiting",
	}, {
		rule:    "a change of the owner may fix its error",
		check:   true,
		work:    steps{differs("a"), inSync("d", lb)},
		on:      incidents{"probe d": {fails}},
		results: "a planned, d waiting",
	}, {
		rule:  "it waits for a delegate that does not exist yet",
		check: true,
		work:  steps{differs("d", lb, notifies("h")), handler("h")},
		run: func(w *world) {
			w.host("lb").MarkAbsent("create")
			w.stage()
		},
		results: "d waiting, h waiting",
	}, {
		rule:    "it does not run while the owner is lost",
		work:    steps{differs("d", lb, notifies("h"))},
		on:      incidents{"mark": {disconnects}},
		trips:   "lb: probe d | ping | mark h | lb: apply d",
		results: "d changed",
		pending: "h",
	}, {
		rule:    "work that does not count records none",
		work:    steps{script("d", lb, finds(uncounted.Note), notifies("h"))},
		results: "d ok",
	}, {
		rule: "the owner's progress hides output that a branch reads, and ends",
		work: steps{script("d", lb, named), ifChanged("d", barrier("x"), nil)},
		on:   incidents{"apply d": {prints("out")}},
		run: func(w *world) {
			w.stage()
			w.expect("progress", w.progress(), "probing, idle, probing, d, d, idle, idle")
		},
		results: "d changed",
	}, {
		rule:    "in sync, it plans no handler",
		check:   true,
		work:    steps{inSync("d", lb, notifies("h")), handler("h")},
		results: "d ok, h ok",
	}, {
		rule:    "its handler waits if it does",
		check:   true,
		work:    steps{differs("a"), differs("d", lb, notifies("h")), handler("h")},
		on:      incidents{"probe d": {fails}},
		results: "a planned, d waiting, h waiting",
	}, {
		rule:    "a change of the owner outdates what the delegate has seen",
		work:    steps{inSync("d", lb), differs("a"), inSync("e", lb)},
		trips:   "lb: probe d e | probe a | apply a | lb: probe e",
		results: "d ok, a changed, e ok",
	}, {
		rule:    "a host that has failed does not serve a recipe",
		hosts:   "lb",
		work:    steps{inSync("a")},
		on:      incidents{"probe a": {fails}},
		run:     thenStage(differs("d", lb)),
		results: "lb: a failed; web1: d failed",
		err:     "...it failed earlier...",
	}})
}

func TestFlowsQueueAtTheirDelegate(t *testing.T) {
	lb := delegatedTo("lb")
	slow := incidents{"apply d": always(takes(time.Second))}
	claims := func(path string) option {
		return ordered(func(o *program.Ordering) { o.Claims = []effect.Claim{{Resource: effect.Path.Of(path)[0]}} })
	}
	play(t, []scenario{{
		rule: "the owner need not connect, and the delegate is locked",
		work: steps{playbook(differs("d", lb), script("e", lb), differs("f", lb, dryRun))},
		run: func(w *world) {
			w.stage()
			w.expect("locked", w.host("lb").Lock.Held(), true)
		},
		trips:   "lb: probe d | lb: apply d | lb: ping | lb: apply e | lb: probe f",
		results: "d changed, e changed, f planned",
	}, {
		rule:    "for its handlers the owner is locked first",
		work:    steps{playbook(differs("d", lb, notifies("h")))},
		trips:   "list | lb: probe d | mark h | lb: apply d",
		results: "d changed",
		pending: "h",
	}, {
		rule:    "the hosts are served in order, and each sees the change of the last",
		hosts:   "web1 web2",
		work:    steps{playbook(differs("d", lb))},
		trips:   "lb: probe d | lb: apply d | lb: probe d",
		results: "web1: d changed; web2: d ok",
	}, {
		rule:    "a delegate in the same play gets an extra shell, whose round trips are its own",
		hosts:   "web1 web2",
		work:    steps{playbook(inSync("a", manages("d")), differs("d", delegatedTo("web2")), differs("b", manages("d")))},
		results: "web1: a ok, d changed, b changed; web2: a ok, d ok, b ok",
		shows:   fields{"web2.Trips": 5},
	}, {
		rule:    "losing that shell fails only the task",
		hosts:   "web1 web2",
		work:    steps{playbook(differs("d", delegatedTo("web2")))},
		on:      incidents{"apply d": {disconnects}},
		results: "web1: d failed; web2: d changed",
		err:     "web1: ...",
	}, {
		rule:    "hosts that are not in step do not wait for others",
		hosts:   "web1 web2",
		workOf:  map[string]steps{"web1": {playbook(script("d", lb, free))}, "web2": {playbook(script("d", free))}},
		on:      slow,
		results: "web1: d changed; web2: d changed",
		took:    time.Second,
	}, {
		rule:    "delegates with one boot ID take turns at the same file",
		hosts:   "web1 web2",
		workOf:  map[string]steps{"web1": {playbook(script("d", lb, claims("/x")))}, "web2": {playbook(script("d", delegatedTo("lb2"), claims("/x")))}},
		on:      slow,
		results: "web1: d changed; web2: d changed",
		took:    2 * time.Second,
	}, {
		rule:    "they write different files at the same time",
		hosts:   "web1 web2",
		workOf:  map[string]steps{"web1": {playbook(script("d", lb, claims("/x")))}, "web2": {playbook(script("d", delegatedTo("lb2"), claims("/y")))}},
		on:      slow,
		results: "web1: d changed; web2: d changed",
		took:    time.Second,
	}, {
		rule:    "a host whose own task has failed still serves",
		hosts:   "web1 web2",
		work:    steps{playbook(inSync("a"), differs("d", delegatedTo("web2")))},
		on:      incidents{"web2: probe a": {fails}},
		results: "web1: a ok, d changed; web2: a failed",
		err:     "web2: ...boom",
	}, {
		rule: "an optional delegate may be down",
		on:   incidents{"lb: connect": {isDown}},
		run: driven(func(w *world, d program.Driver) error {
			_, err := d.Do(inSync("d", lb, func(s *program.Step) { s.Optional = true }), nil)
			w.expect("unreachable", fault.Is[*program.Unreachable](err), true)
			return nil
		}),
		trips: "lb: no connection",
	}, {
		rule:    "a dry run may be in sync, or fail",
		work:    steps{playbook(inSync("d", lb, dryRun), differs("e", lb, dryRun))},
		on:      incidents{"probe e": {fails}},
		results: "d ok, e failed",
		err:     "...boom",
	}, {
		rule:   "with one fork, the delegate uses its own shell",
		config: converge.Config{Forks: 1},
		hosts:  "web1 web2",
		work:   steps{playbook(differs("d", delegatedTo("web2")))},
		run: func(w *world) {
			w.stage()
			w.expect("shells", len(w.sessions), 2)
		},
		results: "web1: d changed; web2: d ok",
	}, {
		rule:    "a delegate that is lost meanwhile does no more work",
		config:  converge.Config{Forks: 1},
		hosts:   "web1 web2",
		workOf:  map[string]steps{"web1": {playbook(differs("d", delegatedTo("web2")))}, "web2": {playbook(inSync("a"), differs("b"))}},
		on:      incidents{"apply d": {disconnects}},
		results: "web1: d failed; web2: a ok, host lost",
		err:     "...connection reset",
	}, {
		rule:  "a step in an extra shell outdates what the delegate has seen",
		hosts: "web1 web2",
		workOf: map[string]steps{
			"web1": {playbook(differs("d", delegatedTo("web2"), free))},
			"web2": {playbook(inSync("a", manages("d"), free), inSync("slow", free), differs("b", manages("d"), free))},
		},
		on:      incidents{"probe slow": {takes(time.Second)}},
		trips:   "... | web2: probe a slow | web2: apply a...",
		results: "web1: d changed; web2: a changed, slow ok, b changed",
		took:    time.Second,
	}, {
		rule:  "the steps in a queue take the delegate's lock, too",
		hosts: "web1 web2",
		work:  steps{playbook(inSync("d", lb, isValue))},
		run: func(w *world) {
			w.stage()
			w.expect("locked", w.host("lb").Lock.Held(), true)
		},
		trips:   "lb: ping | lb: probe d | lb: probe d",
		results: "web1: d ok; web2: d ok",
	}, {
		rule:    "the start account gets a copy of the handlers",
		work:    steps{playbook(differs("d", lb, asRoot, notifies("h")))},
		results: "d changed",
		pending: "h, h@root",
	}})
}
