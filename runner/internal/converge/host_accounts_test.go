package converge_test

import (
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// inOwnShell has a step run in a shell of the user app, whichever account the host is in.
func inOwnShell(s *program.Step) {
	s.Login = &program.Login{Become: inventory.Become{Enabled: true, User: "app"}}
}

// amongTasks makes a flow one that other work follows.
func amongTasks(s *program.Step) *program.Step {
	s.Flow.Roster = nil
	return s
}

func TestFlowMayWorkInSeveralAccounts(t *testing.T) {
	play(t, []scenario{{
		rule:    "an observation is only used in the account that made it",
		work:    steps{playbook(inSync("a"), inSync("a", asRoot), inSync("a"))},
		trips:   "probe a | root: probe a | probe a",
		results: "a ok, a ok, a ok",
	}, {
		rule:    "the tasks of the recipe run in its own",
		work:    steps{amongTasks(playbook(inSync("a", asRoot))), differs("b")},
		trips:   "root: probe b a | probe b | apply b",
		results: "a ok, b changed",
	}, {
		rule: "so does the next stage, which may become root itself",
		work: steps{inSync("a")},
		run: func(w *world) {
			w.stage()
			w.fleet.BeginStage("", []*recipes.Host{{Host: account("web1", true)}})
			w.stage()
		},
		trips:   "probe a | root: probe a",
		results: "a ok, a ok",
	}, {
		rule: "a fact may need root, too",
		run: func(w *world) {
			w.host("web1").Gather(w.ctx, []recipes.Need{{Host: account("web1", true), Probe: "id"}}, false)
		},
		trips: "root: run id",
	}, {
		rule: "a delegate returns to its own account",
		work: steps{playbook(inSync("d", func(s *program.Step) { s.On = new(account("lb", true)) }))},
		run: func(w *world) {
			lb := w.host("lb")
			w.stage()
			w.expect("still root", lb.Login().Connection.Become.Enabled, false)
		},
		trips:   "lb: root: probe d",
		results: "d ok",
	}, {
		rule:    "a single host waits in full for the lock of root",
		config:  converge.Config{LockWait: time.Minute},
		work:    steps{playbook(inSync("a", asRoot))},
		on:      incidents{"send": {isLocked}},
		results: "host unreachable",
		err:     "...alice...",
		took:    time.Minute,
	}, {
		rule:    "on the way back it does not, since that could deadlock",
		config:  converge.Config{LockWait: time.Minute},
		work:    steps{playbook(inSync("a", asRoot), inSync("b"))},
		on:      incidents{"send": {works, isLocked}},
		results: "a ok, host unreachable",
		err:     "...alice...",
		took:    converge.LockGrace,
	}, {
		rule:    "nor do several hosts",
		config:  converge.Config{LockWait: time.Minute},
		hosts:   "web1 web2",
		work:    steps{playbook(inSync("a", asRoot))},
		on:      incidents{"web1: send": {isLocked}},
		results: "web1: host unreachable; web2: a ok",
		err:     "...alice...",
		took:    converge.LockGrace,
	}, {
		rule: "a stage does not keep the login that a playbook has left",
		work: steps{flow(func(d program.Driver) error {
			d.Login(inventory.Host{Name: "web1", Connection: inventory.Connection{User: "other"}})
			return nil
		})},
		run: func(w *world) {
			w.stage()
			w.fleet.BeginStage("", []*recipes.Host{{Host: account("web1", false)}})
			w.expect("user", w.host("web1").Login().Connection.User, "")
		},
	}, {
		rule:    "a module after tasks in YAML is in the recipe's account",
		work:    steps{module(inSync("a", asRoot), inYAML), module(inSync("b", asRoot), inYAML), module(inSync("c"))},
		trips:   "list | root: probe a | root: probe b | probe c",
		results: "a ok, b ok, c ok",
	}, {
		rule: "a later stage does not return to the account of an earlier one",
		work: steps{module(inSync("a"))},
		run: func(w *world) {
			w.stage()
			w.fleet.BeginStage("", []*recipes.Host{{Host: account("web1", true)}})
			w.stage()
		},
		trips:   "probe a | root: probe a",
		results: "a ok, a ok",
	}, {
		rule: "a delegate only stays root if the current stage has made it so",
		work: steps{inSync("d", delegatedTo("lb"))},
		run: func(w *world) {
			w.host("lb")
			w.fleet.BeginStage("", []*recipes.Host{{Host: account("lb", true)}})
			w.stage()
			w.fleet.BeginStage("", nil)
			w.stage()
		},
		trips:   "lb: root: probe d | lb: probe d",
		results: "d ok, d ok",
	}, {
		rule:  "hosts that delegate to different accounts never share an extra shell",
		hosts: "web1 web2",
		workOf: map[string]steps{"web1": {playbook(inSync("a", delegatedTo("web2")))},
			"web2": {playbook(inSync("b", func(s *program.Step) { s.On = new(account("web2", true)) }))}},
		trips:   "web2: probe a | web2: root: probe b",
		results: "web1: a ok; web2: b ok",
	}})
}

func TestRefusalOfSudoFailsOnlyTheStepsThatNeedIt(t *testing.T) {
	play(t, []scenario{{
		rule:    "the login user goes on, and does not probe the refused step",
		work:    steps{playbook(inSync("a", asRoot, ignored), inSync("b"))},
		on:      incidents{"root: connect": {sudoRefuses}},
		trips:   "root: no connection | probe b",
		results: "a rescued, b ok",
	}, {
		rule:    "the next step of root tries again",
		work:    steps{playbook(inSync("a", asRoot, ignored), inSync("b", asRoot), inSync("c", asRoot, inOwnShell))},
		on:      incidents{"root: connect": {sudoRefuses}},
		trips:   "root: no connection | root: probe b | root: probe c",
		results: "a rescued, b ok, c ok",
	}, {
		rule:    "steps with their own shell fall back to the login user, after one attempt",
		work:    steps{playbook(inSync("a", asRoot, inOwnShell), inSync("b", asRoot, inOwnShell))},
		on:      incidents{"root: connect": {sudoRefuses}},
		trips:   "root: no connection | probe a | probe b",
		results: "a ok, b ok",
	}, {
		rule: "a delegate that refuses does not fail, and the flow is told why",
		on:   incidents{"root: connect": {sudoRefuses}},
		run: driven(func(w *world, d program.Driver) error {
			onRoot := func(s *program.Step) { s.On = new(account("lb", true)) }
			_, err := d.Do(inSync("a", onRoot), nil)
			w.expect("password", err.(*program.Refusal).Password, true)
			return interpret(d, inSync("b", onRoot, inOwnShell))
		}),
		trips:   "lb: root: no connection | lb: probe ...b",
		results: "b ok",
	}, {
		rule:    "a refusal while locking does not concern another account",
		work:    steps{playbook(inSync("a", asRoot))},
		on:      incidents{"connect": {sudoRefuses}},
		run:     withLock(func(w *world, l *converge.Lock, p *converge.Part) { l.Try(w.ctx, p) }),
		results: "a ok",
	}, {
		rule:    "a new connection leaves it to the next step",
		on:      incidents{"connect": {works, sudoRefuses}},
		run:     between(func(d program.Driver) error { return d.Reconnect(0) }),
		results: "a ok",
	}, {
		rule: "a step of root never falls back, even after one that has",
		on:   incidents{"root: connect": always(sudoRefuses)},
		run: driven(func(w *world, d program.Driver) error {
			err := interpret(d, inSync("a", asRoot, inOwnShell))
			_, refused := d.Do(script("b", func(s *program.Step) { s.Login = &program.Login{} }), nil)
			w.expect("refused", fault.Is[*program.Refusal](refused), true)
			return err
		}),
		trips:   "root: no connection | probe a | root: no connection",
		results: "a ok",
	}})
}
