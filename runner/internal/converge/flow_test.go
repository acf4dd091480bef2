package converge_test

import (
	"errors"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

func TestFlowLearnsWhatEachStepHasComeTo(t *testing.T) {
	play(t, []scenario{{
		rule: "it gets the state before and after a change, and nothing is reported until it says so",
		run: driven(func(w *world, d program.Driver) error {
			o, err := d.Do(differs("a"), nil)
			w.expect("changed, planned, before, after", []any{o.Changed, o.Planned, o.Before, o.After}, "[true false old new]")
			return err
		}),
		trips: "probe a | apply a",
	}, {
		rule:  "a check has no state afterwards",
		check: true,
		run: driven(func(w *world, d program.Driver) error {
			w.expect("pending before", d.Pending(), false)
			o, err := d.Do(differs("a"), nil)
			w.expect("changed, planned, exact, after", []any{o.Changed, o.Planned, o.Exact, o.After}, "[true true true ]")
			w.expect("pending, earlier", []any{d.Pending(), d.Earlier()}, "[true a]")
			return err
		}),
	}, {
		rule: "it gets the output and the time of a script that has failed",
		on:   incidents{"apply a": {both(fails, takes(time.Second))}},
		run: driven(func(w *world, d program.Driver) error {
			o, err := d.Do(script("a"), nil)
			w.expect("status, stderr, time", []any{o.Status, o.Stderr, o.End.Sub(o.Start)}, "[1 boom 1s]")
			w.expect("failure", fault.Is[*program.Failure](err), true)
			return nil
		}),
		took: time.Second,
	}, {
		rule:  "it gets the output of a preview that rejects the change",
		check: true,
		on:    incidents{"run preview": {fails}},
		run: driven(func(w *world, d program.Driver) error {
			o, _ := d.Do(differs("a", previewed), nil)
			w.expect("stderr", o.Stderr, "boom")
			return nil
		}),
	}, {
		rule: "it is told which timeout a script has exceeded",
		on:   incidents{"apply a": {hangs}},
		run: driven(func(w *world, d program.Driver) error {
			_, err := d.Do(script("a"), nil)
			w.expect("timeout", err.(*program.Failure).Timeout, time.Minute)
			return nil
		}),
		took: time.Minute,
	}, {
		rule: "it may go on after its host was unreachable",
		on:   incidents{"connect": {isDown}},
		run: driven(func(w *world, d program.Driver) error {
			_, err := d.Do(inSync("a"), nil)
			w.expect("unreachable", fault.Is[*program.Unreachable](err), true)
			err = interpret(d, inSync("a"))
			w.expect("unreached", w.host("web1").Outcome.Unreached(), false)
			return err
		}),
		results: "a ok",
	}, {
		rule:    "a dry run is only planned",
		work:    steps{playbook(differs("a", dryRun), inSync("b", dryRun))},
		trips:   "probe a b",
		results: "a planned, b ok",
	}})
}

func TestFlowDecidesHowItsHostEnds(t *testing.T) {
	play(t, []scenario{{
		rule:  "without a step it does not connect",
		work:  steps{playbook()},
		on:    incidents{"connect": {isDown}},
		trips: "none",
	}, {
		rule:    "a failed task fails the host",
		work:    steps{playbook(differs("a"), differs("b")), differs("c")},
		on:      incidents{"apply a": {fails}},
		results: "a failed, c skipped",
		err:     "web1: main: a: ...boom",
		shows:   fields{"a.Stderr": "boom", "a.Playbook": true},
	}, {
		rule:    "the flow may ignore it",
		work:    steps{playbook(differs("a", ignored), differs("b"))},
		on:      incidents{"apply a": {fails}},
		results: "a rescued, b changed",
	}, {
		rule:    "it cannot ignore a panic",
		work:    steps{playbook(differs("a", ignored), differs("b"))},
		on:      incidents{"probe a": {prints("panic")}},
		results: "a failed",
		err:     "...a bug...",
	}, {
		rule:    "the recipe may rescue it",
		work:    steps{block(program.Block{Body: steps{playbook(differs("a"))}, Rescue: steps{differs("r")}, Recovers: true})},
		on:      incidents{"apply a": {fails}},
		results: "a rescued, r changed",
	}, {
		rule:    "an error of its own is reported for it",
		work:    steps{flow(func(program.Driver) error { return errors.New("bad YAML") })},
		results: "flow failed",
		err:     "...flow: bad YAML",
	}, {
		rule:    "an unreachable host is no failed task",
		work:    steps{playbook(inSync("a"))},
		on:      incidents{"connect": {isDown}},
		results: "host unreachable",
		err:     "...no route",
	}, {
		rule:    "nor is a locked one",
		work:    steps{playbook(inSync("a"))},
		on:      incidents{"send": {isLocked}},
		results: "host unreachable",
		err:     "...alice...",
		took:    converge.LockGrace,
	}, {
		rule: "a run that has stopped holds the host back",
		work: steps{playbook(differs("a"))},
		run: func(w *world) {
			w.stopped = stopsAt(0)
			w.stage()
			w.expect("broken", w.host("web1").Outcome.Broken(), false)
		},
		trips: "none",
		err:   "...another host failed",
	}, {
		rule: "it may stop the run, and withdraw that",
		run: driven(func(w *world, d program.Driver) error {
			d.Stop()
			w.expect("halted", w.fleet.Halted(), true)
			d.Resume()
			w.expect("halted after resuming", w.fleet.Halted(), false)
			return nil
		}),
	}, {
		rule:  "it may clear the failures of a host, unless that is locked",
		hosts: "down failed kept locked",
		work: steps{flow(func(d program.Driver) error {
			d.ClearFailures(d.Host(), d.Host() != "kept")
			return interpret(d, differs("a"))
		})},
		on: incidents{"apply a": always(fails), "down: connect": {isDown}, "locked: send": {isLocked}},
		run: func(w *world) {
			w.stage()
			w.fleet.Readmit()
		},
		results: "down: host unreachable; failed: a failed; kept: a failed; locked: host unreachable",
		err:     "kept: ...boom; locked...alice...",
		shows:   fields{"failed.Failed": 0, "failed.Rescued": 1, "down.Unreachable": false},
		took:    converge.LockGrace,
	}, {
		rule: "a canceled run ends it at its next task",
		run:  between(func(program.Driver) error { return nil }, inSync("a")),
		on:   incidents{"probe a": {func(a *action) { a.session.lab.cancel() }}},
		err:  "context canceled",
	}, {
		rule:   "it cannot clear the findings of a read-only stage, or a stop",
		hosts:  "found stopped",
		workOf: map[string]steps{"found": {differs("a")}},
		run: func(w *world) {
			inspect(w)
			w.workOf = nil
			driven(func(_ *world, d program.Driver) error {
				d.ClearFailures(d.Host(), true)
				return nil
			})(w)
			w.host("stopped").Outcome.HoldBack(&fault.StoppedError{})
			for _, h := range w.fleet.Hosts() {
				h.Outcome.EnforceFindings()
			}
			w.fleet.Readmit()
		},
		results: "found: a failed",
		err:     "found: ...; ...another host failed",
		shows:   fields{"found.Failed": 1},
	}})
}

// between returns a run that does task a, calls f, and does the other steps.
func between(f func(program.Driver) error, then ...*program.Step) func(*world) {
	return driven(func(_ *world, d program.Driver) error {
		return errors.Join(interpret(d, inSync("a")), f(d), interpret(d, then...))
	})
}

func sleep(d program.Driver) error { return d.Sleep(time.Second, "pause", "") }

func TestWaitingOutdatesWhatAFlowHasSeen(t *testing.T) {
	play(t, []scenario{{
		rule:    "without a wait an observation is used again, and a script needs no round trip before it",
		run:     between(func(program.Driver) error { return nil }, inSync("a"), script("b")),
		trips:   "probe a | apply b",
		results: "a ok, a ok, b changed",
	}, {
		rule: "after a sleep the task is probed again, although the run has changed nothing",
		run: func(w *world) {
			between(sleep, inSync("a"))(w)
			w.expect("changed", w.fleet.Changed(), false)
		},
		trips:   "probe a | probe a",
		results: "a ok, a ok",
		took:    time.Second,
	}, {
		rule: "after a sleep the connection is tested before a script",
		run: func(w *world) {
			between(sleep, script("b"))(w)
			w.expect("changed", w.fleet.Changed(), true)
		},
		trips:   "probe a | probe b | apply b",
		results: "a ok, b changed",
		took:    time.Second,
	}, {
		rule: "so it is after half a minute of silence",
		run: between(func(program.Driver) error {
			time.Sleep(30 * time.Second)
			return nil
		}, script("b")),
		trips:   "probe a | probe b | apply b",
		results: "a ok, b changed",
		took:    30 * time.Second,
	}, {
		rule:    "a new connection takes the lock at once",
		run:     between(func(d program.Driver) error { return d.Reconnect(0) }, inSync("a")),
		trips:   "probe a | list | probe a",
		results: "a ok, a ok",
	}, {
		rule:  "without a lock none is opened",
		work:  steps{flow(func(d program.Driver) error { return d.Reconnect(0) })},
		trips: "none",
	}, {
		rule: "a host that does not come back in time fails only that task",
		on:   incidents{"connect": always(isDown)},
		run: driven(func(w *world, d program.Driver) error {
			w.expect("failure", fault.Is[*program.Failure](d.Reconnect(time.Minute)), true)
			return interpret(d, inSync("a")) // which does not wait
		}),
		results: "host unreachable",
		err:     "...no route",
		took:    time.Minute,
	}, {
		rule:    "one such test is enough",
		run:     between(sleep, inSync("a"), script("b")),
		trips:   "probe a | probe a | apply b",
		results: "a ok, a ok, b changed",
		took:    time.Second,
	}})
}

func TestFlowTellsACheckWhatItCannotPlan(t *testing.T) {
	setup := func(options ...option) *program.Step {
		return inSync("setup", append(options, guarded, isValue, reads(effect.Path.Of("/etc/done"), 0))...)
	}
	play(t, []scenario{{
		rule:  "what a declared step may alter is unknown, unless it is a dry run",
		check: true,
		run: driven(func(w *world, d program.Driver) error {
			w.expect("a task is opaque", d.DeclareEffects(differs("a"), false), false)
			d.DeclareEffects(differs("b", dryRun), false)
			err := interpret(d, inSync("a"), inSync("b"))
			w.expect("a script is opaque", d.DeclareEffects(script("c"), true), true)
			return err
		}),
		results: "a waiting, b ok",
	}, {
		rule:  "a delegated step alters its delegate",
		check: true,
		run: driven(func(w *world, d program.Driver) error {
			s := differs("a")
			s.On = &inventory.Host{Name: "localhost", Connection: inventory.Connection{Kind: inventory.Local}}
			d.DeclareEffects(s, true)
			w.expect("cause for a", d.AlteredLocally(setting.Of("a")[0]), "a")
			w.expect("cause for b", d.AlteredLocally(setting.Of("b")[0]), "")
			return interpret(d, inSync("a"))
		}),
		results: "a ok",
	}, {
		rule:    "a command is not sent if a planned change decides its creates",
		check:   true,
		run:     between(func(d program.Driver) error { return interpret(d, differs("b", managesFile("/etc/done"))) }, setup()),
		trips:   "probe a | probe b | read",
		results: "a ok, b planned, setup waiting",
	}, {
		rule:    "nor if a script may create that file",
		check:   true,
		run:     between(func(d program.Driver) error { return interpret(d, script("b")) }, setup()),
		trips:   "probe a | read",
		results: "a ok, b planned, setup waiting",
	}, {
		rule:    "nor if that happens on its delegate",
		check:   true,
		work:    steps{playbook(script("b", delegatedTo("lb")), setup(delegatedTo("lb")))},
		trips:   "lb: probe b",
		results: "b planned, setup waiting",
	}, {
		rule:    "after another change it is sent",
		check:   true,
		run:     between(func(d program.Driver) error { return interpret(d, differs("b")) }, setup()),
		trips:   "probe a | probe b | read | probe setup",
		results: "a ok, b planned, setup ok",
	}, {
		rule:    "a provisional result makes later ones so only if the flow keeps it",
		check:   true,
		work:    steps{playbook(differs("a"), inSync("b", managesUnit), inSync("c"), inSync("d", managesUnit, named), inSync("e"))},
		results: "a planned, b ok provisionally, c ok, d ok provisionally, e ok provisionally",
		shows:   fields{"web1.Provisional": 3},
	}, {
		rule:    "a value without creates is read in any case",
		check:   true,
		work:    steps{unforeseen(script("a"), inSync("b", isValue, managesFile("/etc/done")))},
		results: "a planned, b ok provisionally",
	}, {
		rule:  "the host's files are read for a declared step, and a lost connection does not matter there",
		check: true,
		on:    incidents{"read": {disconnects}},
		run: between(func(d program.Driver) error {
			d.DeclareEffects(differs("b", managesFile("/b")), true)
			return nil
		}, inSync("c")),
		trips:   "probe a | read | probe c",
		results: "a ok, c ok",
	}})
}
