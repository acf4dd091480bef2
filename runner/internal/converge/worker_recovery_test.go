package converge_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

func TestSuccessorContinuesWhereAWorkerWasLost(t *testing.T) {
	resume := withTakeover((*world).stage)
	play(t, []scenario{{
		rule:    "finished tasks are neither repeated nor reported again",
		work:    steps{script("a"), differs("b"), differs("c")},
		on:      incidents{"apply b": {workerDies}},
		run:     resume,
		trips:   "probe b c | apply b c",
		results: "a changed, b changed, c changed",
		shows:   fields{"web1.Changed": 3},
	}, {
		rule: "a change that was made without a record still counts",
		work: steps{differs("a"), inSync("b")},
		on:   incidents{"apply a": {both(workerDies, takesEffect)}},
		run: takeover((*world).stage, func(w *world) {
			w.stage()
			w.expect("changed, resumes", []bool{w.fleet.Changed(), w.host("web1").Resumes()}, "[true true]")
		}, "<nil>"),
		trips:   "probe a b",
		results: "a changed, b ok",
		shows:   fields{"a.Steps.0.Was": "old"},
	}, {
		rule:    "it first takes the locks again, and goes on counting round trips",
		work:    steps{script("a")},
		on:      incidents{"apply b": {workerDies}},
		run:     withTakeover(thenStage(differs("b"))),
		trips:   "ping | probe b | apply b",
		results: "a changed, b changed",
		shows:   fields{"web1.Trips": 5, "web1.Changed": 2},
	}, {
		rule:    "it waits for a host that may be rebooting",
		work:    steps{inSync("a")},
		on:      incidents{"apply b": {both(workerDies, takesEffect)}, "connect": {works, isDown, isDown}},
		run:     withTakeover(thenStage(differs("b", reboots))),
		results: "a ok, b changed",
		took:    3 * time.Second,
	}, {
		rule:    "a host that was changed does not pass for being down",
		policy:  recipes.SkipUnreachable(),
		work:    steps{differs("a")},
		on:      incidents{"apply a": {workerDies}, "connect": {works, isDown}},
		run:     resume,
		results: "host unreachable, a skipped",
		err:     "...no route",
	}, {
		rule:    "a host that has failed stays so",
		hosts:   "web2",
		work:    steps{differs("a")},
		on:      incidents{"apply a": {fails}, "apply b": {workerDies}},
		run:     withTakeover(thenStage(differs("b"))),
		trips:   "web1: probe b | web1: apply b",
		results: "web1: b changed; web2: a failed",
		err:     "web2: ...boom",
	}, {
		rule:    "results still decide branches and blocks, and barriers stay passed",
		work:    steps{script("a", named), script("x", ignored), barrier("b"), ifChanged("a", differs("yes"), differs("no"))},
		on:      incidents{"apply x": {fails}, "apply yes": {workerDies}},
		run:     resume,
		trips:   "ping | probe yes | apply yes",
		results: "a changed, x rescued, yes changed",
	}, {
		rule:    "a handler of this run is no leftover",
		left:    "other",
		work:    steps{differs("a", notifies("h")), handler("h")},
		on:      incidents{"apply h": {workerDies}},
		run:     withTakeover(warnOfLeftovers),
		results: "a changed, h changed",
		shows:   fields{"h.Leftover": nil},
		pending: "other",
	}, {
		rule: "another play cannot take over",
		work: steps{differs("a")},
		on:   incidents{"apply a": {workerDies}},
		run: takeover(func(w *world) {
			_ = w.fleet.Agree("one")
			w.stage()
		}, func(w *world) { _ = w.fleet.Agree("another") }, "...builds a different play..."),
		trips: "none",
	}, {
		rule:    "the forecast is restored",
		check:   true,
		work:    steps{differs("a", notifies("h")), differs("b", unmodeled)},
		on:      incidents{"run preview": {workerDies}},
		run:     withTakeover(thenStage(differs("x", previewed), differs("a2", manages("a")), differs("b2", manages("b")), handler("h"))),
		results: "a planned, b planned, x planned, a2 ok, b2 waiting, h planned",
	}, {
		rule:    "the marker of a finished conditional task is still removed",
		left:    "condition of a",
		work:    steps{differs("a", conditional)},
		on:      incidents{"apply if": {workerDies}},
		run:     resume,
		results: "a changed",
	}, {
		rule: "a worker whose journal has failed sends no change",
		work: steps{script("a")},
		on:   incidents{"probe a": {losesJournal}},
		run: takeover(func(w *world) {
			w.stage()
			w.expect("round trips of the first worker", w.roundTrips(), "probe a")
		}, (*world).stage, "<nil>"),
		results: "a changed",
	}, {
		rule:    "the wait for a reboot does not extend to later work",
		work:    steps{inSync("a")},
		on:      incidents{"apply b": {workerDies}, "connect": append([]incident{works}, always(isDown)...)},
		run:     withTakeover(thenStage(differs("b", reboots))),
		results: "a ok, host unreachable, b skipped",
		err:     "...no route",
		took:    time.Minute,
	}, {
		rule: "a finished stage keeps its branches, and reports nothing again",
		work: steps{script("a", named), barrier("x"), ifChanged("a", script("yes"), nil)},
		on:   incidents{"apply b": {workerDies}},
		run: withTakeover(func(w *world) {
			first := w.parts()[0]
			w.each(complete, first)
			first.RequireResults()
			first.Skip()
			w.each(complete, w.add("web1", program.Part{Work: steps{differs("b")}}))
		}),
		results: "a changed, yes changed, b changed",
	}})
}

func TestScriptThatMayHaveRunIsNotRepeatedByASuccessor(t *testing.T) {
	resume := withTakeover((*world).stage)
	play(t, []scenario{{
		rule:    "the host fails instead, with all scripts of that chain",
		work:    steps{script("a"), script("b"), differs("c")},
		on:      incidents{"apply a": {workerDies}},
		run:     resume,
		trips:   "probe a b c",
		results: "a failed, b failed, host lost, c skipped",
		err:     "...its worker was lost during a command",
		shows:   fields{"b.Err": "...not known whether the script has run..."},
	}, {
		rule:    "a planned stop says that it has killed the script",
		work:    steps{script("a")},
		on:      incidents{"apply a": {workerStops}},
		run:     resume,
		results: "a failed, host lost",
		err:     "...its worker was stopped during a command",
		shows:   fields{"a.Err": "...killed the script..."},
	}, {
		rule:    "one that was not sent yet runs",
		work:    steps{differs("a"), script("b")},
		on:      incidents{"apply a": {workerDies}},
		run:     resume,
		results: "a changed, b changed",
	}, {
		rule:    "so do handlers, and scripts that only read or have a creates, but not those after them",
		work:    steps{script("a", func(s *program.Step) { s.Handles = true }), script("b", readOnly), script("c", guarded), script("d")},
		on:      incidents{"apply a": {workerDies}},
		run:     resume,
		trips:   "probe a b c d | apply a b c, probe d",
		results: "a changed, b changed, c changed, d failed, host lost",
		err:     "...during a command",
	}, {
		rule:    "a creates that is satisfied shows that the command has run",
		work:    steps{differs("a", guarded)},
		on:      incidents{"apply a": {both(workerDies, takesEffect)}},
		run:     resume,
		results: "a changed",
	}, {
		rule:    "it proves nothing if the command was killed",
		work:    steps{differs("a", guarded)},
		on:      incidents{"apply a": {both(workerStops, takesEffect)}},
		run:     resume,
		results: "a failed, host lost",
		err:     "...during a command",
		shows:   fields{"a.Err": "...undo that before you run it again"},
	}, {
		rule:    "a conditional script is in doubt even if its marker is gone",
		left:    "condition of a",
		work:    steps{script("a", conditional)},
		on:      incidents{"apply a": {both(workerDies, func(a *action) { clear(a.session.machine.markers) })}},
		run:     resume,
		results: "a failed, host lost",
		err:     "...during a command",
	}, {
		rule:    "a killed command whose creates is not satisfied runs again",
		work:    steps{differs("a", guarded)},
		on:      incidents{"apply a": {workerStops}},
		run:     resume,
		trips:   "probe a | apply a",
		results: "a changed",
	}})
}

func TestFlowIsReplayedFromTheJournal(t *testing.T) {
	resume := withTakeover((*world).stage)
	play(t, []scenario{{
		rule: "each call gets its earlier answer, without the host",
		left: "h",
		on:   incidents{"apply a": {prints("out")}, "apply b": {hangs}, "apply z": {workerDies}},
		run: func(w *world) {
			computed := 0
			withTakeover(driven(func(w *world, d program.Driver) error {
				o, _ := d.Do(script("a"), nil)
				w.expect("changed, output, always", []any{o.Changed, o.Stdout, o.Change.Always}, "[true out true]")
				_, err := d.Do(script("b"), nil)
				w.expect("timeout", err.(*program.Failure).Timeout, time.Minute)
				for _, want := range []string{"1", "2"} {
					value, _, _ := d.Record("random", false, func() []byte {
						computed++
						return fmt.Append(nil, computed)
					})
					w.expect("value", string(value), want)
				}
				claimed := d.Claim(program.Claimant{Name: "h"}, func(program.Record) bool { return true })
				w.expect("claimed", claimed, "[{h [a note] ...}]")
				d.Skip(program.Verdict{Title: "s"})
				return errors.Join(d.Mark(false, claimed...), sleep(d), d.Reconnect(0), interpret(d, differs("z")))
			}))(w)
		},
		trips:   "probe z | apply z",
		results: "s skipped, z changed",
		shows:   fields{"web1.Inapplicable": 1},
		took:    61 * time.Second,
	}, {
		rule:    "hosts in step replay their rounds, also one that has failed",
		config:  converge.Config{Forks: 1},
		hosts:   "web1 web2",
		work:    steps{playbook(script("a"), differs("b"))},
		on:      incidents{"web2: apply a": {fails}, "apply b": {workerDies}},
		run:     resume,
		trips:   "web1: ping | web1: probe b | web1: apply b",
		results: "web1: a changed, b changed; web2: a failed",
		err:     "web2: ...boom",
		shows:   fields{"web1.Changed": 2, "web2.Failed": 1},
	}, {
		rule:    "a script without a result is not repeated",
		work:    steps{playbook(script("a"))},
		on:      incidents{"apply a": {workerDies}},
		run:     resume,
		results: "a failed, host lost",
		err:     "...during a command",
	}, {
		rule:    "a call keeps its result and its handlers",
		work:    steps{module(script("a"), named, inYAML, notifies("h")), notice(), ifChanged("a", differs("yes"), differs("no")), notice()},
		on:      incidents{"apply yes": {workerDies}},
		run:     resume,
		results: "a changed, notified ok, yes changed, notified ok",
		pending: "h",
	}, {
		rule:    "a flow that takes another path aborts the run",
		work:    steps{playbook(script("a"), differs("b"))},
		on:      incidents{"apply b": {workerDies}},
		run:     takeover((*world).stage, driven(func(_ *world, d program.Driver) error { return interpret(d, script("other")) }), "...takes another path..."),
		trips:   "none",
		results: "a changed",
		err:     "context canceled",
	}, {
		rule: "so does a value that the journal lacks, unless it is optional",
		work: steps{playbook(script("a"), differs("b"))},
		on:   incidents{"apply b": {workerDies}},
		run: takeover((*world).stage, driven(func(w *world, d program.Driver) error {
			_, replayed, err := d.Record("new", true, nil)
			w.expect("replayed without an error", replayed && err == nil, true)
			_, _, err = d.Record("new", false, nil)
			return err
		}), "...takes another path..."),
		results: "a changed",
		err:     "context canceled",
	}, {
		rule:  "a check rebuilds its forecast",
		check: true,
		work: steps{
			playbook(
				differs("a"), differs("b", unmodeled), differs("c", delegatedTo("web2")), differs("d", dryRun), differs("x", previewed),
				differs("a"), differs("b"), differs("c", delegatedTo("web2")), differs("d"),
			),
		},
		on:      incidents{"run preview": {workerDies}},
		run:     resume,
		results: "a planned, b planned, c planned, d planned, x planned, a ok, b waiting, c waiting, d planned",
	}, {
		rule: "that of an earlier stage runs again to rebuild its variables, and its secrets stay masked",
		on:   incidents{"apply b": {workerDies}},
		run: func(w *world) {
			runs := 0
			w.work = steps{flow(func(d program.Driver) error {
				runs++
				if runs == 1 {
					d.Conceal("hunter2")
				}
				return interpret(d, script("a"))
			})}
			withTakeover(thenStage(differs("b", wants("hunter2"))))(w)
			w.expect("runs", runs, 2)
		},
		trips:   "ping | probe b | apply b",
		results: "a changed, b changed",
		shows:   fields{"b.Steps.0.Want": "(secret)"},
	}, {
		rule:   "a flow that waits at another position aborts the run",
		hosts:  "web1 web2",
		config: converge.Config{Forks: 1},
		work:   steps{playbook(differs("a"))},
		on:     incidents{"apply a": {workerDies}},
		run:    takeover((*world).stage, driven(func(_ *world, d program.Driver) error { return d.Wait([]int{7}) }), "...takes another path..."),
		trips:  "none",
		err:    "...context canceled",
	}})
}
