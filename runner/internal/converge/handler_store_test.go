package converge_test

import (
	"errors"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
)

// marking is a flow that does the steps, and then writes or removes the record h.
func marking(pending bool, work ...*program.Step) *program.Step {
	return flow(func(d program.Driver) error {
		return errors.Join(interpret(d, work...), d.Mark(pending, program.Record{Name: "h"}))
	})
}

func TestRecordOfAHandlerIsKeptWhereTheNextRunWillLook(t *testing.T) {
	clears := ordered(func(o *program.Ordering) { o.RemovesRecords = []program.Record{{Name: "h"}} })
	play(t, []scenario{{
		rule:    "the start account gets a copy before a change in another, once",
		work:    steps{playbook(differs("a", asRoot, notifies("h")), differs("b", asRoot, notifies("h")))},
		trips:   "root: probe a | mark h | root: mark h, apply a | root: probe b | root: mark h, apply b",
		results: "a changed, b changed",
		pending: "h, h@root",
	}, {
		rule:    "a task in sync writes none",
		work:    steps{playbook(inSync("a", asRoot, notifies("h")))},
		results: "a ok",
	}, {
		rule:    "if the copy fails, that is only a warning",
		work:    steps{playbook(differs("a", asRoot, notifies("h")))},
		on:      incidents{"mark": {fails}},
		results: "a changed",
		warns:   "web1: cannot record a pending handler in another account: ...boom",
		pending: "h@root",
	}, {
		rule: "a chain gets its copies afterwards, so an edit that needs one does not join",
		run: driven(func(_ *world, d program.Driver) error {
			d.Login(account("web1", true))
			later := steps{script("b", notifies("g")), edit("c", notifies("h"))}
			_, probed := d.Do(inSync("c"), nil)
			_, err := d.Do(script("a"), func(_ bool, speculate program.Speculate) { lookAhead(later, program.Certain, speculate) })
			return errors.Join(probed, err)
		}),
		trips:   "root: probe c | root: apply a, mark g, apply b, probe c | mark g",
		results: "b changed",
		pending: "g, g@root",
	}, {
		rule:    "the flow may write it itself",
		work:    steps{marking(true, inSync("a", asRoot))},
		trips:   "root: probe a | mark h | root: mark h",
		results: "a ok",
		pending: "h, h@root",
	}, {
		rule:    "that also updates the copies in other accounts",
		left:    "h@root",
		work:    steps{marking(true, inSync("a", asRoot), inSync("b"))},
		trips:   "root: probe a | probe b | root: mark h | mark h",
		results: "a ok, b ok",
		pending: "h, h@root",
	}, {
		rule:    "if root is refused, the login user does that",
		work:    steps{marking(true, inSync("a", asRoot, ignored))},
		on:      incidents{"root: connect": always(sudoRefuses)},
		results: "a rescued",
		pending: "h",
	}, {
		rule:    "an error in the current account fails the host",
		work:    steps{marking(true)},
		on:      incidents{"mark": {fails}},
		results: "flow failed",
		err:     "...boom",
	}, {
		rule:    "it is removed from all accounts, and can then be written anew",
		work:    steps{marking(false, differs("a", asRoot, notifies("h")), inSync("b")), playbook(differs("c", asRoot, notifies("h")))},
		trips:   "... | root: unmark h | unmark h | root: probe c | mark h | ...",
		results: "a changed, b ok, c changed",
		pending: "h, h@root",
	}, {
		rule:    "a handler's script removes it in its own round trip",
		left:    "h",
		work:    steps{marking(false, script("restart", clears))},
		trips:   "probe restart | apply restart, unmark h",
		results: "restart changed",
	}, {
		rule:    "a change that hrun has to verify does not",
		left:    "h",
		work:    steps{marking(false, differs("restart", clears))},
		trips:   "probe restart | apply restart | unmark h",
		results: "restart changed",
	}, {
		rule:    "nor does a script in another shell",
		left:    "h",
		work:    steps{marking(false, script("restart", clears, inOwnShell))},
		trips:   "probe restart | apply restart | unmark h",
		results: "restart changed",
	}, {
		rule:    "nor one that notifies handlers itself",
		left:    "h",
		work:    steps{marking(false, script("restart", clears, notifies("g")))},
		trips:   "probe restart | mark g, apply restart | unmark h",
		results: "restart changed",
		pending: "g",
	}, {
		rule:    "a check writes none",
		check:   true,
		work:    steps{marking(true, differs("a", asRoot, notifies("h")), differs("d", delegatedTo("lb"), notifies("h")))},
		trips:   "root: probe a | lb: probe d",
		results: "a planned, d planned",
	}, {
		rule: "that of an earlier run is claimed once, and is then no leftover",
		left: "h@root, other@root",
		run: func(w *world) {
			driven(func(w *world, d program.Driver) error {
				err := interpret(d, inSync("a", asRoot))
				isH := func(r program.Record) bool { return r.Name == "h" }
				w.expect("claimed", d.Claim(program.Claimant{Name: "h"}, isH), []program.Record{{
					Name: "h", Notes: []string{"a note"}, Origin: program.Origin{Task: "an earlier task"},
					Path: "/state/owed/to-h", Drop: "run: hrun handlers web1 -b --drop h",
				}})
				err = errors.Join(err, d.Reconnect(0))
				w.expect("claimed again", d.Claim(program.Claimant{Name: "h"}, isH), "[]")
				return err
			})(w)
			w.fleet.WarnOfLeftovers()
		},
		results: "a ok",
		warns:   "web1: handler other is ... -b --drop other",
		pending: "h@root, other@root",
	}, {
		rule:    "a flow that has failed may not have come to that, so there is no warning",
		left:    "h",
		work:    steps{playbook(inSync("a"))},
		on:      incidents{"probe a": {fails}},
		run:     warnOfLeftovers,
		results: "a failed",
		err:     "...boom",
		pending: "h",
	}, {
		rule:    "one that was written again after its handler is removed again",
		left:    "h",
		work:    steps{marking(false, script("restart", clears), script("b", notifies("h"), uncertain))},
		results: "restart changed, b changed",
	}, {
		rule:  "one that the run has not seen is removed too, even over a new connection",
		left:  "h",
		work:  steps{marking(false)},
		on:    incidents{"mark": {disconnects}},
		trips: "ping | unmark h",
	}, {
		rule:    "one that was removed is no leftover",
		left:    "h",
		work:    steps{marking(false, inSync("a"))},
		run:     warnOfLeftovers,
		results: "a ok",
	}, {
		rule:    "a delegated handler does not touch those of its delegate",
		left:    "h",
		work:    steps{marking(false, script("restart", clears, delegatedTo("lb")))},
		results: "restart changed",
		pending: "lb: h",
	}, {
		rule:    "an edit that needs a copy is not sent on an outdated observation",
		work:    steps{playbook(inSync("b", asRoot), script("a", asRoot), edit("b", asRoot, notifies("h")))},
		trips:   "... | root: probe b | mark h | root: mark h, apply b",
		results: "b ok, a changed, b changed",
		pending: "h, h@root",
	}, {
		rule:    "a delegated task in sync gets no copy",
		work:    steps{playbook(inSync("d", delegatedTo("lb"), asRoot, notifies("h")))},
		results: "d ok",
	}})
}
