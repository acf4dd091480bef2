package converge

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/event"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Host is one host during a whole run.
type Host struct {
	Name    string
	Outcome Outcome
	Lock    Lock

	fleet     *Fleet
	events    *event.Emitter
	inventory inventory.Host
	session   Session
	conn      connection

	items    []*item // of all stages, indexed by ID
	cache    cache
	applying atomic.Pointer[item] // whose apply script is running
	leftover leftover

	// In check mode:
	pending  bool     // an earlier change is only planned
	handlers forecast // the effect of those changes

	delegation sync.Mutex // held while the host works for another one
	atBarrier  struct{ failed, changing bool }
}

func newHost(f *Fleet, in inventory.Host) *Host {
	h := &Host{Name: in.Name, fleet: f, events: f.cfg.Events, inventory: in, session: f.cfg.Open(in), handlers: forecast{}}
	h.conn.host = h
	h.Lock = Lock{host: h, scope: in.Connection.Scope}
	return h
}

// Failed reports whether the host does no more work in this run.
func (h *Host) Failed() bool { return h.Outcome.err != nil }

// Enter prepares the host for a stage, or for gathering facts. The policy applies
// until the next [Fleet.Barrier].
func (h *Host) Enter(policy recipes.Unreachable) {
	h.conn.policy, h.pending = policy, h.fleet.planned.Load()
}

// do runs the items, unless the host has failed.
func (h *Host) do(ctx context.Context, items []*item) {
	if len(items) > 0 {
		h.attempt(ctx, items[0], func() error { return h.dispatch(ctx, items) })
	}
}

// attempt calls work, with retries, unless the host has failed. Its error fails the
// host; a panic is blamed on the item.
func (h *Host) attempt(ctx context.Context, first *item, work func() error) {
	if h.Failed() || ctx.Err() != nil {
		return
	}
	err := h.conn.retry(ctx, work)
	if _, ok := err.(*fault.PanicError); ok {
		err = first.fail(err)
	}
	if err != nil || ctx.Err() != nil {
		h.Fail(ctx, first.stage, err)
	}
}

// dispatch handles the items in order, each according to its kind. If it is called
// again, it continues with those that have no result yet.
func (h *Host) dispatch(ctx context.Context, items []*item) (err error) {
	for len(items) > 0 && err == nil {
		switch it := items[0]; {
		case it.reported:
			items = items[1:]
		case it.remote != nil:
			items, err = items[1:], it.delegate(ctx)
		case it.deferred():
			err = resolveAll(ctx, h, leading(items, (*item).deferred))
		default:
			local := leading(items, (*item).local)
			items, err = items[len(local):], h.converge(ctx, local)
		}
	}
	return err
}

// leading returns the longest prefix whose items all match.
func leading(items []*item, match func(*item) bool) []*item {
	n := 0
	for n < len(items) && match(items[n]) {
		n++
	}
	return items[:n]
}

// run runs scripts in one round trip. A script that times out is the last result,
// and not an error of the host.
func (h *Host) run(ctx context.Context, scripts ...session.Script) (results []session.Result, err error) {
	err = h.session.Do(ctx, session.Batch{Scripts: scripts}, func(r session.Result) { results = append(results, r) })
	if err == session.ErrTimedOut {
		err = nil
	}
	return results, err
}

// Exec connects and runs one command. It is not retried and reports no result.
func (h *Host) Exec(ctx context.Context, command sh.Script) (session.Result, error) {
	if err := ctx.Err(); err != nil {
		return session.Result{}, err
	}
	if err := h.conn.connect(ctx, redials); err != nil {
		return session.Result{}, err
	}
	results, err := h.run(ctx, session.Script{Purpose: session.Command, Body: command, Timeout: h.fleet.cfg.TaskTimeout})
	if len(results) == 0 {
		return session.Result{}, err
	}
	return results[0], err
}
