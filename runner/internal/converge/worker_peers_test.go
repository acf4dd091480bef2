package converge_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// echo is a [program.Sharing] that warns of each message.
type echo struct{ program.Sharing }

func (echo) Receive(d program.Driver, message []byte) error {
	d.Warn(d.Host() + " says " + string(message))
	return nil
}

func TestWorkerDoesItsOwnHostsAndMirrorsTheOthers(t *testing.T) {
	stage := onWorkers((*world).stage)
	publishes := flow(func(d program.Driver) error {
		d.Conceal("hunter2")
		d.Infer("swordfish-42", secret.NoLog)
		d.Publish(fmt.Appendf(nil, "hunter2 swordfish-42 %t %t", d.Elsewhere("db1"), d.Elsewhere("web2")))
		return d.Wait([]int{0})
	})
	publishes.Flow.Sharing = echo{}
	play(t, []scenario{{
		rule:  "each learns the outcome and the lock of every host",
		hosts: "db1 web1",
		work:  steps{differs("a")},
		on:    incidents{"db1: apply a": {fails}},
		run: onWorkers(func(w *world) {
			w.stage()
			w.expect("held", w.host("db1").Lock.Held(), true)
			w.fleet.ReleaseAll()
			w.expect("held after the release", w.host("db1").Lock.Held(), false)
		}),
		trips:   "db1: probe a & web1: probe a | db1: apply a & web1: apply a",
		results: "db1: a failed; web1: a changed",
		err:     "db1: main: a: ...boom",
		shows:   fields{"db1.Failed": 1, "db1.Trips": 2},
	}, {
		rule:    "barriers hold across workers, whose changes outdate all observations",
		hosts:   "db1 web1",
		workOf:  map[string]steps{"db1": {differs("a"), barrier("x"), inSync("c")}, "web1": {inSync("a"), barrier("x"), inSync("b")}},
		run:     stage,
		trips:   "db1: probe a c & web1: probe a b | db1: apply a | db1: probe c & web1: probe b",
		results: "db1: a changed, c ok; web1: a ok, b ok",
	}, {
		rule:  "so does a sleep, which is no change",
		hosts: "db1",
		work:  steps{flow(sleep)},
		run: onWorkers(func(w *world) {
			later := w.add("web1", program.Part{Work: steps{inSync("b")}})
			w.each(complete, append(w.parts(), w.add("web1", program.Part{Work: steps{inSync("a")}}))...)
			w.each(complete, later)
			w.expect("changed", w.fleet.Changed(), false)
		}),
		trips:   "web1: probe b a | web1: probe b",
		results: "web1: a ok, b ok",
		took:    time.Second,
	}, {
		rule:    "flows stay in step",
		hosts:   "db1 web1",
		work:    steps{playbook(edit("a"), edit("b"))},
		on:      incidents{"db1: apply a": {takes(time.Second)}},
		run:     stage,
		trips:   "... | db1: apply b & web1: apply b",
		results: "db1: a changed, b changed; web1: a changed, b changed",
		took:    time.Second,
	}, {
		rule:    "a flow has no chains, which a stopping worker could not hold back",
		work:    steps{playbook(script("a"), script("b"))},
		run:     stage,
		trips:   "probe a | apply a | apply b",
		results: "a changed, b changed",
	}, {
		rule:  "messages and secrets reach the other workers",
		hosts: "db1",
		work:  steps{publishes},
		run:   stage,
		warns: "db1 says (secret) (secret) false true",
	}, {
		rule: "so does a stop",
		work: steps{flow(func(d program.Driver) error {
			d.Stop()
			return nil
		})},
		run: onWorkers(func(w *world) {
			w.stage()
			w.expect("halted", w.fleet.Halted(), true)
		}),
	}, {
		rule:  "so do values and failures, and a width of 1 holds for all together",
		hosts: "db1 web1",
		work:  steps{inSync("a")},
		on:    incidents{"db1: connect": {isDown}},
		run: onWorkers(func(w *world) {
			parts := w.parts()
			hosts := w.fleet.Hosts()
			var names converge.Results[string]
			var failed []any
			w.fleet.Watch(1, hosts,
				func(h *converge.Host) { complete(parts[slices.Index(hosts, h)], w.ctx) },
				func(h *converge.Host, unreached bool) { failed = append(failed, h.Name, unreached) })
			w.expect("failed", failed, "[db1 true]")
			w.fleet.InOrder(hosts, func(h *converge.Host) { names.Set(h, h.Name) }, nil)
			w.expect("values", names.Of(hosts[0])+" "+names.Of(hosts[1]), "db1 web1")
		}),
		trips:   "db1: no connection | web1: probe a",
		results: "db1: host unreachable, a skipped; web1: a ok",
		err:     "...no route",
	}, {
		rule: "a host is queried by its own worker",
		work: steps{deferred("a", "db1")},
		on:   incidents{"run token": {prints("1")}},
		run: onWorkers(func(w *world) {
			w.stage()
			db := w.host("db1")
			w.expect("has asked db1", w.fleet.Counts()["db1"].Trips > 0, !db.Elsewhere())
		}),
		results: "a changed",
		shows:   fields{"a.Steps.0.Want": "1"},
	}, {
		rule: "a task is only delegated within its worker, or to the control node",
		work: steps{playbook(differs("a", delegatedTo("web2"))), differs("b", delegatedTo("local")), differs("c", delegatedTo("db1"))},
		run: onWorkers(func(w *world) {
			w.stage()
			w.expect("the delegate is locked", w.host("web2").Lock.Held(), true)
		}),
		results: "a changed, b changed, c failed",
		err:     "...put both hosts in one queue",
	}, {
		rule: "workers that have built different plays abort",
		run: onWorkers(func(w *world) {
			w.expect("with the same play", w.fleet.Agree("same"), nil)
			w.expect("with another", w.fleet.Agree(fmt.Sprint(w.host("db1").Elsewhere())), context.Canceled)
			w.expect("cause", context.Cause(w.ctx), "the workers of queues db and web have built different plays...")
		}),
	}, {
		rule:    "a planned change on another worker may fix an error, and reaches tasks that ask servers",
		check:   true,
		hosts:   "db1",
		work:    steps{differs("a")},
		on:      incidents{"probe d": {fails}},
		run:     onWorkers(thenStage(inSync("b"), inSync("c", asksServer), inSync("d"))),
		results: "db1: a planned; web1: b ok, c ok provisionally, d waiting",
		shows:   fields{"d.Err": "...change of a on db1"},
	}, {
		rule:    "a script there reaches all tasks",
		check:   true,
		hosts:   "db1",
		work:    steps{script("a")},
		run:     onWorkers(thenStage(inSync("b"))),
		results: "db1: a planned; web1: b ok provisionally",
	}, {
		rule:    "a read-only stage does not reach another worker's host either",
		work:    steps{inSync("a", delegatedTo("local")), ifChanged("none", nil, inSync("b", delegatedTo("db1")))},
		run:     onWorkers(inspect),
		trips:   "local: probe a",
		results: "a ok, b failed",
		err:     "...put both hosts in one queue",
	}, {
		rule:  "findings, conflicts and absent hosts are mirrored, too",
		hosts: "db1",
		work:  steps{differs("a")},
		on:    incidents{"db2: send": {isLocked}},
		run: onWorkers(func(w *world) {
			inspect(w)
			w.each(func(p *converge.Part, ctx context.Context) {
				p.Host.Lock.Try(ctx, p)
				p.Host.MarkAbsent("create")
			}, w.add("db2", program.Part{}))
			w.expect("conflict", w.host("db2").Lock.Conflict(), "...alice...")
			w.expect("absent", w.host("db2").Outcome.Absent(), true)
		}),
		results: "db1: a failed",
		err:     "db1: main: a: ...",
	}, {
		rule:  "a change on another worker counts for the run",
		hosts: "db1",
		work:  steps{differs("a"), flow(sleep)},
		run: onWorkers(func(w *world) {
			w.stage()
			w.expect("changed", w.fleet.Changed(), true)
		}),
		results: "db1: a changed",
		took:    time.Second,
	}, {
		rule: "workers that give a job to different hosts abort",
		run: onWorkers(func(w *world) {
			theirs := slices.DeleteFunc([]*converge.Host{w.host("db1"), w.host("web1")}, func(h *converge.Host) bool { return !h.Elsewhere() })
			w.fleet.Each(converge.Forks, theirs, nil)
			w.expect("cause", context.Cause(w.ctx), "...different plays...")
		}),
	}, {
		rule: "a run in one process shares nothing, but masks the same",
		work: steps{flow(func(d program.Driver) error {
			d.Infer("swordfish-42", secret.NoLog)
			d.Warn(fmt.Sprint("swordfish-42 ", d.Shared(), d.Elsewhere("db1")))
			return nil
		})},
		warns: "(secret) false false",
	}})
}
