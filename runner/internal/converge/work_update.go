package converge

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
)

// Update is one host's share of a rolling update (see [recipes.Rolling]).
type Update struct {
	Idle    bool // the host serves no clients yet, so it needs no draining
	Resumed bool // an earlier run started the update and did not finish it
	Changes bool // the work itself differs
	Rank    int  // lower goes first

	OfLaterStage bool `json:",omitempty"` // it is resumed without work, and a later stage has begun it

	// See [program.Outage].
	Down       bool `json:",omitempty"` // for any of its services
	Unfinished bool `json:",omitempty"` // likewise
	Repeats    bool `json:",omitempty"` // for all that are unfinished

	host   *Host
	part   *Part
	known  []*item // the leading work that could be probed
	passed []*item // the barriers and branches among the leading work
}

// Update probes the part and ranks the host. It returns nil if the host has failed or
// has nothing to do.
func (p *Part) Update(ctx context.Context) *Update {
	if p.Empty() {
		return nil
	}
	p.begin(ctx)
	u := &Update{host: p.Host, part: p}
	u.Down = slices.ContainsFunc(p.steps.Outages, func(o program.Outage) bool { return o.Down })
	u.Unfinished = slices.ContainsFunc(p.steps.Outages, func(o program.Outage) bool { return o.Unfinished })
	u.Repeats = u.Unfinished && !slices.ContainsFunc(p.steps.Outages, func(o program.Outage) bool { return o.Unfinished && !o.Repeats })
	u.host.attempt(ctx, p.first(), func() error {
		if err := u.probe(ctx); err != nil || !u.due() {
			return err
		}
		return u.askRank(ctx)
	})
	if !u.due() {
		return nil
	}
	return u
}

// Of returns the update, which may have been ranked by another worker, for doing the part.
func (u *Update) Of(p *Part) *Update {
	u.host = p.Host
	u.part = p
	return u
}

func (u *Update) due() bool { return (u.Changes || u.Resumed) && !u.host.Failed() }

// probe finds out what the host has to do, and reports the tasks if that is nothing.
// A task that cannot be probed yet counts as a change.
func (u *Update) probe(ctx context.Context) error {
	p := u.part
	u.known = nil
	u.passed = nil
	complete, err := u.collect(ctx, p.work)
	if err != nil {
		return err
	}
	if err := u.host.observe(ctx, slices.Concat(u.known, p.marker)); err != nil {
		return err
	}
	u.Changes = !complete || differ(u.known)
	u.Resumed = differ(p.marker)
	u.OfLaterStage = u.Resumed && !u.Changes && p.belongsToLaterStage()
	if u.Resumed && !u.OfLaterStage {
		u.takeWaitingHandlers()
		u.Changes = u.Changes || differ(u.known)
	}
	if !u.due() {
		u.reportInSync()
		reportAll(p.marker, report.OK, nil)
	}
	return nil
}

func (u *Update) reportInSync() {
	for _, inSync := range planAll(u.known) {
		inSync.report(report.OK)
	}
	for _, it := range u.passed {
		if it.step.Kind == program.After {
			it.take()
		} else {
			it.reported = true
		}
	}
}

// collect adds the leading tasks that can be probed now to the known ones, and reports
// whether those are all.
func (u *Update) collect(ctx context.Context, items []*item) (complete bool, err error) {
	for _, it := range items {
		switch it.step.Kind {
		case program.Barrier:
			u.passed = append(u.passed, it)
			complete = true
		case program.Try:
			complete, err = u.collect(ctx, slices.Concat(it.body, conditions(it.rescue), it.always))
		case program.After:
			complete, err = u.collectBranch(ctx, it)
		default:
			complete, err = u.collectTask(ctx, it)
		}
		if !complete || err != nil {
			return false, err
		}
	}
	return true, nil
}

func (u *Update) collectTask(ctx context.Context, it *item) (known bool, err error) {
	needed, err := it.needed(ctx)
	if err != nil {
		return false, err
	}
	// An error only makes the task count as a change. It comes up again when the task is due.
	if needed && it.deferred() {
		answers := ask(ctx, u.host, []*item{it})
		err := fault.Protect(func() error { return it.resolve(answers[0]) })
		if err != nil {
			it.beforeDrain = nil // the drain is not the cause
			return false, nil
		}
	}
	if needed && it.delegation != nil {
		if err := it.observeRemote(ctx); err != nil {
			return false, nil
		}
	}
	u.known = append(u.known, it)
	return true, nil
}

// collectBranch follows a branch only if all work before it is in sync.
func (u *Update) collectBranch(ctx context.Context, it *item) (complete bool, err error) {
	if err := u.host.observe(ctx, u.known); err != nil || differ(u.known) {
		return false, err
	}
	source := it.source()
	result := source.outcome()
	if slices.Contains(u.known, source) {
		result = source.plan().expected()
	}
	if source != nil && source.unknown {
		return false, nil
	}
	e := it.expand(result)
	if e.err != nil {
		return false, nil
	}
	u.passed = append(u.passed, it)
	return u.collect(ctx, e.items)
}

func (u *Update) askRank(ctx context.Context) error {
	if u.part.steps.Rank == "" {
		return nil
	}
	results, err := u.host.run(ctx, session.Script{Purpose: session.Rank, Body: u.part.steps.Rank, Timeout: u.host.fleet.cfg.TaskTimeout})
	if err != nil {
		return err
	}
	r := results[0]
	word := strings.TrimSpace(r.Stdout)
	switch {
	case r.Err != nil && (u.Resumed || u.host.pending): // the outstanding work may be the fix
	case r.Err != nil:
		return u.part.first().fail(r.Err)
	case word == "free":
		u.Idle = true
	default:
		u.Rank, err = strconv.Atoi(word)
		if err != nil {
			return u.part.first().fail(fmt.Errorf("rank printed %q: %w", word, errors.Unwrap(err)))
		}
	}
	return nil
}

// Apply updates a host that is in service: Before, the work, After and Gate.
func (u *Update) Apply(ctx context.Context) {
	u.takeWaitingHandlers()
	if due := u.confirm(ctx); !due {
		return
	}
	if u.Changes {
		if drained := u.drain(ctx); !drained {
			return
		}
	}
	u.doWork(ctx)
	u.finish(ctx)
}

func (u *Update) doWork(ctx context.Context) {
	if u.Changes { // otherwise the host is not drained, and other answers must not change it
		u.deferAgain()
	}
	u.host.do(ctx, u.part.work)
	u.refuseEarlyUndrain(ctx)
}

// deferAgain drops the deferred tasks that [Update.probe] has built, since changes have come or will come in between.
func (u *Update) deferAgain() {
	for _, it := range descendants(u.part.work) {
		if it.step.Query != nil && it.task != nil && !it.reported {
			it.beforeDrain = it.task
			it.deferAgain()
		}
	}
}

// confirm reports whether the update is still due after those of other hosts. A task
// that cannot be planned fails here, before the host is drained for it.
func (u *Update) confirm(ctx context.Context) bool {
	u.deferAgain()
	u.host.attempt(ctx, u.part.first(), func() error {
		if err := u.probe(ctx); err != nil || !u.Changes || len(u.part.before) == 0 {
			return err
		}
		for _, it := range u.known {
			if p := it.plan(); p.err != nil && !it.contained() {
				return &failedTry{plan: p, err: p.err}
			} else if !p.inSync() {
				break
			}
		}
		return nil
	})
	return u.due() && ctx.Err() == nil
}

// drain runs Before, and reports whether that succeeded. If it did not, the service is
// untouched, so the host is put back into service.
func (u *Update) drain(ctx context.Context) bool {
	h := u.host
	p := u.part
	h.do(ctx, p.before)
	if !h.Failed() {
		return true
	}
	skip(p.before, p.work)
	failure := h.Outcome.err
	if ctx.Err() != nil || !fault.Is[*fault.TaskError](failure) { // the next run finishes it
		return false
	}
	h.Outcome.err = nil
	defer func() { h.Outcome.err = failure }()
	h.attempt(ctx, p.first(), func() error { return h.observe(ctx, p.marker) })
	if !h.Failed() && ctx.Err() == nil && differ(p.marker) {
		u.finish(ctx)
	}
	return false
}

// finish runs After and Gate, and then clears the marker.
func (u *Update) finish(ctx context.Context) {
	h := u.host
	p := u.part
	if h.Failed() {
		return
	}
	h.do(ctx, slices.Concat(p.after, p.gate))
	if h.Failed() {
		skip(p.after, p.gate)
	}
	for _, it := range p.marker {
		it.resumed = u.Resumed
	}
	h.do(ctx, p.marker)
}

// Undrain runs After if an earlier run has done the work. It is for a rolling update
// that has stopped: other hosts have failed, so clients need this one. The gate stays
// pending.
func (u *Update) Undrain(ctx context.Context) {
	if u.Resumed && !u.Changes && len(u.waitingHandlers()) == 0 {
		u.host.do(ctx, u.part.after)
	}
}

// StartIdle does the work of an idle host, without Before. Such a host needs no gate,
// unless it is idle because an earlier update broke it.
func (u *Update) StartIdle(ctx context.Context) {
	u.takeWaitingHandlers()
	if p := u.part; !u.Resumed && len(p.marker) > 0 {
		for _, it := range descendants(p.work) {
			it.notify = slices.DeleteFunc(it.notify, program.Marker.IsUpdate)
		}
	}
	u.doWork(ctx)
}

// FinishIdle completes the update once all idle hosts have done their work.
func (u *Update) FinishIdle(ctx context.Context) {
	if u.Resumed {
		u.finish(ctx)
	} else if !u.host.Failed() {
		reportAll(u.part.marker, report.OK, nil)
	}
}

var (
	errAfterWork = errors.New("runs after the tasks above")
	errIfServing = errors.New("needed only if the host is in service by then")
)

// check reports what the update would do.
func (u *Update) check(ctx context.Context) {
	h := u.host
	p := u.part
	mayServe := u.Idle && h.pending && !u.Resumed // once the planned changes are applied
	drains := u.Changes && !u.Idle
	idle := u.Idle
	if p.housekeeping() && !u.Resumed { // it never counts as a change, but a saved plan must allow its steps
		mayServe = false
		idle = false
		for _, it := range p.marker {
			it.onlyHousekeeping = true
		}
	}
	if drains {
		h.do(ctx, p.before)
	}
	if u.OfLaterStage {
		u.reportWaitingHandlers()
	}
	if idle {
		u.StartIdle(ctx)
	} else {
		u.doWork(ctx)
	}
	switch {
	case h.Failed() || ctx.Err() != nil:
		return
	case mayServe:
		reportAll(p.marker, report.Waiting, errIfServing)
		return
	case u.OfLaterStage:
		reportAll(slices.Concat(p.after, p.marker), report.Waiting, errIfOthersWork)
		return
	case drains && !p.housekeeping(): // After undoes Before, which has not run
		reportAll(p.after, report.Waiting, errAfterWork)
	case u.Resumed:
		h.do(ctx, p.after)
	}
	h.do(ctx, p.marker)
}
