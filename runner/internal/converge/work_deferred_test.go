package converge_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// deferred is a task that wants its setting to be what the hosts print for the script "token".
func deferred(name, from string, options ...option) *program.Step {
	q := &program.Query{Source: "token"}
	for host := range strings.FieldsSeq(from) {
		q.From = append(q.From, inventory.Host{Name: host})
	}
	q.Resolve = func(answers []program.Answer) (tasks.Task, []sh.Secret, error) {
		secrets := []sh.Secret{sh.NewSecret("hunter2")}
		want := ""
		for _, a := range answers {
			if a.Err != nil {
				return nil, secrets, fmt.Errorf("%w (unasked %t, excluded %t)", a.Err, a.Unasked, a.Excluded)
			}
			want += a.Printed
		}
		return differs(name, wants(cmp.Or(want, "old"))).Task, secrets, nil
	}
	return newStep(name, program.Step{Query: q}, options)
}

func onlyWeb1(host string) bool { return host == "web1" }

func TestDeferredTaskIsBuiltFromWhatHostsPrint(t *testing.T) {
	play(t, []scenario{{
		rule:    "they are asked together, after the earlier work, and once for consecutive tasks",
		work:    steps{differs("a"), deferred("b", "db1 db2"), deferred("c", "db1")},
		on:      incidents{"db1: run token": {prints("1")}, "db2: run token": {prints("2")}},
		trips:   "probe a | apply a | db1: run token & db2: run token | probe b c | apply b c",
		results: "a changed, b changed, c changed",
		shows:   fields{"b.Steps.0.Want": "12", "c.Steps.0.Want": "1"},
	}, {
		rule:    "a task whose failure is handled asks by itself",
		work:    steps{deferred("a", "db"), deferred("b", "db", ignored), deferred("c", "db")},
		trips:   "db: run token | probe a | db: run token | probe b | db: run token | probe c",
		results: "a ok, b ok, c ok",
	}, {
		rule:    "its secrets are masked",
		work:    steps{deferred("a", "db")},
		on:      incidents{"run token": {prints("hunter2")}},
		results: "a changed",
		shows:   fields{"a.Steps.0.Want": "(secret)"},
	}, {
		rule:    "it may be delegated",
		work:    steps{deferred("a", "web1", delegatedTo("lb"))},
		on:      incidents{"run token": {prints("1")}},
		trips:   "run token | lb: probe a | lb: apply a",
		results: "a changed",
	}, {
		rule:    "a missing answer fails it after the tasks before it, and does not fail the source",
		work:    steps{deferred("a", "db1"), deferred("b", "db2")},
		on:      incidents{"db2: connect": {isDown}},
		results: "a ok, b failed",
		err:     "web1: main: b: asking db2: no route (unasked false, excluded false)",
	}, {
		rule:    "a source that hangs gets a new shell",
		work:    steps{deferred("a", "db", ignored), deferred("b", "db")},
		on:      incidents{"run token": {hangs}},
		results: "a rescued, b ok",
		took:    time.Minute,
	}, {
		rule:    "one that has failed is not asked",
		hosts:   "db",
		work:    steps{inSync("x")},
		on:      incidents{"probe x": {fails}},
		run:     thenStage(deferred("a", "db")),
		trips:   "db: probe x",
		results: "db: x failed; web1: a failed",
		err:     "...it failed earlier (unasked true, excluded false)",
	}, {
		rule:    "one outside the limit is asked with a warning",
		config:  converge.Config{Limit: onlyWeb1},
		work:    steps{deferred("a", "web1 a b c d e f")},
		on:      incidents{"a: connect": {isDown}},
		results: "a failed",
		err:     "...outside the limit... (unasked true, excluded true)",
		warns:   "...read-only: a, b, c, d, e, and 1 more",
	}, {
		rule:    "a missing answer waits for planned changes",
		check:   true,
		work:    steps{differs("x"), deferred("a", "db")},
		on:      incidents{"run token": {fails}},
		results: "x planned, a waiting",
	}, {
		rule:    "a task in sync waits if its source has planned changes",
		check:   true,
		hosts:   "db",
		work:    steps{differs("x")},
		run:     thenStage(deferred("a", "other"), deferred("b", "db")),
		results: "db: x planned; web1: a ok, b waiting",
		shows:   fields{"b.Err": "it depends on output from db, which has pending changes"},
	}, {
		rule:    "that source may be its own host",
		check:   true,
		work:    steps{differs("x"), deferred("a", "web1")},
		results: "x planned, a waiting",
	}, {
		rule:  "it waits for a source that does not exist yet",
		check: true,
		work:  steps{differs("x"), deferred("a", "db")},
		run: func(w *world) {
			w.host("db").MarkAbsent("create")
			w.stage()
		},
		trips:   "probe x",
		results: "x planned, a waiting",
	}, {
		rule:    "its handler waits with it",
		check:   true,
		work:    steps{differs("x"), deferred("a", "db", notifies("h")), inSync("b"), handler("h")},
		on:      incidents{"run token": {fails}},
		results: "x planned, a waiting, b ok provisionally, h waiting",
	}, {
		rule:    "a delegated one also waits for its source",
		check:   true,
		work:    steps{differs("x"), deferred("a", "web1", delegatedTo("lb"))},
		results: "x planned, a waiting",
	}, {
		rule:    "it is not blamed if a task before it fails",
		work:    steps{deferred("a", "db1"), deferred("b", "db2")},
		on:      incidents{"probe a": {fails}, "db2: connect": {isDown}},
		results: "a failed, b skipped",
		err:     "...a: ...boom",
	}, {
		rule:    "nor if the run is canceled",
		work:    steps{deferred("a", "db")},
		on:      incidents{"run token": {isCanceled}},
		results: "a skipped",
		err:     "context canceled",
	}, {
		rule:    "different scripts get their own answers",
		work:    steps{deferred("a", "db"), deferred("b", "db", func(s *program.Step) { s.Query.Source = "key" })},
		on:      incidents{"run token": {prints("1")}, "run key": {prints("2")}},
		trips:   "db: run token key | ...",
		results: "a changed, b changed",
		shows:   fields{"a.Steps.0.Want": "1", "b.Steps.0.Want": "2"},
	}, {
		rule:    "a source that is lost is not asked again",
		work:    steps{deferred("a", "db")},
		on:      incidents{"run token": {disconnects}},
		trips:   "db: run token",
		results: "a failed",
		err:     "...asking db: connection reset...",
	}, {
		rule:    "a branch may name a source that is new to the run",
		work:    steps{ifChanged("none", nil, deferred("a", "db"))},
		results: "a ok",
	}, {
		rule:    "one whose condition is not met asks nobody",
		work:    steps{deferred("a", "db1"), deferred("b", "db2", conditional)},
		trips:   "db1: run token | probe a if",
		results: "a ok, b ok",
	}})
}
