package program

import (
	"context"
	"sync"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/tasks"
)

// Build is all that building and running a play depend on, besides the inventory, the facts and
// the secrets. Only a context can pass through a user's recipe, so that carries it, under one key.
// A new option is a field of [Options], and a test in package playbook asks how a Go program sets it.
type Build struct {
	Options

	// A job sets these for each build. Any may be nil.
	Limit     func(host string) bool // see [Build.Selects]
	Answers   *Answers               // see [AskOnce]
	Cleanups  *Cleanups              // see [AtEnd]
	JobValues *sync.Map              // see [PerJob]

	// AuditsParameters says that the recipes come from a program, which may not have bound them.
	AuditsParameters bool

	// AwaitsLocalFiles says that the play is built again once a stage has changed the control node.
	AwaitsLocalFiles bool

	// LocalChanges is empty at first, and has a new value after each such stage. It belongs in the key
	// of anything that is made from local files and kept between builds.
	LocalChanges string

	// Order is nil unless the build is for a saved plan. OrderScope sets apart the uses of a Go role in a playbook.
	Order      *stepid.Order
	OrderScope string

	// NoRepeats makes Host.Do add a task only once, for the plans of releases that did so.
	NoRepeats bool

	// FewerHandlers is for the plans of releases whose check left out a handler in YAML unless it knew a task that notifies
	// it, and ignored the notify of a task in YAML that it did not start.
	FewerHandlers bool

	// HostRecord may be nil. A command fills it in before the job runs.
	HostRecord *hostrecord.Options

	// Simulation is zero if the run is real.
	Simulation Simulation

	// StepTags, if not nil, is filled when the stages are lowered.
	StepTags StepTags

	InPlaybook bool // it builds a Go role that a playbook calls

	// Adding, if not nil, is called before a host gets more work.
	Adding func(Caller)

	Watcher Watcher // may be nil

	// Assumptions, if not nil, lets a listing make up the facts that it lacks.
	Assumptions *Assumptions
}

// Watcher learns how far a build has got. It gets the index of a stage.
type Watcher interface {
	StageAdded(play context.Context, stage int)
	DelegatedHere(stage int, t tasks.Task) // a role has given the control node a task
}

type buildKey struct{}

// BuildOf returns the build that a context carries, or the zero value. The context may be nil.
func BuildOf(ctx context.Context) Build {
	if ctx == nil {
		return Build{}
	}
	b, _ := ctx.Value(buildKey{}).(Build)
	return b
}

// WithBuild returns a context that carries a changed copy of the build of ctx.
func WithBuild(ctx context.Context, change func(*Build)) context.Context {
	b := BuildOf(ctx)
	change(&b)
	return context.WithValue(ctx, buildKey{}, b)
}

// WithPlan returns a context whose build has ForPlan set. If ctx is one, it is returned itself, by
// which a job knows that the play that it has prepared need not be built again.
func WithPlan(ctx context.Context) context.Context {
	if BuildOf(ctx).ForPlan {
		return ctx
	}
	return WithBuild(ctx, func(b *Build) { b.ForPlan = true })
}

// Selects reports whether the run's limit lets a host through.
func (b Build) Selects(host string) bool { return b.Limit == nil || b.Limit(host) }
