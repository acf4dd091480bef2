package converge_test

import (
	"context"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/report"
)

// inUpdate has the change of a task begin the rolling update.
func inUpdate(s *program.Step) { marks(program.UpdateMarker("app"))(s) }

// rollingPart gives web1 the scenario's work as a rolling update.
func (w *world) rollingPart() *converge.Part {
	if w.incidents["run rank"] == nil {
		w.incidents["run rank"] = []incident{prints("7\n")}
	}
	return w.add("web1", program.Part{
		Before: steps{script("drain", inUpdate, harmless)}, Work: w.work, After: steps{script("undrain", harmless)}, Gate: steps{inSync("gate")},
		End: steps{handlerOf("end", program.UpdateMarker("app"))}, Rank: "rank",
	})
}

// rolling returns a run that ranks the host, and takes it through the phases if its update is due.
func rolling(phases ...func(*converge.Update, context.Context)) func(*world) {
	return func(w *world) {
		w.each(func(p *converge.Part, ctx context.Context) {
			u := p.Update(ctx)
			if u == nil {
				p.RequireResults()
				return
			}
			for _, phase := range phases {
				phase(u, ctx)
			}
		}, w.rollingPart())
	}
}

func TestRollingUpdateDrainsAHostOnlyForAChange(t *testing.T) {
	apply := rolling((*converge.Update).Apply)
	play(t, []scenario{{
		rule: "a host in sync is left alone",
		work: steps{
			inSync("a", named), barrier("x"), block(program.Block{Body: steps{ifChanged("a", nil, inSync("b"))}}),
			deferred("c", "db"), inSync("d", delegatedTo("lb")),
		},
		run:     apply,
		trips:   "probe a end | db: run token | lb: probe d | probe c b",
		results: "a ok, b ok, c ok, d ok, end ok",
	}, {
		rule:    "the marker is pending from before the drain until the gate has passed",
		work:    steps{differs("a")},
		run:     apply,
		trips:   "probe a end | run rank | probe drain | mark gate of app, apply drain | probe a | apply a | probe undrain gate | apply undrain, guard gate | probe end | apply end",
		results: "drain changed, a changed, undrain changed, gate ok, end ok",
		shows:   fields{"end.Type": report.TypeRollingUpdate},
	}, {
		rule:    "a task that cannot be built yet counts as a change",
		work:    steps{deferred("a", "db")},
		on:      incidents{"run token": times(2, fails)},
		run:     apply,
		results: "drain changed, a ok, undrain changed, gate ok, end ok",
	}, {
		rule:    "an update that is no longer due is left out",
		work:    steps{deferred("a", "db")},
		on:      incidents{"run token": {fails}},
		run:     apply,
		results: "a ok, end ok",
	}, {
		rule:    "a task that cannot be planned fails before the drain",
		work:    steps{inSync("a"), differs("b")},
		on:      incidents{"probe b": {fails}},
		run:     apply,
		trips:   "probe a b end | run rank",
		results: "b failed",
		err:     "...boom",
	}, {
		rule:    "it does not if an earlier change may fix it",
		work:    steps{differs("a"), differs("b")},
		on:      incidents{"probe b": {fails}},
		run:     apply,
		results: "drain changed, a changed, b changed, undrain changed, gate ok, end ok",
	}, {
		rule:    "a host whose drain fails is put back into service",
		work:    steps{differs("a")},
		on:      incidents{"apply drain": {fails}},
		run:     apply,
		results: "drain failed, a skipped, undrain changed, gate ok, end ok",
		err:     "...drain: ...boom",
	}, {
		rule:    "that is not needed if the drain has not started",
		work:    steps{differs("a")},
		on:      incidents{"probe drain": {fails}},
		run:     apply,
		results: "drain failed, a skipped",
		err:     "...boom",
	}, {
		rule:    "a host that is lost is left to the next run",
		work:    steps{differs("a")},
		on:      incidents{"apply drain": {disconnects}},
		run:     apply,
		results: "drain failed, host lost, a skipped",
		err:     "...reset",
		pending: "gate of app",
	}, {
		rule:    "a host whose work fails stays drained",
		work:    steps{differs("a")},
		on:      incidents{"apply a": {fails}},
		run:     apply,
		results: "drain changed, a failed",
		err:     "...boom",
		pending: "gate of app",
	}, {
		rule:    "a failure after the work leaves the update pending",
		work:    steps{differs("a")},
		on:      incidents{"apply undrain": {fails}},
		run:     apply,
		results: "drain changed, a changed, undrain failed, gate skipped",
		err:     "...boom",
		pending: "gate of app",
	}, {
		rule:    "the next run finishes it without a drain, even if the rank fails",
		left:    "gate of app",
		work:    steps{inSync("a")},
		on:      incidents{"run rank": {fails}},
		run:     apply,
		results: "a ok, undrain changed, gate ok, end ok",
		shows:   fields{"end.Found": "resumed from an earlier run", "end.Leftover": nil},
	}})
}

func TestRankDecidesHowAHostIsUpdated(t *testing.T) {
	idle := rolling((*converge.Update).StartIdle, (*converge.Update).FinishIdle)
	play(t, []scenario{{
		rule: "a number is its place in the order",
		work: steps{differs("a")},
		run: func(w *world) {
			u := w.rollingPart().Update(w.ctx)
			w.expect("rank, idle, changes, resumed", []any{u.Rank, u.Idle, u.Changes, u.Resumed}, "[7 false true false]")
		},
	}, {
		rule:    "another word fails it",
		work:    steps{differs("a")},
		on:      incidents{"run rank": {prints("soon")}},
		run:     rolling(),
		results: "a failed",
		err:     "...rank printed \"soon\"...",
	}, {
		rule:    "so does a failed script",
		work:    steps{differs("a")},
		on:      incidents{"run rank": {fails}},
		run:     rolling(),
		results: "a failed",
		err:     "...boom",
	}, {
		rule:    "an idle host needs no drain, marker or gate",
		work:    steps{differs("a", inUpdate)},
		run:     idle,
		trips:   "probe a end | run rank | apply a",
		results: "a changed, end ok",
	}, {
		rule:    "one that an earlier update has broken needs the gate",
		left:    "gate of app",
		work:    steps{differs("a", inUpdate)},
		run:     idle,
		results: "a changed, undrain changed, gate ok, end ok",
	}, {
		rule:    "after a stop, a host whose work is done is undrained",
		left:    "gate of app",
		work:    steps{inSync("a")},
		run:     rolling((*converge.Update).Undrain),
		results: "undrain changed",
		pending: "gate of app",
	}, {
		rule:    "one with work left is not",
		left:    "gate of app",
		work:    steps{differs("a")},
		run:     rolling((*converge.Update).Undrain),
		pending: "gate of app",
	}})
}

func TestCheckReportsTheStepsAroundAnUpdate(t *testing.T) {
	run := func(w *world) { w.each(complete, w.rollingPart()) }
	play(t, []scenario{{
		rule:    "those after the work wait",
		check:   true,
		work:    steps{differs("a")},
		run:     run,
		results: "drain planned, a planned, undrain waiting, end planned",
	}, {
		rule:    "an idle host has none",
		check:   true,
		work:    steps{differs("a", inUpdate)},
		on:      incidents{"run rank": {prints("free")}},
		run:     run,
		results: "a planned, end ok",
	}, {
		rule:  "a planned change may put it into service",
		check: true,
		work:  steps{differs("a")},
		on:    incidents{"run rank": {prints("free")}},
		run: func(w *world) {
			w.stage()
			w.work = steps{differs("b")}
			run(w)
		},
		results: "a planned, b planned, end waiting",
	}, {
		rule:    "an unfinished update only has those after the work",
		check:   true,
		left:    "gate of app",
		work:    steps{inSync("a")},
		run:     run,
		results: "a ok, undrain planned, end planned",
		pending: "gate of app",
	}, {
		rule:    "an update for housekeeping is no change",
		check:   true,
		work:    steps{differs("a", housekeeping)},
		run:     run,
		results: "drain planned, a ok, end ok",
	}})
}
