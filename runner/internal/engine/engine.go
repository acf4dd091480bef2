// Package engine assembles one run: it connects the scheduler, the hosts and their
// sessions, builds the play until its facts are known, and returns the outcome.
package engine

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/engine/buildreads"
	"github.com/hrun-dev/hrun/runner/internal/engine/stalecaches"
	"github.com/hrun-dev/hrun/runner/internal/event"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/schedule"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Engine holds the settings of runs. Dialer is required; runner.Options documents the
// fields of the same name.
type Engine struct {
	Dialer    transport.Dialer
	Reporter  report.Reporter
	Secrets   func() []sh.Secret // to mask, besides those of the play; may grow
	Known     *secret.Set        // likewise; may be nil
	Learned   *secret.Set        // gets each secret that a run masks; may be nil
	Approve   func(planned report.Event) error
	Planned   func(change report.Event, next bool) error               // see [converge.Config]
	Consent   func(Proposal) error                                     // likewise
	Moved     *planinput.Relocation                                    // likewise
	Delegated func(change report.Event, delegate string)               // likewise
	Defined   func(change report.Event, arguments string, hidden bool) // see [converge.Config]
	Scheduled func(from int, stages []*recipes.Stage)                  // gets the stages that run next, which replace any from that index on
	Limit     func(host string) bool
	LimitText string
	Accepted  func(host string, name warning.Name) bool // see [event.Emitter]
	Refused   func(warning.Name) bool                   // likewise

	HostRecord  *hostrecord.Options // see [converge.Config]
	Leftovers   *Leftovers          // may be nil; needs HostRecord
	BuildReads  *buildreads.Finder  // may be nil; it must be the [program.Watcher] of the builds
	StaleCaches *stalecaches.Memory // may be nil

	// Premises, if not nil, has a run confirm the facts of an earlier check, and gets those of a check.
	Premises *Premises

	Check   bool
	Forks   int
	Tries   int
	Serial  recipes.Batches
	MaxFail recipes.Size

	DialTimeout, LockWait, TaskTimeout, FactTimeout, UndoOnLockout time.Duration

	Audience fault.Audience
	Timing   session.Timing

	NoLookahead, DriftOnly, StrictCheck bool // see [converge.Config]

	// Patient waits for callbacks that block, even after the run is canceled.
	Patient bool

	share       *share // set by [Engine.Serve]
	onlyQueries bool   // no play goes by what the run reads
}

// Proposal is a step that [Engine.Consent] is asked about.
type Proposal = converge.Proposal

// Premises are the facts that a check has gathered.
type Premises = converge.Premises

// Apply builds a play and runs it. If the play needs facts, Apply gathers them and
// builds it again. A host that a stage has yet to create is asked after that stage.
func (e Engine) Apply(ctx context.Context, build func(recipes.Facts) (*recipes.Play, error)) (report.Summary, error) {
	r := e.start(ctx)
	defer r.close()
	return r.apply(ctx, build)
}

func (r *run) apply(ctx context.Context, build func(recipes.Facts) (*recipes.Play, error)) (report.Summary, error) {
	done, err := r.buildAndRun(ctx, build)
	if err != nil && len(r.fleet.Hosts()) == 0 { // nothing was contacted, so there is no summary
		return report.Summary{Check: r.engine.Check}, cmp.Or(r.events.Mask.Err(), r.events.Mask.Error(err))
	}
	return r.finish(ctx, done, err)
}

// buildAndRun returns the stages that it has run, and what has ended the run early.
func (r *run) buildAndRun(ctx context.Context, build func(recipes.Facts) (*recipes.Play, error)) ([]*recipes.Stage, error) {
	b := newBuilder(r, build)
	r.scheduler.Locked = b.afterLocks
	r.scheduler.Starting = b.beforeStage
	r.scheduler.Proceed = b.afterStage
	err := r.follow(nil, nil)
	for more := true; more && err == nil; more = b.advance(ctx) {
		var now, later []*recipes.Stage
		now, later, err = b.next(ctx)
		err = cmp.Or(b.gathered.explain(err), b.failure(r.events.Refusal()))
		if err == nil {
			err = r.requireRecords(slices.Concat(now, later))
		}
		if err == nil {
			r.scheduler.Incomplete = len(b.results)+len(b.awaited) > 0
			if r.engine.Scheduled != nil {
				r.engine.Scheduled(len(b.done)-len(now), now)
			}
			r.stages(ctx, now, later)
			b.collected.take(b.last, len(b.done), b.late.reads) // a run that stops has not reported its last stage
			b.checkStoppedStage(ctx)
			b.endPauses()
			b.checkStanding(ctx)
			b.noteWriteBacks(len(b.done))
			err = b.stale
		}
	}
	b.endPauses()
	b.dropAwaiting()
	b.saved.final = true
	b.restoreSavedValues()
	b.restoreAtEnd()
	b.restoreSavedValuesBy(func() {}) // another build would reset the results again
	b.noteWriteBacks(math.MaxInt)
	err = b.writeBacks.refuse(cmp.Or(err, b.errAtEnd, b.lostWork()))
	b.saveDoubtfulRestores()
	err = b.saveEarlyReads(ctx, err)
	err = b.refuseRetry(err)
	b.warnOfOldUses()
	b.warnOfOldEmbeds()
	err = cmp.Or(err, r.events.Refusal())
	if err != nil {
		return b.done, err
	}
	delete(b.facts, program.PastHost) // it covers secrets, and hosts keep a digest of the facts
	b.forgetUnusedResults()
	pruning, err := r.settleLeftovers(ctx, b.done, b.facts, b.last)
	return slices.Concat(b.done, pruning), err
}

// RunOn is like [Engine.Apply] for hosts that the caller has set up, as a simulation does. Their
// failures are only events.
func RunOn(ctx context.Context, s *schedule.Scheduler, events *event.Emitter, build func(recipes.Facts) (*recipes.Play, error)) error {
	_, err := (&run{started: time.Now(), events: events, fleet: s.Fleet, scheduler: s}).buildAndRun(ctx, build)
	return err
}

// Run runs stages of plays that need no facts.
func (e Engine) Run(ctx context.Context, stages []*recipes.Stage) (report.Summary, error) {
	r := e.start(ctx)
	defer r.close()
	var plays []*recipes.Play
	for _, s := range stages {
		if p := s.Play(); p != nil && !slices.Contains(plays, p) {
			plays = append(plays, p)
		}
	}
	if err := r.follow(plays, hostsOf(stages)); err != nil {
		return report.Summary{Check: e.Check}, err
	}
	var warnings []string
	for _, p := range plays {
		if needs := r.selected(p.Needs()); len(needs) > 0 {
			return report.Summary{Check: e.Check}, &recipes.NeedsError{Needs: needs}
		}
		warnings = append(warnings, p.Warnings...)
	}
	r.events.Warn(warnings...)
	r.fleet.NoteOrigins(stages)
	r.stages(ctx, stages, nil)
	return r.finish(ctx, stages, nil)
}

// Resend reports an event of an earlier run, with a run's protection from the reporter.
func (e Engine) Resend(ctx context.Context, earlier report.Event) error {
	r := e.start(ctx)
	defer r.close()
	if err := r.follow(nil, nil); err != nil {
		return err
	}
	r.events.Emit(earlier)
	return r.events.Err()
}

func (e Engine) forks() int { return cmp.Or(max(e.Forks, 0), 64) }

// impatience returns the channel for [event.Callback.Canceled].
func (e Engine) impatience(ctx context.Context) <-chan struct{} {
	if e.Patient {
		return nil
	}
	return ctx.Done()
}
