package converge

import (
	"cmp"
	"context"
	"errors"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks"
)

// cache says which observations of a host are still valid. Times are values of
// [Fleet.changes]. A change anywhere invalidates earlier observations, unless it
// happened on another host that is working at the same time.
type cache struct {
	primed  bool  // the probes of all stages were sent
	since   int64 // when the hosts that are now working started
	touched int64 // when this host was last changed, or another one on its behalf
}

// justTimedOut is the time of an observation whose probe has just timed out. It is
// valid for the work that asked for it, whatever has changed since.
const justTimedOut = -1

// observe makes sure that the local items have valid observations. A host's first
// round trip also carries the probes of all its later work, so that a run with
// nothing to do needs no second one.
func (h *Host) observe(ctx context.Context, wanted []*item) error {
	now, first := h.fleet.changes.Load(), !h.cache.primed
	h.cache.primed = true
	due := unobserved(h, wanted, first, now)
	if len(due) == 0 {
		return nil
	}
	b := newBatch(due)
	var checked []*item
	if first {
		b.Scripts, checked = handlerScripts(h)
	}
	h.events.Progress(due[0].stage, h.Name, "probing", "")
	defer h.events.Progress("", h.Name, "", "") // the host may have to wait for others now
	var timeout error
	err := h.session.Do(ctx, b, func(r session.Result) {
		switch {
		case r.Kind != session.Ran:
			h.items[r.ID].record(r, now)
		case r.TimedOut():
			timeout = r.Err
		case r.ID == 0:
			h.leftover = parseLeftover(r.Stdout)
		case r.Err != nil:
			checked[r.ID-1].unsupported = &tasks.FinalError{Err: errors.New(fault.Reason(r.Stderr))}
		}
	})
	if first && err == nil {
		h.leftover.dir.boot = h.session.Status().BootID
	}
	if timeout != nil {
		return timeout
	}
	return err
}

// unobserved returns the wanted items that lack a valid observation and, with ahead,
// all others that are worth probing ahead of time.
func unobserved(h *Host, wanted []*item, ahead bool, now int64) (due []*item) {
	isWanted := make([]bool, len(h.items))
	for _, it := range wanted {
		isWanted[it.id] = true
	}
	hung := hangs{}
	for _, it := range h.items {
		if it.seenAt == justTimedOut {
			if it.seenAt = now; !isWanted[it.id] { // an earlier task may yet fix the cause
				it.seen, it.lazy = nil, true
			}
		}
		valid := it.seen != nil && it.seenAt >= max(h.cache.since, h.cache.touched) && it.seen.Err != errNotProbed
		switch {
		case !it.local() && it.shortcut() == nil:
		case !isWanted[it.id]:
			if ahead && !it.lazy && !it.reported {
				due = append(due, it)
			}
		case valid && (!ahead || it.lazy || it.reported):
			hung.note(it)
		case hung.hopeless && !it.marker():
			it.seen, it.seenAt = &session.Result{Kind: session.Probed, ID: it.id, Err: errNotProbed}, now
		default:
			due, hung.inARow = append(due, it), 0
		}
	}
	return due
}

// newBatch returns a batch with the probes of the items, which belong to one host.
func newBatch(items []*item) session.Batch {
	h := items[0].host
	b := session.Batch{Probes: make([]session.Probe, len(items))}
	for i, it := range items {
		b.Probes[i] = session.Probe{ID: it.id, Revision: it.revision, Task: cmp.Or(it.shortcut(), unwrap(it.task)), Timeout: it.timeout(), Owner: it.owner.Name, Name: it.task}
	}
	b.Slow = func(id int) { h.events.Progress(h.items[id].stage, h.Name, "probing", h.items[id].task.String()) }
	return b
}

func (it *item) record(r session.Result, at int64) {
	if it.seen, it.seenAt = &r, at; r.TimedOut() {
		it.seenAt = justTimedOut
	}
}

// invalidate drops the task's observation, on whichever host it was made.
func (it *item) invalidate() {
	if it.remote != nil {
		it = it.remote
		it.host.delegation.Lock()
		defer it.host.delegation.Unlock()
	}
	it.seen = nil
}

// invalidate drops all observations of the host.
func (h *Host) invalidate() {
	for _, it := range h.items {
		it.seen = nil
	}
}
