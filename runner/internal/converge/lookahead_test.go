package converge_test

import (
	"slices"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

func TestLaterStepsAreProbedEarly(t *testing.T) {
	similar := func(s *program.Step) { s.Similar = inSync("like").Task }
	play(t, []scenario{{
		rule:    "their probes share the round trip of the step that is due",
		work:    steps{unforeseen(inSync("a"), inSync("b"), inSync("c"), inSync("d"))},
		trips:   "probe a | probe b c d",
		results: "a ok, b ok, c ok, d ok",
	}, {
		rule:    "that can be turned off",
		config:  converge.Config{NoLookahead: true},
		work:    steps{playbook(inSync("a"), edit("b"), edit("c"))},
		trips:   "probe a | probe b | apply b | probe c | apply c",
		results: "a ok, b changed, c changed",
	}, {
		rule:    "steps with the same probe share an observation",
		work:    steps{playbook(inSync("a"), inSync("b", manages("a")))},
		trips:   "probe a",
		results: "a ok, b ok",
	}, {
		rule:    "those of different users do not",
		work:    steps{playbook(inSync("a"), inSync("b", manages("a"), func(s *program.Step) { s.User = "app" }))},
		trips:   "probe a b",
		results: "a ok, b ok",
	}, {
		rule:    "no two steps get the same answer for a value",
		work:    steps{unforeseen(inSync("a"), inSync("b", isValue), inSync("c", isValue, manages("b")))},
		on:      incidents{"probe c": {fails}},
		trips:   "probe a | probe b c",
		results: "a ok, b ok, c failed",
		err:     "...boom",
	}, {
		rule:    "a value also outdates the state with the same probe",
		run:     between(func(d program.Driver) error { return interpret(d, inSync("a", isValue)) }, inSync("a"), inSync("a", isValue)),
		trips:   "probe a | probe a | probe a a",
		results: "a ok, a ok, a ok, a ok",
	}, {
		rule:    "after a change they are probed again, up to the next change",
		work:    steps{playbook(differs("a"), inSync("b"), differs("c"), inSync("d"))},
		trips:   "probe a b c d | apply a, probe b c | apply c, probe d",
		results: "a changed, b ok, c changed, d ok",
	}, {
		rule:    "so an early probe hides no change",
		work:    steps{playbook(differs("a"), inSync("b"))},
		on:      incidents{"apply a": {sets("b", "other")}},
		results: "a changed, b changed",
	}, {
		rule:    "they are also probed after a failure",
		work:    steps{playbook(differs("a", ignored), inSync("b"))},
		on:      incidents{"apply a": {fails}},
		trips:   "probe a b | apply a, probe b",
		results: "a rescued, b ok",
	}, {
		rule:    "they are not probed after a reboot",
		work:    steps{playbook(differs("a", reboots), inSync("b"))},
		trips:   "probe a b | apply a | probe b",
		results: "a changed, b ok",
	}, {
		rule:    "past a script, the steps that may join its chain are probed",
		work:    steps{unforeseen(inSync("a"), inSync("b"), script("c"), edit("d"))},
		trips:   "probe a | probe b d | apply c d",
		results: "a ok, b ok, c changed, d changed",
	}, {
		rule:    "a request to a server is only sent when it is due",
		work:    steps{unforeseen(script("a"), inSync("b", outbound), script("c"))},
		trips:   "probe a | apply a | probe b | apply c",
		results: "a changed, b ok, c changed",
	}, {
		rule:    "a similar task may show that it is not needed",
		work:    steps{unforeseen(inSync("a"), inSync("b"), inSync("c", outbound, similar))},
		trips:   "probe a | probe b c",
		results: "a ok, b ok, c ok",
	}, {
		rule:    "it cannot show that a change is needed",
		work:    steps{unforeseen(inSync("a"), inSync("b"), differs("c", outbound, similar))},
		trips:   "probe a | probe b c | probe c | apply c",
		results: "a ok, b ok, c changed",
	}, {
		rule:    "nor anything if its probe has failed",
		work:    steps{unforeseen(inSync("a"), inSync("b"), inSync("c", outbound, similar))},
		on:      incidents{"probe c": {fails}},
		trips:   "probe a | probe b c | probe c",
		results: "a ok, b ok, c ok",
	}, {
		rule:    "nor anything after a planned change",
		check:   true,
		work:    steps{unforeseen(differs("a"), inSync("b"), inSync("c", outbound, similar))},
		trips:   "probe a | probe b c | probe c",
		results: "a planned, b ok, c ok provisionally",
	}, {
		rule:    "a step that waits for something outdates all observations",
		work:    steps{playbook(inSync("a"), inSync("b", awaits), inSync("c"))},
		trips:   "probe a c | probe b c",
		results: "a ok, b ok, c ok",
	}, {
		rule:    "among several hosts, it does so when it has finished",
		hosts:   "web1 web2",
		work:    steps{playbook(inSync("a"), inSync("b", awaits), inSync("c"))},
		trips:   "... | web1: probe b & web2: probe b | web1: probe c & web2: probe c",
		results: "web1: a ok, b ok, c ok; web2: a ok, b ok, c ok",
	}, {
		rule:    "an early probe that hangs is only repeated when it is due",
		work:    steps{unforeseen(inSync("a"), differs("b"), inSync("c"))},
		on:      incidents{"probe c": {hangs}},
		trips:   "probe a | probe b c | apply b | probe c",
		results: "a ok, b changed, c ok",
		took:    time.Minute,
	}, {
		rule:    "the lookahead ends after 1024 steps",
		work:    steps{unforeseen(numbered("s", 1027, inSync)...)},
		trips:   "probe s1 | probe s2 ... s1026 | probe s1027",
		results: "...s1027 ok",
	}, {
		rule:    "a similar task shows nothing once its observation is outdated",
		run:     between(func(d program.Driver) error { return interpret(d, inSync("like"), script("b")) }, inSync("c", outbound, similar)),
		trips:   "... | apply b | probe c",
		results: "a ok, like ok, b changed, c ok",
	}, {
		rule: "the shell is told which probes it may leave out",
		work: steps{unforeseen(inSync("a"), inSync("b"), inSync("c"))},
		run: func(w *world) {
			w.stage()
			probes := w.sessions[0].batches[1].Probes
			w.expect("ahead", []bool{probes[0].Ahead, probes[1].Ahead}, "[false true]")
		},
		results: "a ok, b ok, c ok",
	}, {
		rule:    "the lookahead gets shorter while changes make its probes useless",
		work:    steps{playbook(slices.Concat(numbered("d", 6, differs), numbered("s", 65, inSync))...)},
		trips:   "... s64 | probe s65",
		results: "...s65 ok",
	}, {
		rule: "steps with different logins share no observation",
		work: steps{playbook(inSync("a"), inSync("b", manages("a"), inOwnShell))},
		run: func(w *world) {
			w.stage()
			first := w.sessions[0].batches[0]
			w.expect("watch, ahead", []bool{first.Watch, first.Probes[1].Ahead}, "[true true]")
		},
		trips:   "probe a b",
		results: "a ok, b ok",
	}})
}
