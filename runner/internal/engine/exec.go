package engine

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/oneoff"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// ExecResult is what a command did on one host.
type ExecResult struct {
	Host           string
	Status         int    // exit status
	Stdout, Stderr string // at most 16 MiB of each; after a timeout, the output until then
	Took           time.Duration
	Err            error // a [*fault.HostError] or a [*fault.TimeoutError]; nil if the command ran to its end
}

// Exec runs a command on the hosts without taking locks, and calls each with every
// result as it arrives. Failures of hosts are in their results.
func (e Engine) Exec(ctx context.Context, on []inventory.Host, command sh.Script, each func(ExecResult)) error {
	e.onlyQueries = true
	r := e.start(ctx)
	defer r.close()
	if err := r.follow(nil, on); err != nil {
		return err
	}
	hosts := make([]*converge.Host, len(on))
	for i, in := range on {
		hosts[i] = r.fleet.Host(in)
	}
	r.fleet.Each(converge.Forks, distinct(hosts), func(h *converge.Host) {
		res, m := execOn(ctx, h, command), &r.events.Mask
		res.Stderr, res.Err = m.Text(res.Stderr), m.Error(res.Err)
		if !program.BuildOf(ctx).RawOutput {
			res.Stdout = m.Text(res.Stdout)
		}
		r.results.Call(func() { each(res) })
	})
	if err := errors.Join(r.results.Err(&r.events.Mask), r.events.Err()); err != nil {
		return errors.Join(fault.Canceled(ctx), err)
	}
	return ctx.Err() // not wrapped, for callers that compare it
}

func execOn(ctx context.Context, h *converge.Host, command sh.Script) ExecResult {
	var r session.Result
	var err error
	if panicked := fault.Protect(func() error { r, err = h.Exec(ctx, command); return nil }); panicked != nil {
		err = &fault.HostError{Host: h.Name, Lost: true, Err: panicked}
	}
	if timeout, ok := r.Err.(*fault.TimeoutError); ok {
		if err = timeout; r.Stdout+r.Stderr != "" {
			timeout.Line = ""
		}
	}
	if r.Cut && program.BuildOf(ctx).RawOutput {
		r.Stdout, r.Stderr, err = "", "", cmp.Or(err, oneoff.ErrCut)
	} else if r.Cut {
		r.Stderr += "\nhrun: only the first 16 MiB of the output are kept\n"
	}
	return ExecResult{Host: h.Name, Status: r.Status, Stdout: r.Stdout, Stderr: r.Stderr, Took: r.Took, Err: err}
}
