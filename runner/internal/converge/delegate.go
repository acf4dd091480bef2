package converge

import (
	"context"
	"fmt"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// delegate converges the task on the host that it is delegated to. Delegated work
// never delegates, so holding that host's mutex cannot deadlock.
func (it *item) delegate(ctx context.Context) error {
	h, remote, d := it.host, it.remote, it.remote.host
	d.delegation.Lock()
	defer d.delegation.Unlock()
	defer func() {
		it.reported = it.reported || remote.reported
		h.cache.touched = max(h.cache.touched, d.cache.touched)
	}()
	d.pending = h.pending
	if err := remote.serve(ctx, d.observe); fault.Is[*fault.UnmadeError](err) {
		it.postpone(err)
		return nil
	} else if err != nil {
		return it.delegationError(ctx, err)
	}
	differs := !remote.plan().inSync()
	if differs && !h.fleet.cfg.Check {
		if err := it.notifyNow(ctx); err != nil {
			return err
		}
	}
	if err := remote.serve(ctx, d.converge); err != nil {
		return it.delegationError(ctx, err)
	}
	if differs && h.fleet.cfg.Check {
		it.expectChange()
	}
	return nil
}

// serve calls work for a remote item. A failed task only concerns its owner; a failed
// connection also fails the item's host.
func (it *item) serve(ctx context.Context, work func(context.Context, []*item) error) error {
	h := it.host
	switch {
	case h.Outcome.absent != nil:
		return h.Outcome.absent
	case h.Failed():
		return fmt.Errorf("it failed earlier: %v", fault.WithoutHost(h.Outcome.err))
	}
	h.cache.since = h.fleet.changes.Load()
	err := h.conn.retry(ctx, func() error { return work(ctx, []*item{it}) })
	if _, panicked := err.(*fault.PanicError); panicked || fault.Is[*fault.TaskError](err) || err == nil && ctx.Err() == nil {
		return err
	}
	h.Fail(ctx, it.stage, err)
	return h.Outcome.err
}

// delegationError fails the task. The result wraps no [*fault.HostError], which would
// be mistaken for the owner's.
func (it *item) delegationError(ctx context.Context, err error) error {
	if fault.Is[*fault.TaskError](err) || ctx.Err() != nil {
		return err
	}
	err = fmt.Errorf("%s: %w", it.remote.host.Name, fault.WithoutHost(err))
	if it.remote.reported { // the host was lost while applying it
		return it.taskError(err)
	}
	return it.fail(err)
}

// notifyNow records the task's handlers as pending before another host is changed.
func (it *item) notifyNow(ctx context.Context) error {
	if len(it.notify) == 0 {
		return nil
	}
	results, err := it.host.run(ctx, session.Script{Purpose: session.Notification, Body: ":", Notify: it.notify, Timeout: it.host.fleet.cfg.TaskTimeout})
	if err == nil && results[0].Err != nil {
		return it.fail(results[0].Err)
	}
	return err
}

func (it *item) observeRemote(ctx context.Context) error {
	d := it.remote.host
	d.delegation.Lock()
	defer d.delegation.Unlock()
	return it.remote.serve(ctx, d.observe)
}

func (it *item) remotePlan() plan {
	it.remote.host.delegation.Lock()
	defer it.remote.host.delegation.Unlock()
	if it.remote.seen == nil { // that host has since been lost while serving another one
		return plan{item: it, err: errLost}
	}
	p := it.remote.plan()
	p.item = it
	return p
}
