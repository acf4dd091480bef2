// Package deviation decides what becomes of a change that differs from a saved plan after the run has
// begun. The hosts matched the plan then, so the likely cause is an effect of an earlier task that the
// check did not foresee.
package deviation

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
)

// Surprise is a change that went beyond the plan.
type Surprise struct {
	Task  plan.Task
	Lines string // how it differs, on one line
}

// Options say what a [Gate] lets through.
type Options struct {
	Reviewed []plan.Task // see [Reviewed]

	Strict   bool                                         // runner.Options.StrictPlan
	Ask      func(context.Context, *plan.StaleError) bool // runner.Options.BeyondPlan; may be nil
	Audience fault.Audience
}

// Gate approves the changes of one run. It is safe for concurrent use.
type Gate struct {
	planned  func(report.Event) error
	review   func(report.Event) (d plan.Difference, shown bool)
	strict   bool
	ask      func(*plan.StaleError) bool
	audience fault.Audience

	rollbacks sync.Map    // see [Gate.NoteRollback]
	waited    atomic.Bool // see [Gate.EnterWaitingStages]

	mu       sync.Mutex // also held while a person decides
	known    map[change]bool
	accepted []Surprise

	// These have their own lock, so that other hosts can go on while a person decides.
	approvals struct {
		sync.Mutex
		last       map[place]approval
		unreviewed []Surprise
	}
}

// change identifies what was accepted, so that another try of it raises no new question.
type change struct{ host, stage, id, task, digest string }

// NewGate returns the gate for a plan.
func NewGate(ctx context.Context, p plan.Plan, o Options) *Gate {
	g := &Gate{
		planned: p.Approver(), review: plan.Plan{Tasks: o.Reviewed}.Reviewer(),
		strict: o.Strict, audience: o.Audience, known: map[change]bool{},
		ask: func(e *plan.StaleError) bool { return o.Ask != nil && ctx.Err() == nil && o.Ask(ctx, e) },
	}
	g.approvals.last = map[place]approval{}
	return g
}

// Approve returns nil for a change that the plan allows, or that is accepted now. It asks only about a host's
// next change: a later one may look different once those before it are made.
//
// A step that leaves the host as it is, such as a wait, is Harmless. It needs no review.
func (g *Gate) Approve(e report.Event, next bool) error {
	var a approval
	a.Difference, a.shown = g.review(e)
	a.shown = a.shown || e.Harmless
	var err error
	if !g.waited.Load() {
		err = g.planned(e)
	}
	if err == nil && g.strict && !a.shown && !g.rollsBack(e, a.Then) {
		err = refusalOf(a.Difference)
	}
	if stale, ok := errors.AsType[*plan.StaleError](err); ok && next {
		err = g.consent(e, stale)
		a.consented = true
	}
	if err != nil {
		return err
	}
	g.approvals.Lock()
	defer g.approvals.Unlock()
	g.approvals.last[placeOf(e)] = a
	return nil
}

// Step names one in events.
type Step struct{ Host, Stage, ID, Title string }

// NoteRollback says whether a build has a step in a rollback, just as the plan has. That must be so in all builds.
func (g *Gate) NoteRollback(s Step, asPlanned bool) {
	before, again := g.rollbacks.Load(s)
	g.rollbacks.Store(s, asPlanned && (!again || before == true))
}

// rollsBack takes the entry that the review has for the change, which may be nil.
func (g *Gate) rollsBack(e report.Event, listed *plan.Task) bool {
	asPlanned, _ := g.rollbacks.Load(Step{e.Host, e.Stage, e.ID, e.Task})
	return asPlanned == true && listed != nil && listed.ID == e.ID
}

// EnterWaitingStages says that the run is past all stages that the plan shows, and goes on with those that
// were waiting for a result. Events cannot tell that if a stage has the name of an earlier one.
func (g *Gate) EnterWaitingStages() { g.waited.Store(true) }

// consent returns nil if the change is accepted, now or for an earlier try.
func (g *Gate) consent(e report.Event, stale *plan.StaleError) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	c := change{e.Host, e.Stage, e.ID, e.Task, e.Digest}
	if g.known[c] {
		return nil
	}
	if !g.ask(stale) {
		return refusal{stale, g.audience, g.strict}
	}
	g.known[c] = true
	g.accepted = append(g.accepted, Surprise{*stale.Differences[0].Now, linesOf(stale)})
	return nil
}

// Accepted returns the changes that went beyond the plan, in order.
func (g *Gate) Accepted() []Surprise {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.Clone(g.accepted)
}

// refusal adds the way forward to a surprise.
type refusal struct {
	error
	audience fault.Audience
	strict   bool
}

func (r refusal) Unwrap() error { return r.error }

func (r refusal) Hint() string {
	if r.strict {
		return r.audience.Setting(
			"--strict-plan allows only the changes that the plan shows",
			"Options.StrictPlan allows only the changes that the plan shows")
	}
	return r.audience.Setting(
		"next time, --finish goes on after such a difference",
		"Options.BeyondPlan lets a run go on after such a difference")
}
