package converge_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const allChanged = "web1: a changed, b changed; web2: a changed, b changed"

// onBoth returns the round trips that web1 and web2 make side by side.
func onBoth(trips ...string) string {
	for i, text := range trips {
		trips[i] = "web1: " + text + " & web2: " + text
	}
	return strings.Join(trips, " | ")
}

func TestHostsInStepRunAheadOnlyWhereNoneCanTell(t *testing.T) {
	source := localFile(t)
	play(t, []scenario{{
		rule:    "all finish a script before any starts the next",
		hosts:   "web1 web2",
		work:    steps{playbook(script("a"), script("b"))},
		on:      incidents{"web2: apply a": {takes(time.Second)}},
		trips:   onBoth("probe a", "apply a", "apply b"),
		results: allChanged,
		took:    time.Second,
	}, {
		rule:    "edits of different files share a round trip, up to the next script",
		hosts:   "web1 web2",
		work:    steps{playbook(edit("a"), edit("b"), script("c"), edit("d"), edit("e"))},
		trips:   onBoth("probe a b d e", "apply a b", "apply c", "probe d e", "apply d e"),
		results: "...; web2: a changed, b changed, c changed, d changed, e changed",
	}, {
		rule:    "an edit that may reach further does not",
		hosts:   "web1 web2",
		work:    steps{playbook(edit("a"), differs("b", edits("/b", isWide)))},
		trips:   onBoth("probe a b", "apply a", "apply b"),
		results: allChanged,
	}, {
		rule:    "nor does one that the flow may not reach",
		hosts:   "web1 web2",
		work:    steps{playbook(edit("a"), edit("b", uncertain))},
		trips:   onBoth("probe a b", "apply a", "apply b"),
		results: allChanged,
	}, {
		rule:  "nor one of a file that another host may share under another path",
		hosts: "web1 web2",
		workOf: map[string]steps{
			"web1": {playbook(differs("a", edits("/srv/x")), edit("b"))},
			"web2": {playbook(edit("a"), differs("b", edits("/mnt/x")))},
		},
		trips:   onBoth("probe a b", "apply a", "apply b"),
		results: allChanged,
	}, {
		rule:    "paths that all hosts have in common may have the same last element",
		hosts:   "web1 web2",
		work:    steps{playbook(differs("a", edits("/srv/x")), differs("b", edits("/mnt/x")))},
		trips:   onBoth("probe a b", "apply a b"),
		results: allChanged,
	}, {
		rule:    "a file may follow a directory that all hosts create alike",
		hosts:   "web1 web2",
		work:    steps{playbook(differs("a", edits("/app", isDirectory)), differs("b", edits("/app/b")))},
		trips:   onBoth("probe a b", "apply a b"),
		results: allChanged,
	}, {
		rule:  "it may not if only one does",
		hosts: "web1 web2",
		workOf: map[string]steps{
			"web1": {playbook(differs("a", edits("/app", isDirectory)), edit("b"))},
			"web2": {playbook(edit("a"), differs("b", edits("/app/b")))},
		},
		trips:   onBoth("probe a b", "apply a", "apply b"),
		results: allChanged,
	}, {
		rule:  "no host reads a source early that another may write",
		hosts: "web1 web2",
		workOf: map[string]steps{
			"web1": {playbook(differs("a", edits("/mnt/motd.j2")), edit("b"))},
			"web2": {playbook(edit("a"), edit("b", hasSource(source)))},
		},
		trips:   onBoth("probe a b", "apply a", "apply b"),
		results: allChanged,
	}, {
		rule:    "nor writes one early that another reads",
		hosts:   "web1 web2",
		work:    steps{playbook(edit("a", hasSource(source)), differs("b", edits("/mnt/motd.j2")))},
		trips:   onBoth("probe a b", "apply a", "apply b"),
		results: allChanged,
	}, {
		rule:    "no host passes the script of another",
		hosts:   "web1 web2",
		work:    steps{playbook(edit("a"), edit("b"), edit("c"))},
		workOf:  map[string]steps{"web2": {playbook(edit("a"), script("b"), edit("c"))}},
		trips:   "... | web1: apply a b & web2: apply a | web2: apply b | web1: apply c & web2: apply c",
		results: "...; web2: a changed, b changed, c changed",
	}, {
		rule:    "a host in sync is asked for its edits at the next task",
		hosts:   "web1 web2",
		work:    steps{playbook(edit("a"), edit("b"), edit("c"))},
		workOf:  map[string]steps{"web2": {playbook(edit("a", wants("old")), edit("b", wants("old")), edit("c", wants("old")))}},
		trips:   "... | web1: apply a | web1: probe b c & web2: probe b c | web1: apply b c | web2: probe c",
		results: "web1: a changed, b changed, c changed; web2: a ok, b ok, c ok",
	}, {
		rule:  "none runs ahead if the failure of another would stop it",
		hosts: "web1 web2",
		work:  steps{playbook(edit("a"), edit("b"))},
		run: func(w *world) {
			w.stopped = stopsAt(1)
			w.stage()
		},
		trips:   onBoth("probe a b", "apply a", "apply b"),
		results: allChanged,
	}, {
		rule:    "with one fork they take turns",
		config:  converge.Config{Forks: 1},
		hosts:   "web1 web2",
		work:    steps{playbook(edit("a"), edit("b"))},
		trips:   "web1: probe a b | web1: apply a | web2: probe a b | web2: apply a | web1: apply b | web2: apply b",
		results: allChanged,
	}, {
		rule:    "hosts that are not in step need no grant",
		hosts:   "web1 web2",
		work:    steps{playbook(edit("a", free), edit("b", free))},
		trips:   onBoth("probe a b", "apply a b"),
		results: allChanged,
	}, {
		rule:    "they run ahead up to the task before a conflict",
		hosts:   "web1 web2",
		work:    steps{playbook(edit("a"), edit("b"), differs("c", edits("/etc/a")))},
		trips:   onBoth("probe a b c", "apply a b", "apply c"),
		results: "...; web2: a changed, b changed, c changed",
	}, {
		rule:    "a path of one host may be the common one of an earlier task",
		hosts:   "web1 web2",
		work:    steps{playbook(edit("a"), edit("b"))},
		workOf:  map[string]steps{"web2": {playbook(edit("a"), differs("b", edits("/mnt/a")))}},
		trips:   onBoth("probe a b", "apply a", "apply b"),
		results: allChanged,
	}, {
		rule:    "even hosts that are not in step stop at what may reach further",
		hosts:   "web1 web2",
		work:    steps{playbook(edit("a", free), differs("b", edits("/b", isWide), free), edit("c", free))},
		trips:   onBoth("probe a b c", "apply a", "apply b", "apply c"),
		results: "...; web2: a changed, b changed, c changed",
	}, {
		rule:  "and they heed a limit on failures",
		hosts: "web1 web2",
		work:  steps{playbook(edit("a", free), edit("b", free))},
		run: func(w *world) {
			w.stopped = stopsAt(1)
			w.stage()
		},
		trips:   onBoth("probe a b", "apply a", "apply b"),
		results: allChanged,
	}})
}

func TestOutdatedObservationOnlySuggestsAChange(t *testing.T) {
	play(t, []scenario{{
		rule:    "the change is sent at once, and its guard is the new probe",
		hosts:   "web1 web2",
		work:    steps{playbook(script("a"), edit("b"))},
		on:      incidents{"apply a": always(sets("b", "new"))},
		trips:   onBoth("probe b a", "apply a", "stale b, probe b"),
		results: "web1: a changed, b ok; web2: a changed, b ok",
	}, {
		rule:    "a task that was in sync is probed again",
		hosts:   "web1 web2",
		work:    steps{playbook(script("a"), edit("b", wants("old")))},
		on:      incidents{"apply a": always(sets("b", "other"))},
		trips:   onBoth("probe b a", "apply a", "probe b", "apply b"),
		results: allChanged,
	}, {
		rule:    "a change that needs approval is probed again",
		config:  converge.Config{Approve: refuses("nothing")},
		hosts:   "web1 web2",
		work:    steps{playbook(script("a"), edit("b"))},
		trips:   onBoth("probe b a", "apply a", "probe b", "apply b"),
		results: allChanged,
	}, {
		rule:    "so is one with an upload",
		hosts:   "web1 web2",
		work:    steps{playbook(script("a"), edit("b", uploads))},
		trips:   onBoth("probe b a", "apply a", "probe b", "apply b"),
		results: allChanged,
	}, {
		rule:    "so is one whose probe contacts a server",
		hosts:   "web1 web2",
		work:    steps{playbook(script("a"), edit("b", outbound))},
		trips:   onBoth("probe b a", "apply a", "probe b", "apply b"),
		results: allChanged,
	}, {
		rule:    "where hosts cannot run ahead, each task probes the next one",
		hosts:   "web1 web2",
		work:    steps{unforeseen(edit("a", lockstep), edit("b", lockstep), edit("c", lockstep, wants("old")))},
		trips:   onBoth("probe a", "apply a, probe b", "apply b, probe c", "probe c"),
		results: "...; web2: a changed, b changed, c ok",
	}, {
		rule:    "that also happens while a delegate works",
		hosts:   "web1 web2",
		work:    steps{unforeseen(inSync("a"), script("d", delegatedTo("lb"), lockstep), edit("b"))},
		trips:   "... | lb: probe d & web1: probe b & web2: probe b | ...lb: apply d | web1: apply b & web2: apply b",
		results: "...; web2: a ok, d changed, b changed",
	}, {
		rule:    "a file expects the directory that an earlier task has created",
		hosts:   "web1 web2",
		work:    steps{playbook(script("a"), edit("b", expectsOld))},
		on:      incidents{"probe b": times(2, prints("missing"))},
		trips:   onBoth("probe b a", "apply a", "apply b"),
		results: allChanged,
	}, {
		rule:    "a long script is not sent in vain",
		hosts:   "web1 web2",
		work:    steps{playbook(script("a"), edit("b", withStep(func(s *tasks.Step) { s.Do = sh.Script(strings.Repeat(":", 33<<10)) })))},
		trips:   onBoth("probe b a", "apply a", "probe b", "apply b"),
		results: allChanged,
	}, {
		rule:    "after a sleep the connection is tested first",
		run:     between(sleep, edit("a")),
		trips:   "probe a | probe a | apply a",
		results: "a ok, a changed",
		took:    time.Second,
	}, {
		rule:    "the next task is not probed early if it contacts a server, or is no edit",
		hosts:   "web1 web2",
		work:    steps{unforeseen(edit("a", lockstep), edit("b", lockstep, outbound), differs("c"))},
		trips:   onBoth("probe a", "apply a", "probe b c", "apply b", "probe c", "apply c"),
		results: "...; web2: a changed, b changed, c changed",
	}, {
		rule:    "a connection that breaks while a delegate works is replaced",
		hosts:   "web1 web2",
		work:    steps{unforeseen(inSync("a"), script("d", delegatedTo("lb"), lockstep), edit("b"))},
		on:      incidents{"probe b": times(2, disconnects)},
		trips:   "...lb: apply d | web1: probe b & web2: probe b | web1: apply b & web2: apply b",
		results: "...; web2: a ok, d changed, b changed",
	}})
}
