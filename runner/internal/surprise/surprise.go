// Package surprise decides what becomes of a change that differs from a saved plan after the run has
// begun. The hosts matched the plan then, so the likely cause is an effect of an earlier task that the
// check did not foresee.
package surprise

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
)

// Surprise is a change that went beyond the plan.
type Surprise struct {
	Task  plan.Task
	Lines string // those that differ, on one line
}

// Gate approves the changes of one run. It is safe for concurrent use.
type Gate struct {
	planned  func(report.Event) error
	ask      func(*plan.StaleError) bool
	audience fault.Audience

	mu       sync.Mutex // also held while a person decides
	known    map[change]bool
	accepted []Surprise
}

// change identifies what was accepted, so that another try of it raises no new question.
type change struct{ host, stage, id, task, digest string }

// NewGate returns the gate for a plan. Ask is runner.Options.BeyondPlan, and may be nil.
func NewGate(ctx context.Context, p plan.Plan, ask func(context.Context, *plan.StaleError) bool, a fault.Audience) *Gate {
	return &Gate{
		planned: p.Approver(), audience: a, known: map[change]bool{},
		ask: func(e *plan.StaleError) bool { return ask != nil && ctx.Err() == nil && ask(ctx, e) },
	}
}

// Approve returns nil for a change that the plan has, or that is accepted now. It asks only about a host's
// next change: a later one may look different once those before it are made.
func (g *Gate) Approve(e report.Event, next bool) error {
	err := g.planned(e)
	stale, ok := errors.AsType[*plan.StaleError](err)
	if !ok || !next {
		return err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	c := change{e.Host, e.Stage, e.ID, e.Task, e.Digest}
	if g.known[c] {
		return nil
	}
	if !g.ask(stale) {
		return refusal{stale, g.audience}
	}
	g.known[c] = true
	_, lines, _ := strings.Cut(stale.Error(), "\n")
	g.accepted = append(g.accepted, Surprise{*stale.Differences[0].Now, strings.ReplaceAll(lines, "\n", "; ")})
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
}

func (r refusal) Unwrap() error { return r.error }

func (r refusal) Hint() string {
	return r.audience.Setting(
		"to finish, apply without the plan; next time, --finish goes on after such a difference",
		"to finish, call Job.Apply; Options.BeyondPlan lets a run go on after such a difference")
}
