package converge_test

import (
	"context"
	"testing"

	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/internal/program"
)

// call is a flow that stands for one task of a recipe.
func call(title string, run func(program.Driver, *program.Surroundings) error, options ...option) *program.Step {
	c := &program.Call{Run: func(_ context.Context, d program.Driver, around *program.Surroundings) (program.Result, bool, error) {
		return program.Result{}, true, run(d, around)
	}}
	return newStep(title, program.Step{Kind: program.Stream, Flow: &program.Flow{Call: c}}, options)
}

// module is a call that does one step.
func module(s *program.Step, options ...option) *program.Step {
	return call(s.Title, func(d program.Driver, _ *program.Surroundings) error { return interpret(d, s) }, options...)
}

// inYAML lets a call choose its account, and know the handler h.
func inYAML(s *program.Step) {
	s.Flow.Call.Frame = struct{ program.Frame }{}
	s.Flow.Call.Source = s.Title
	s.Flow.Call.Handlers = []program.Declared{{Marker: marker("h")}}
}

func TestHandlersOfACallFollowItsResult(t *testing.T) {
	claimsChange := func(d program.Driver, _ *program.Surroundings) error {
		return d.Report(program.Verdict{Title: "a", Changed: true})
	}
	play(t, []scenario{{
		rule:    "its steps record them before a change",
		work:    steps{module(differs("a"), notifies("h")), handler("h")},
		trips:   "probe h | probe a | mark h, apply a | probe h | apply h",
		results: "a changed, h changed",
	}, {
		rule:    "in sync, it has nothing to record or remove",
		work:    steps{module(inSync("a"), notifies("h")), handler("h")},
		trips:   "probe h | probe a",
		results: "a ok, h ok",
	}, {
		rule:    "if it has changed nothing after all, only those that were pending stay so",
		left:    "old",
		work:    steps{module(script("a", readOnly), notifies("h"), notifies("old"))},
		trips:   "list | mark h old, apply a | unmark h",
		results: "a ok",
		pending: "old",
	}, {
		rule:    "a change without a step records them afterwards",
		work:    steps{call("a", claimsChange, notifies("h")), handler("h")},
		trips:   "probe h | mark h | probe h | apply h",
		results: "a changed, h changed",
	}, {
		rule:    "after a failure they stay pending",
		work:    steps{module(script("a"), notifies("h"))},
		on:      incidents{"apply a": {fails}},
		results: "a failed",
		err:     "...boom",
		pending: "h",
	}, {
		rule:    "a check plans them for a change",
		check:   true,
		work:    steps{call("a", claimsChange, notifies("h")), handler("h")},
		results: "a planned, h planned",
	}, {
		rule:    "it does not for a script that is no change",
		check:   true,
		work:    steps{module(script("a", readOnly, harmless), notifies("h")), handler("h")},
		results: "a ok, h ok",
	}, {
		rule:    "they wait if the call does",
		check:   true,
		work:    steps{differs("x", unmodeled), module(differs("a", manages("x")), notifies("h")), handler("h")},
		results: "x planned, a waiting, h waiting",
	}, {
		rule:    "they also wait if it cannot tell its result",
		check:   true,
		work:    steps{returns(program.Result{}, false, notifies("h")), handler("h")},
		results: "h waiting",
	}, {
		rule: "they are taken back whichever of its steps has recorded them",
		work: steps{call("a", func(d program.Driver, _ *program.Surroundings) error {
			return interpret(d, script("a", readOnly), inSync("b"))
		}, inYAML, notifies("h"))},
		results: "a ok, b ok",
	}, {
		rule:    "it does not start if they cannot be listed",
		work:    steps{module(differs("a"), notifies("h"))},
		on:      incidents{"connect": {isDown}},
		trips:   "no connection",
		results: "host unreachable",
		err:     "...no route",
	}})
}

func TestCallIsATaskOfTheRecipe(t *testing.T) {
	looksAhead := call("a", func(d program.Driver, around *program.Surroundings) error {
		_, err := d.Do(script("a"), func(_ bool, speculate program.Speculate) {
			for later := range around.Later {
				_, _ = speculate(inSync(later.Title), program.Likely)
			}
		})
		return err
	})
	play(t, []scenario{{
		rule:    "a branch gets its result",
		work:    steps{module(differs("a"), named), ifChanged("a", inSync("yes"), inSync("no"))},
		results: "a changed, yes ok",
	}, {
		rule:    "it runs only if its condition is met",
		left:    "condition of b",
		work:    steps{module(differs("a"), conditional), module(differs("b"), conditional)},
		results: "a ok, b changed",
	}, {
		rule:    "a module stays in the recipe's account, unless its task asks for root",
		work:    steps{module(inSync("a", asRoot)), module(inSync("b", asRoot), func(s *program.Step) { s.User = "root" })},
		trips:   "probe a | root: probe b",
		results: "a ok, b ok",
	}, {
		rule:    "consecutive tasks in YAML keep their account",
		work:    steps{module(inSync("a", asRoot), inYAML), module(inSync("a", asRoot), inYAML)},
		trips:   "list | root: probe a",
		results: "a ok, a ok",
	}, {
		rule:    "its round trips probe the later calls and tasks, up to the next change",
		work:    steps{looksAhead, inSync("b"), module(inSync("c")), differs("d"), inSync("e")},
		trips:   "probe b d e a | apply a, probe c b d | probe e | apply d, guard e",
		results: "b ok, c ok, d changed, e ok",
	}, {
		rule:    "they do not look past a barrier",
		work:    steps{looksAhead, barrier("x"), inSync("b")},
		trips:   "probe b a | apply a | probe b",
		results: "b ok",
	}, {
		rule: "the play gets its output",
		work: steps{returns(program.Result{Stdout: "out"}, true, named)},
		run: func(w *world) {
			w.stage()
			known, _ := w.host("web1").StepResults()
			w.expect("result", known["a"], program.Result{Stdout: "out"}.Fact())
		},
	}, {
		rule:    "a condition that is already known to be unmet keeps it from starting, and from being probed",
		work:    steps{looksAhead, module(differs("b"), conditional)},
		trips:   "probe if a | apply a, probe if",
		results: "b ok",
	}})
}

// notice is a call whose title says what it knows of the handler h.
func notice() *program.Step {
	return call("notice", func(d program.Driver, around *program.Surroundings) error {
		title := "idle"
		switch n := around.Notices[0]; {
		case n.Now:
			title = "notified"
		case n.Earlier:
			title = "left over"
		case n.Maybe != "":
			title = "maybe"
		}
		return d.Report(program.Verdict{Title: title})
	}, inYAML)
}

func TestCallKnowsWhichHandlersArePending(t *testing.T) {
	says := func(n program.Notice) *program.Step {
		return call("says", func(_ program.Driver, around *program.Surroundings) error {
			around.Notices[0] = n
			return nil
		}, inYAML)
	}
	flush := call("flush", func(program.Driver, *program.Surroundings) error { return nil }, inYAML, func(s *program.Step) { s.Flow.Call.Source = nil })
	play(t, []scenario{{
		rule:    "it follows the recipe's results without asking the host",
		work:    steps{notice(), differs("a", notifies("h")), notice(), handler("h"), notice()},
		trips:   "probe a h | mark h, apply a | probe h | apply h",
		results: "idle ok, a changed, notified ok, h changed, idle ok",
	}, {
		rule:    "it tells those of an earlier run apart",
		left:    "h",
		work:    steps{notice(), module(differs("a"), notifies("h")), notice()},
		results: "left over ok, a changed, notified ok",
		pending: "h",
	}, {
		rule:    "after a failed change they are listed again, once",
		work:    steps{differs("a", ignored, notifies("h")), notice(), notice()},
		on:      incidents{"apply a": {fails}},
		trips:   "probe a | mark h, apply a | list",
		results: "a rescued, notified ok, notified ok",
		pending: "h",
	}, {
		rule:    "a failed call may have left none",
		work:    steps{module(differs("a"), ignored, notifies("h")), notice()},
		on:      incidents{"guard a": always(fails)},
		results: "a rescued, idle ok",
	}, {
		rule:    "the copies of a handler that the recipe has run are removed",
		work:    steps{module(differs("a", asRoot), inYAML, notifies("h")), flush, handler("h"), flush},
		results: "a changed, h changed",
	}, {
		rule:    "a check tells it what is planned",
		check:   true,
		work:    steps{differs("a", notifies("h")), notice()},
		results: "a planned, notified ok",
	}, {
		rule:    "in a check it may notify one",
		check:   true,
		work:    steps{says(program.Notice{Now: true}), handler("h")},
		results: "h planned",
	}, {
		rule:    "it may run one",
		check:   true,
		left:    "h",
		work:    steps{says(program.Notice{}), handler("h")},
		results: "h ok",
		pending: "h",
	}, {
		rule:    "it may leave that open",
		check:   true,
		work:    steps{says(program.Notice{Maybe: "it depends on x"}), notice(), handler("h")},
		results: "maybe ok, h waiting",
		shows:   fields{"h.Err": "it depends on x"},
	}, {
		rule:    "it does not start without that knowledge",
		work:    steps{notice()},
		on:      incidents{"connect": {isDown}},
		results: "host unreachable",
		err:     "...no route",
	}, {
		rule:    "a task in sync, or work that does not count, notifies none",
		work:    steps{inSync("a", notifies("h")), script("b", finds(uncounted.Note), notifies("h")), notice()},
		results: "a ok, b ok, idle ok",
	}, {
		rule:    "they are also listed for the cleanup after a failure",
		work:    steps{block(program.Block{Body: steps{differs("a", notifies("h"))}, Always: steps{module(inSync("b", asRoot), inYAML), notice()}})},
		on:      incidents{"apply a": {fails}},
		results: "a failed, b ok, notified ok",
		err:     "...boom",
		pending: "h",
	}, {
		rule:    "a leftover that a call notifies is this run's",
		left:    "h",
		work:    steps{says(program.Notice{Now: true}), notice()},
		results: "notified ok",
		pending: "h",
	}, {
		rule:    "a handler that was notified again keeps its records",
		left:    "h",
		work:    steps{handler("h"), module(differs("a", asRoot), inYAML, notifies("h")), flush},
		results: "h changed, a changed",
		pending: "h, h@root",
	}, {
		rule:    "so does one that the recipe has not run",
		left:    "h@root",
		work:    steps{module(inSync("a", asRoot), inYAML), flush},
		results: "a ok",
		pending: "h@root",
	}, {
		rule:    "a leftover that a check has planned is done",
		check:   true,
		left:    "h",
		work:    steps{handler("h"), notice()},
		results: "h planned, idle ok provisionally",
		pending: "h",
	}, {
		rule:    "a call may settle what was open",
		check:   true,
		work:    steps{says(program.Notice{Maybe: "it depends on x"}), says(program.Notice{}), handler("h")},
		results: "h ok",
	}})
}

// returns is a call without steps that has a result.
func returns(r program.Result, known bool, options ...option) *program.Step {
	s := call("a", nil, options...)
	s.Flow.Call.Run = func(context.Context, program.Driver, *program.Surroundings) (program.Result, bool, error) {
		return r, known, nil
	}
	return s
}
