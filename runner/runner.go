package runner

import (
	"context"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/engine"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Runner is the engine without the safeguards of a [Client]. It does not choose a
// transport for each host, check the limit, or ask before destroying data, and its hints
// name flags of the command.
//
// Dialer is required. Fields without a comment are as in [Options].
//
// Deprecated: Use [Client]; Options.Dialers replaces Dialer.
type Runner struct {
	Dialer   transport.Dialer
	Reporter report.Reporter

	Check       bool // probe and plan only; nothing is changed
	Forks       int
	DialTimeout time.Duration
	LockWait    time.Duration
	TaskTimeout time.Duration // for one script; 0 means no limit
	FactTimeout time.Duration
	Tries       int
	Limit       func(host string) bool // nil means all hosts

	// Secrets returns values to mask besides those of the play; the list may grow. It
	// is called often and from several goroutines, and may be nil.
	Secrets func() []sh.Secret

	Serial  recipes.Batches
	MaxFail recipes.Size
	Approve func(planned report.Event) error
}

func (r *Runner) engine() engine.Engine {
	return engine.Engine{
		Dialer: r.Dialer, Reporter: r.Reporter, Secrets: r.Secrets, Approve: r.Approve, Limit: r.Limit,
		Check: r.Check, Forks: r.Forks, Tries: r.Tries, Serial: r.Serial, MaxFail: r.MaxFail,
		DialTimeout: r.DialTimeout, LockWait: r.LockWait, TaskTimeout: r.TaskTimeout, FactTimeout: r.FactTimeout,
		Audience: fault.Command, Patient: true,
	}
}

// Apply builds a play and runs its stages in order. A host that fails does no later
// work. Once a host has been contacted, the last event is always a summary.
//
// If the play needs facts, Apply gathers them and builds it again; after 100 rounds that is
// a [*recipes.NeedsError]. A host that cannot be asked has failed, and if the whole play
// depends on its answer, no host does anything. A host that a stage creates (see
// [recipes.Stage.Creates]) is asked after that stage, and the play must then still begin
// with the same stages; asking for it earlier is a [*TooEarlyError].
//
// The error holds that of build or of the context, and a multierror.Error with a
// [*TaskError], [*HostError], [*LockedError], [*StoppedError] or [*UnmadeError] for each
// failed host and each finding of a read-only stage. An unreachable host that the recipe
// does without (see [recipes.SkipUnreachable]) is not an error.
//
// Deprecated: Use [Client.Apply] or [Client.Check].
func (r *Runner) Apply(ctx context.Context, build func(recipes.Facts) (*recipes.Play, error)) (report.Summary, error) {
	return r.engine().Apply(ctx, build)
}

// Run is like Apply for stages that are already built. If their play needs facts, it
// returns a [*recipes.NeedsError] and contacts no host.
//
// Deprecated: Use [Client.Apply], which also gathers facts.
func (r *Runner) Run(ctx context.Context, stages []*recipes.Stage) (report.Summary, error) {
	return r.engine().Run(ctx, stages)
}

// Exec runs the script on the hosts, and calls each with one masked result at a time. It
// takes no lock, and reports only progress and new host keys. The error is that of the
// context, or a [*PanicError] of each, which is then not called again.
//
// Deprecated: Use [Client.Exec] or [Selection.Exec].
func (r *Runner) Exec(ctx context.Context, hosts []inventory.Host, s sh.Script, each func(ExecResult)) error {
	return r.engine().Exec(ctx, hosts, s, each)
}

// Gather returns facts of the hosts within Limit, in one round trip per host. It takes no
// lock and reports no summary. The error holds that of the context, and a
// multierror.Error with a [*HostError] or a [*TaskError] for each host that failed.
//
// Deprecated: Use [Client.Facts].
func (r *Runner) Gather(ctx context.Context, needs []recipes.Need) (recipes.Facts, error) {
	return r.engine().Gather(ctx, needs, nil)
}

// GatherEach is like Gather, and calls each with one host's facts at a time as they arrive.
//
// Deprecated: Use [Selection.Facts].
func (r *Runner) GatherEach(ctx context.Context, needs []recipes.Need, each func(host string, said recipes.Facts)) (recipes.Facts, error) {
	return r.engine().Gather(ctx, needs, each)
}
