package converge_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

func managesUnit(s *program.Step) { declares(effect.Manages(effect.Unit.Of(s.Title)))(s) }
func asksServer(s *program.Step)  { reads(nil, effect.Remote)(s) }

func TestResultIsProvisionalIfAChangeMayReachIt(t *testing.T) {
	play(t, []scenario{{
		rule:    "a script reaches all after it",
		check:   true,
		work:    steps{inSync("a"), script("b"), inSync("c"), differs("d")},
		results: "a ok, b planned, c ok provisionally, d planned provisionally",
		shows:   fields{"web1.Provisional": 2},
	}, {
		rule:    "a harmless script matters only once something has changed",
		check:   true,
		work:    steps{script("a", harmless), inSync("b"), differs("c"), inSync("d")},
		results: "a planned, b ok, c planned, d ok provisionally",
		shows:   fields{"a.Opaque": false},
	}, {
		rule:    "the change of a service reaches its whole machine",
		check:   true,
		work:    steps{differs("a", managesUnit), inSync("b")},
		results: "a planned, b ok provisionally",
	}, {
		rule:    "waiting for one does not, and nor does housekeeping",
		check:   true,
		work:    steps{differs("a", managesUnit, waits), differs("b", managesUnit, housekeeping), inSync("c")},
		results: "a planned, b ok provisionally, c ok",
	}, {
		rule:    "any change reaches a task that looks beyond what it declares",
		check:   true,
		work:    steps{differs("a"), inSync("b", managesUnit), inSync("c", asksServer), inSync("d")},
		results: "a planned, b ok provisionally, c ok provisionally, d ok",
	}, {
		rule:    "a task may consult what it need not wait for",
		check:   true,
		work:    steps{differs("a"), inSync("b", declares(effect.Consulting(only("b"), setting.Of("a"))))},
		results: "a planned, b ok provisionally",
	}, {
		rule:    "nothing is certain once the play has used a provisional result",
		check:   true,
		work:    steps{differs("a"), inSync("b", managesUnit, named), inSync("c")},
		results: "a planned, b ok provisionally, c ok provisionally",
	}, {
		rule:    "a handler uses the result, too",
		check:   true,
		work:    steps{differs("a"), inSync("b", managesUnit, notifies("h")), handler("h")},
		results: "a planned, b ok provisionally, h ok provisionally",
	}, {
		rule:    "using a certain result changes nothing",
		check:   true,
		work:    steps{inSync("x", named), differs("a"), inSync("b"), inSync("c", managesUnit, named), inSync("d")},
		results: "x ok, a planned, b ok, c ok provisionally, d ok provisionally",
	}, {
		rule:  "a flow is told which change is the cause",
		check: true,
		run: driven(func(w *world, d program.Driver) error {
			err := interpret(d, differs("a"))
			w.expect("cause before", d.ProvisionalCause(), "")
			_, failed := d.Do(inSync("b", managesUnit), nil)
			w.expect("cause of the step", d.ProvisionalCause(), "a")
			err = errors.Join(err, failed, d.Report(program.Verdict{Title: "b", Kept: true}))
			w.expect("cause once it is kept", d.ProvisionalCause(), "a")
			return err
		}),
		results: "a planned, b ok provisionally",
	}})
}

func TestHostsSeeEachOthersChangesOnlyBetweenRounds(t *testing.T) {
	connected := func(c inventory.Connection, hosts string, later *program.Step) func(*world) {
		return func(w *world) {
			for name := range strings.FieldsSeq(hosts) {
				w.fleet.Host(inventory.Host{Name: name, Connection: c})
			}
			thenStage(later)(w)
		}
	}
	play(t, []scenario{{
		rule:    "a script reaches the other hosts after a barrier, whichever is faster",
		check:   true,
		config:  converge.Config{Forks: 1},
		hosts:   "web1 web2",
		workOf:  map[string]steps{"web1": {script("a")}, "web2": {inSync("b"), barrier("x"), inSync("c")}},
		results: "web1: a planned; web2: b ok, c ok provisionally",
	}, {
		rule:    "other changes reach only the tasks that ask servers",
		check:   true,
		hosts:   "web2",
		work:    steps{differs("a", managesUnit)},
		run:     thenStage(inSync("b", managesUnit), inSync("c", asksServer), inSync("d", outbound)),
		results: "web1: b ok, c ok provisionally, d ok provisionally; web2: a planned",
	}, {
		rule:    "a service of the control node reaches all hosts",
		check:   true,
		hosts:   "local",
		work:    steps{differs("a", managesUnit)},
		run:     connected(inventory.Connection{Kind: inventory.Local}, "local", inSync("b")),
		results: "local: a planned; web1: b ok provisionally",
	}, {
		rule:    "a provisional result that the play has used reaches all hosts",
		check:   true,
		hosts:   "web2",
		work:    steps{differs("a"), inSync("b", managesUnit, named)},
		run:     thenStage(inSync("c")),
		results: "web1: c ok provisionally; web2: a planned, b ok provisionally",
	}, {
		rule:    "two names of one machine share a forecast",
		check:   true,
		hosts:   "web2",
		work:    steps{differs("a")},
		run:     connected(inventory.Connection{Address: "shared"}, "web1 web2", differs("a")),
		results: "web1: a ok; web2: a planned",
	}, {
		rule:    "another port is another machine",
		check:   true,
		hosts:   "web2",
		work:    steps{differs("a")},
		run:     connected(inventory.Connection{Address: "web1", Port: 2222}, "web2", differs("a")),
		results: "web1: a planned; web2: a planned",
	}, {
		rule:    "each round shares its changes, and the last host by name is named",
		check:   true,
		hosts:   "web3 web2 web1",
		work:    steps{differs("a"), barrier("x"), script("b")},
		workOf:  map[string]steps{"web1": {barrier("x"), barrier("y"), inSync("c"), inSync("d")}},
		on:      incidents{"probe d": {fails}},
		results: "web1: c ok provisionally, d waiting; ...",
		shows:   fields{"d.Err": "...change of b on web3"},
	}, {
		rule:    "a task that declares nothing does not wait for its namesake on another name of the machine",
		check:   true,
		hosts:   "web2",
		work:    steps{differs("a", declares(effect.Manages(effect.Undeclared.Of("a"))))},
		run:     connected(inventory.Connection{Address: "shared"}, "web1 web2", differs("a", reads(effect.Undeclared.Of("a"), 0))),
		results: "web1: a planned provisionally; web2: a planned",
	}})
}
