package converge_test

import (
	"errors"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestBlockDecidesWhatFollowsAFailure(t *testing.T) {
	try := func(recovers bool) *program.Step {
		return block(program.Block{
			Body: steps{differs("a"), differs("b")}, Rescue: steps{differs("rescue")}, Always: steps{differs("always")}, Recovers: recovers,
		})
	}
	play(t, []scenario{{
		rule:    "without one, the rescue is not even probed",
		work:    steps{try(true)},
		trips:   "probe a b always | apply a, probe b always | apply b, probe always | apply always",
		results: "a changed, b changed, always changed",
	}, {
		rule:    "the host goes on after a rescue",
		work:    steps{try(true), differs("c")},
		on:      incidents{"apply a": {fails}},
		results: "a rescued, b skipped, rescue changed, always changed, c changed",
		shows:   fields{"web1.Rescued": 1},
	}, {
		rule:    "after a rollback the failure stands",
		work:    steps{try(false), differs("c")},
		on:      incidents{"apply a": {fails}},
		results: "a failed, b skipped, rescue changed, always changed, c skipped",
		err:     "web1: main: a: ...boom",
	}, {
		rule:    "a rescue that fails is the host's error",
		work:    steps{try(true)},
		on:      incidents{"apply a": {fails}, "apply rescue": {fails}},
		results: "a rescued, b skipped, rescue failed, always changed",
		err:     "web1: main: rescue: ...boom",
	}, {
		rule: "a rollback that fails is a further error",
		work: steps{try(false)},
		on:   incidents{"apply a": {fails}, "apply rescue": {fails}},
		run: func(w *world) {
			w.stage()
			w.expect("problems", w.host("web1").Outcome.Problems(), 2)
		},
		results: "a failed, b skipped, rescue failed, always changed",
		err:     "web1: main: a: ...; web1: main: rescue: ...",
	}, {
		rule:    "an outer block rescues what an inner one passes on",
		work:    steps{block(program.Block{Body: steps{try(false)}, Rescue: steps{differs("outer")}, Recovers: true})},
		on:      incidents{"apply b": {fails}},
		results: "a changed, b rescued, rescue changed, always changed, outer changed",
	}, {
		rule:    "a panic is not rescued",
		work:    steps{try(true)},
		on:      incidents{"probe a": {prints("panic")}},
		results: "a failed, b skipped, always changed",
		err:     "...a bug...",
	}, {
		rule:    "nor is a lost host",
		work:    steps{try(true)},
		on:      incidents{"apply a": {disconnects}},
		results: "a failed, host lost, b skipped, always skipped",
		err:     "...connection reset",
	}, {
		rule:    "an ignored failure needs no block",
		work:    steps{differs("a", ignored), differs("b")},
		on:      incidents{"apply a": {fails}},
		results: "a rescued, b changed",
	}, {
		rule:    "the condition of a rescue that is not needed is cleared",
		left:    "condition of r",
		work:    steps{block(program.Block{Body: steps{inSync("a")}, Rescue: steps{differs("r", conditional)}})},
		trips:   "probe a if | apply if",
		results: "a ok",
	}, {
		rule:    "a rollback runs even after a panic",
		work:    steps{try(false)},
		on:      incidents{"probe a": {prints("panic")}},
		results: "a failed, b skipped, rescue changed, always changed",
		err:     "...a bug...",
	}})
}

func TestCheckReportsARescueAsFarAsItMayRun(t *testing.T) {
	try := func(body ...*program.Step) *program.Step {
		return block(program.Block{Body: body, Rescue: steps{differs("rescue", notifies("h"))}, Recovers: true})
	}
	play(t, []scenario{{
		rule:    "without a change it is left out",
		check:   true,
		work:    steps{try(inSync("a"))},
		results: "a ok",
	}, {
		rule:    "a change with a known result is expected to succeed",
		check:   true,
		work:    steps{try(differs("a")), handler("h")},
		results: "a planned, rescue ok provisionally, h ok",
	}, {
		rule:    "after another change it waits, and so does what depends on it",
		check:   true,
		work:    steps{try(differs("a", unmodeled)), inSync("b", manages("rescue")), handler("h")},
		results: "a planned, rescue waiting, b waiting, h waiting",
		shows:   fields{"rescue.Err": "it runs only after a failure at or after a"},
	}, {
		rule:    "the changes after a script may never be made",
		check:   true,
		work:    steps{try(differs("a"), script("s", harmless, declares(only("s"))), differs("b")), differs("a2", manages("a")), differs("b2", manages("b"))},
		results: "a planned, s planned, b planned, rescue waiting, a2 ok, b2 waiting",
	}, {
		rule:    "a health check has to hold after the changes before it",
		check:   true,
		work:    steps{try(inSync("early", waits), differs("a"), inSync("late", waits)), inSync("outside", waits)},
		results: "early ok, a planned, late waiting, rescue waiting, outside ok",
	}, {
		rule:    "the known result may be that of a delegate",
		check:   true,
		work:    steps{try(differs("a", delegatedTo("lb")))},
		results: "a planned, rescue ok provisionally",
	}, {
		rule:  "only its tasks are reported",
		check: true,
		work: steps{
			block(program.Block{Body: steps{differs("a")}, Rescue: steps{try(inSync("b"))}}),
			block(program.Block{Body: steps{script("c")}, Rescue: steps{try(inSync("d"))}}),
		},
		results: "a planned, b ok provisionally, rescue ok provisionally, c planned, d waiting, rescue waiting",
	}, {
		rule:    "the changes after a known one or an ignored script are made",
		check:   true,
		work:    steps{try(differs("a"), script("s", ignored, harmless, declares(only("s"))), differs("b")), differs("b2", manages("b"))},
		results: "a planned, s planned, b planned, rescue waiting, b2 ok",
	}, {
		rule:    "a task in sync after a script stays known",
		check:   true,
		work:    steps{try(script("s", harmless, declares(only("s"))), inSync("a"), differs("b")), inSync("a2", manages("a")), differs("b2", manages("b"))},
		results: "s planned, a ok, b planned, rescue waiting, a2 ok, b2 waiting",
	}, {
		rule:    "a branch in it may notify any handler",
		check:   true,
		work:    steps{block(program.Block{Body: steps{script("a")}, Rescue: steps{brokenBranch("a")}}), handler("h")},
		results: "a planned, branch waiting, h waiting",
	}, {
		rule:    "other tasks in sync are ok",
		check:   true,
		work:    steps{try(differs("a"), inSync("b"))},
		results: "a planned, b ok, rescue ok provisionally",
	}})
}

func brokenBranch(of string) *program.Step {
	return branch(of, func(program.Result) (program.Expansion, error) { return program.Expansion{}, errors.New("no way") })
}

func TestBranchFollowsTheRealResult(t *testing.T) {
	either := ifChanged("a", differs("yes"), differs("no"))
	echo := branch("a", func(r program.Result) (program.Expansion, error) {
		return program.Expansion{Warnings: []string{r.Fact()}, Secrets: []sh.Secret{sh.NewSecret("hunter2")}}, nil
	})
	play(t, []scenario{{
		rule:    "after a change, its work is probed early but applied later",
		work:    steps{differs("a", named), either},
		trips:   "probe a | apply a, probe yes | apply yes",
		results: "a changed, yes changed",
	}, {
		rule:    "after a task in sync, it joins the chain, whose guard verifies that result",
		work:    steps{differs("x"), inSync("a", named), either},
		trips:   "probe x a | probe no | apply x, guard a, apply no",
		results: "x changed, a ok, no changed",
	}, {
		rule:    "a function that may keep its result is called only when it is reached",
		work:    steps{differs("x"), inSync("a", named), keeping(ifChanged("a", differs("yes"), differs("no")))},
		trips:   "probe x a | apply x, guard a | probe no | apply no",
		results: "x changed, a ok, no changed",
	}, {
		rule:    "a check gives it no made-up result, so later results are provisional",
		check:   true,
		work:    steps{script("a", named), keeping(ifChanged("a", differs("yes"), differs("no"))), inSync("b")},
		results: "a planned, branch waiting, b ok provisionally",
	}, {
		rule:    "work for a result that was only expected is dropped",
		work:    steps{differs("x"), inSync("a", named), either},
		on:      incidents{"apply x": {sets("a", "other")}},
		results: "x changed, a changed, yes changed",
	}, {
		rule:    "nothing is expected of a script, and later work waits for the branch",
		work:    steps{script("a", named), either, differs("b")},
		trips:   "probe a b | apply a, probe b | probe yes | apply yes b",
		results: "a changed, yes changed, b changed",
	}, {
		rule: "it gets the output of a script, which is not shown as progress",
		work: steps{script("a", named), echo},
		on:   incidents{"apply a": {prints("out")}},
		run: func(w *world) {
			w.stage()
			w.expect("progress", w.progress(), "probing, idle, probing, a, a, idle")
		},
		results: "a changed",
		warns:   "true false 0 \"out\" \"\" \"\"",
	}, {
		rule:    "it gets an ignored failure, and only that result's warnings are shown",
		work:    steps{differs("a", named, ignored), echo},
		on:      incidents{"apply a": {fails}},
		results: "a rescued",
		warns:   "false false 1 \"\" \"boom\" \"...boom\"",
	}, {
		rule:    "it gets the output of a failed probe",
		work:    steps{differs("a", named, ignored), echo},
		on:      incidents{"probe a": {fails}},
		results: "a rescued",
		warns:   "false false 1 \"old\" \"boom\" \"...boom\"",
	}, {
		rule:    "it gets the value that a task reads, and its secrets are masked",
		work:    steps{inSync("a", named, plans(func(c *tasks.Change) { c.Output = "hunter2" })), echo},
		results: "a ok",
		warns:   "false false 0 \"(secret)\" \"\" \"\"",
	}, {
		rule:  "a task that the run leaves out is skipped",
		work:  steps{echo},
		warns: "false true 0 \"\" \"\" \"\"",
	}, {
		rule:    "so is one whose condition is not met",
		work:    steps{differs("a", named, conditional), echo},
		results: "a ok",
		warns:   "false true 0 \"\" \"\" \"\"",
	}, {
		rule:    "an error of the branch fails the host",
		work:    steps{differs("a", named), brokenBranch("a"), differs("b")},
		results: "a changed, branch failed, b skipped",
		err:     "...no way",
	}, {
		rule:    "a check follows a planned change",
		check:   true,
		work:    steps{differs("a", named), either},
		results: "a planned, yes planned",
		shows:   fields{"a.UsesResults": false, "yes.UsesResults": true},
	}, {
		rule:    "it waits for a script, and so do the handlers and all that either way alters",
		check:   true,
		work:    steps{script("a", named), either, inSync("b", manages("yes")), inSync("c", manages("no")), handler("h")},
		results: "a planned, branch waiting, b waiting, c waiting, h waiting",
		shows:   fields{"branch.Err": "it depends on the result of a", "b.Err": "...change of branch"},
	}, {
		rule:    "it waits for a change that may fail and be ignored",
		check:   true,
		work:    steps{differs("a", named, ignored, unmodeled), either},
		results: "a planned, branch waiting",
	}, {
		rule:    "such a change is expected to succeed if its result is known",
		check:   true,
		work:    steps{differs("a", named, ignored), either},
		results: "a planned, yes planned",
	}, {
		rule:    "the secrets of its tasks are masked",
		work:    steps{inSync("a", named), ifChanged("a", nil, inSync("b", hasSecret("hunter2"), finds("hunter2")))},
		results: "a ok, b ok",
		shows:   fields{"b.Found": "(secret)"},
	}, {
		rule:  "a task of a rescue that has not run is skipped",
		work:  steps{block(program.Block{Rescue: steps{differs("a", named)}}), echo},
		warns: "false true 0 \"\" \"\" \"\"",
	}, {
		rule:    "it is told if an output was cut",
		work:    steps{script("a", named), echo},
		on:      incidents{"apply a": {func(a *action) { a.Cut = true }}},
		results: "a changed",
		warns:   "true false 0 \"\" \"\" \"\" cut",
	}, {
		rule: "the play gets no result of its tasks, and does not hear of dropped ones",
		work: steps{differs("x"), inSync("a", named), ifChanged("a", inSync("yes", named), inSync("no", named))},
		on:   incidents{"apply x": {sets("a", "other")}},
		run: func(w *world) {
			w.stage()
			_, unknown := w.host("web1").StepResults()
			w.expect("unknown", unknown, "[yes]")
		},
		results: "x changed, a changed, yes ok",
	}, {
		rule:    "a change whose failure is not ignored is always expected to succeed",
		check:   true,
		work:    steps{differs("a", named, unmodeled), either},
		results: "a planned, yes planned",
	}, {
		rule: "its tasks after a failure are reported as skipped",
		work: steps{branch("none", func(program.Result) (program.Expansion, error) {
			return program.Expansion{Steps: steps{differs("a"), differs("b")}}, nil
		})},
		on:      incidents{"apply a": {fails}},
		results: "a failed, b skipped",
		err:     "...boom",
	}, {
		rule:    "a branch that waits does not trigger conditional tasks",
		check:   true,
		work:    steps{script("a", named), either, differs("b", conditional)},
		results: "a planned, branch waiting, b ok provisionally",
	}})
}
