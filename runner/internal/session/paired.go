package session

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/program"
)

// paired reports whether the task's scripts run on the control node; see [program.Probing].
func (p Probe) paired() bool { return p.Step != nil && p.Step.Probing.Paired }

// dispatch is like run, for a batch that may have paired tasks.
func (s *shell) dispatch(ctx context.Context, host string, b *Batch, chains *atomic.Int64, each func(Result)) error {
	switch {
	case !slices.ContainsFunc(b.Probes, Probe.paired):
		return s.run(ctx, host, b, chains, each)
	case len(b.Chain) > 0:
		return s.applyPaired(ctx, host, b, chains, each)
	}
	rest := *b
	rest.Probes = slices.DeleteFunc(slices.Clone(b.Probes), Probe.paired)
	if len(rest.Probes)+len(rest.Scripts) > 0 || s.lacksLock() {
		if err := s.run(ctx, host, &rest, chains, each); err != nil {
			return err
		}
	}
	for _, p := range b.Probes {
		if p.paired() && ctx.Err() == nil {
			each(s.runPaired(ctx, p, Probed, p.Task.Probe()))
		}
	}
	return nil
}

// applyPaired runs a chain whose only link is paired, and always runs. The shell records the pending
// handlers in place of the change.
func (s *shell) applyPaired(ctx context.Context, host string, b *Batch, chains *atomic.Int64, each func(Result)) error {
	task, link := b.Probes[0], b.Chain[0]
	if link.Login != nil && link.Login.Become.Enabled { // see [Session.splitChain]
		link.Notify = nil
	}
	link.wire.Script = program.MarkPending(link.Notify, ":", "false")
	first := *b
	first.Chain, first.Then = []Link{link}, nil
	var results []Result
	err := s.run(ctx, host, &first, chains, func(r Result) { results = append(results, r) })
	for _, r := range results {
		if r.Kind == Applied && r.Err == nil {
			if err != nil {
				break
			}
			r = s.runPaired(ctx, task, Applied, link.Change.Script())
		}
		each(r)
	}
	if err != nil || ctx.Err() != nil || len(b.Then) == 0 {
		return cmp.Or(err, ctx.Err())
	}
	return s.dispatch(ctx, host, &Batch{Probes: b.Then, Slow: b.Slow}, chains, each)
}
