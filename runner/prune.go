package runner

import (
	"context"
	"errors"
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/hostrecord/prune"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/runner/internal/engine"
	"github.com/hrun-dev/hrun/runner/report"
)

// leftovers returns how a run with a host record, which may be nil, deals with leftovers. An ad hoc command
// and an undo describe nothing that should last. Only the command line names the sources of a run; a program's
// runs cannot be told apart, so they protect what they describe, but find nothing.
func (j *Job) leftovers(ctx context.Context, record *hostrecord.Options) *engine.Leftovers {
	if record == nil || program.BuildOf(ctx).AdHoc || record.Run.Undoes != "" {
		return nil
	}
	isPartial := !j.request.options.Filter.IsZero() || len(record.Run.Sources) == 0
	return &engine.Leftovers{Inventory: j.play.Inventory, Partial: isPartial, Review: j.pruning}
}

// toPrune returns what the command's --prune and --prune-path select.
func toPrune(ctx context.Context) prune.Selection {
	record := program.BuildOf(ctx).HostRecord
	if record == nil {
		return prune.Selection{}
	}
	return prune.Selection{Safe: record.Prune, Picks: record.PrunePaths}
}

// setPruning says which leftovers the next check, and the apply that may follow it, remove.
func (j *Job) setPruning(ctx context.Context, selection prune.Selection) error {
	j.pruning = nil
	if selection.IsZero() {
		return nil
	}
	var why string
	switch record := j.request.hostRecord(ctx); {
	case durable.ClientOf(ctx) != nil || durable.WorkerOf(ctx) != nil:
		why = "a run on workers cannot prune"
	case record == nil:
		why = "pruning needs the host record: set " + hostrecord.Variable + " in the inventory; it then covers what later runs create"
	case len(record.Run.Sources) == 0:
		why = "only the hrun command can prune"
	case !j.request.options.Filter.IsZero():
		why = "only a full run can prune, so it cannot select tags or stages"
	default:
		j.pruning = &engine.Review{Selection: selection}
		return nil
	}
	return j.request.abort(errors.New(why))
}

// applyAndPrune is [Job.Apply] with --prune. It checks first, and gets consent to the removals.
func (j *Job) applyAndPrune(ctx context.Context, out report.Reporter) (Result, error) {
	review, result, err := j.review(ctx, out, func() checked { return j.precheck(ctx, out) })
	if err != nil {
		return result, err
	}
	if paths := j.pruning.Paths(); len(paths) > 0 && !j.request.options.AllowDestroy {
		loss := "removes these leftovers: " + strings.Join(paths, ", ")
		err = j.confirm(ctx, []string{Mask(loss, j.Secrets()...)})
	}
	if err != nil {
		return result, err
	}
	return j.run(ctx, j.withConsent(ctx, review, jobPass{build: j.build}), out)
}
