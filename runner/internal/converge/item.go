package converge

import (
	"cmp"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks"
)

// item is one task of a host, and what is known about it.
type item struct {
	id       int // its index in host.items
	revision int // see [session.Probe]
	stage    string
	task     tasks.Task
	notify   []*recipes.Handler
	limits   recipes.Limits
	lazy     bool // not worth probing ahead of time

	independent bool // it is evaluated even if others fail, as in a read-only stage

	// A delegated task is two items, one on each host.
	host   *Host
	owner  *Host // that results are reported for
	remote *item // on the owner: the item that does the work

	seen        *session.Result // the last observation; nil if there is none
	seenAt      int64           // see [cache]
	unsupported error           // check mode: why the host can never run this handler

	failures int   // failed tries
	lastErr  error // of the last one
	started  *plan // the first change that was started and did not complete
	rebooted bool  // that change has rebooted the host
	reported bool
}

// add appends an item to the host's work, and adds the hosts that it uses to the
// fleet.
func (h *Host) add(stage string, w recipes.Work, lazy bool) *item {
	it := &item{id: len(h.items), stage: stage, task: w.Task, notify: w.Notify, limits: w.Limits, lazy: lazy, host: h, owner: h}
	h.items = append(h.items, it)
	switch t := w.Task.(type) {
	case recipes.Late:
		it.lazy = lazy || t.Unless == nil
		for _, from := range t.From {
			h.fleet.Host(from)
		}
	case recipes.Delegated:
		d := h.fleet.Host(t.Host)
		d.Lock.Cover(t.Host.Connection.Scope)
		it.lazy, it.remote = true, &item{id: len(d.items), stage: stage, task: t, limits: w.Limits, lazy: lazy, host: d, owner: h}
		d.items = append(d.items, it.remote)
	}
	return it
}

// deferred reports whether the task still has to be built from what hosts print.
func (it *item) deferred() bool {
	_, ok := it.task.(recipes.Late)
	return ok
}

// shortcut returns the Unless of a task that is still deferred, or nil.
func (it *item) shortcut() tasks.Task {
	late, _ := it.task.(recipes.Late)
	return late.Unless
}

// local reports whether the task can be probed on the item's host.
func (it *item) local() bool { return it.remote == nil && !it.deferred() }

func (it *item) handler() (recipes.Debt, bool) {
	d, ok := it.task.(recipes.Debt)
	return d, ok
}

// marker reports whether the item is the marker of a rolling update.
func (it *item) marker() bool {
	d, ok := it.handler()
	return ok && d.IsTurn()
}

func (it *item) timeout() time.Duration {
	return cmp.Or(it.limits.Timeout, it.host.fleet.cfg.TaskTimeout)
}

func (it *item) tries() int { return max(cmp.Or(it.limits.Tries, it.host.fleet.cfg.Tries), 1) }

// backoff returns the pause before the next try. It doubles up to a minute.
func (it *item) backoff() time.Duration {
	pause := cmp.Or(it.limits.Pause, time.Second)
	for n := it.failures; n > 1 && pause < time.Minute; n-- {
		pause = min(2*pause, time.Minute)
	}
	return pause
}
