package converge

import (
	"context"
	"fmt"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// work returns how a host probes the remote item, and how it then converges it.
func (del *delegation) work(d *Host) (observe, converge func(context.Context, []*item) error) {
	observeDelegated := func(ctx context.Context, items []*item) error { return d.observeDelegated(ctx, items, del.began) }
	entry := del.entry
	if entry == nil {
		return observeDelegated, d.converge
	}
	observed := false
	observe = func(ctx context.Context, items []*item) (err error) {
		switch {
		case !entry.takesLock() || d.Lock.held(): // extra shells need a shell that has the lock
		case hasPlainProbe(entry.step):
			err = observeDelegated(ctx, items)
		default: // the probe may take long
			_, err = d.run(ctx)
		}
		if err != nil {
			return err
		}
		if entry.takesLock() {
			entry.delegate.delegations.shells.shareLogin(entry)
		}
		observed = true
		return observeDelegated(ctx, items)
	}
	converge = func(ctx context.Context, items []*item) error {
		release := entry.awaitFiles()
		defer release()
		if observed { // the changes of other steps do not require another probe; the chain has a guard
			observed = false
			if err := d.convergeOnce(ctx, items, nil); err != nil {
				return err
			}
		}
		return d.converge(ctx, items)
	}
	return observe, converge
}

// observeDelegated is like [Host.observe], but saves the round trip for the step of a flow that has no probe.
// That trip finds a lost connection while nothing can have run, and the work of any host may have broken it. So
// the shell must have answered after all other work, or since the step's turn began.
func (h *Host) observeDelegated(ctx context.Context, items []*item, began time.Time) error {
	s := h.session.Status()
	alive := h.responsive() && (s.Answered.After(began) || s.Latest && h.fleet.peers == nil)
	for _, it := range items {
		if it.held == nil || it.task.Probe() != "" {
			continue
		}
		if !alive && h.seen.primed { // unlike a probe, an empty batch starts no process
			if _, err := h.run(ctx); err != nil {
				return err
			}
			alive = true
		}
		if alive {
			h.seen.record(it, session.Result{Kind: session.Probed, ID: it.id}, h.seen.now())
		}
	}
	return h.observe(ctx, items)
}

// serve calls work for a remote item. A failed task only concerns its owner; a failed
// connection also fails the item's host.
func (it *item) serve(ctx context.Context, work func(context.Context, []*item) error) error {
	h := it.host
	switch {
	case h.Outcome.absent != nil:
		return h.Outcome.absent
	case it.step.Optional && fault.Is[*fault.HostError](h.Outcome.err):
		return h.Outcome.err
	case h.Failed() && (it.held == nil || h.Outcome.counts.Unreachable): // a flow only needs it to be up
		return fmt.Errorf("it failed earlier: %v", fault.WithoutHost(h.Outcome.err))
	}
	h.seen.resume(h.seen.now())
	err := h.conn.retry(ctx, func() error { return work(ctx, []*item{it}) })
	if _, panicked := err.(*fault.PanicError); panicked || fault.Is[*fault.TaskError](err) || err == nil && ctx.Err() == nil {
		return err
	}
	if it.survives(err) && h.applying.Load() == nil {
		h.Outcome.unreached = false
		return err
	}
	h.Fail(ctx, it.stage, err)
	return h.Outcome.err
}

// survives reports whether the flow that has delegated the item expects an error of the other host.
func (it *item) survives(err error) bool {
	return it.step.Optional && fault.Is[*fault.HostError](err) || it.held != nil && accountRefused(err)
}

// unlist frees the ID of the step that the host has just done for a flow, since many hosts may
// delegate to one. The next step has another revision.
func (h *Host) unlist(it *item) {
	it.held = nil
	if it.reported && it.id == len(h.items)-1 {
		h.items = h.items[:it.id]
	}
}
