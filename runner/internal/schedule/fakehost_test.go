package schedule

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// task has work to do until a host has applied it, which takes a second.
type task struct{ Name string }

func (t task) String() string   { return t.Name }
func (t task) Probe() sh.Script { return sh.Script(t.Name) }

func (t task) Plan(got string) (c tasks.Change, err error) {
	c.Differ("done", got, "true", sh.Script(t.Name))
	return c, nil
}

// fakeHost is a host in memory, and the session to it.
type fakeHost struct {
	converge.Session // nil: the scheduler must not cause any other call
	trial            *trial
	name             string

	machine   string // the ID of its lock
	rank      string // what it answers in a rolling update
	down      bool
	busyUntil time.Duration // another run holds its lock for so long
	failing   string        // a task or a script
	after     map[string]func()
	done      map[string]bool    // by task
	pending   map[sh.Script]bool // by the probe of a marker

	lock   session.Lock
	status session.Status
	pinned bool
	login  inventory.Connection // that it was last redirected to
	armed  bool                 // it has changed since it was last confirmed
}

func down(h *fakeHost) { h.down = true }

func fails(task string) func(*fakeHost)       { return func(h *fakeHost) { h.failing = task } }
func hasDone(task string) func(*fakeHost)     { return func(h *fakeHost) { h.done[task] = true } }
func ranks(answer string) func(*fakeHost)     { return func(h *fakeHost) { h.rank = answer } }
func isMachine(id string) func(*fakeHost)     { return func(h *fakeHost) { h.machine = id } }
func busyFor(d time.Duration) func(*fakeHost) { return func(h *fakeHost) { h.busyUntil = d } }

// after calls f when something of the timeline ends on the host.
func after(what string, f func()) func(*fakeHost) {
	return func(h *fakeHost) { h.after = map[string]func(){what: f} }
}

// spend adds to the timeline. A detail takes a millisecond, and anything else a second.
func (h *fakeHost) spend(what string, detail bool) {
	r := h.trial
	r.mu.Lock()
	r.acts = append(r.acts, act{time.Since(r.began), h.name, what, detail})
	r.mu.Unlock()
	if detail {
		time.Sleep(time.Millisecond)
	} else {
		time.Sleep(time.Second)
	}
	if f := h.after[what]; f != nil {
		f()
	}
}

// work runs a task or a script.
func (h *fakeHost) work(what string) error {
	h.spend(what, false)
	if what == h.failing {
		return errors.New(what + " has failed")
	}
	h.done[what] = true
	return nil
}

func (h *fakeHost) Connect(context.Context, int) error {
	if h.down {
		h.spend("down", true)
		return &fault.HostError{Host: h.name, Err: errors.New("no route")}
	}
	if !h.status.Open {
		h.status.Open, h.status.Lock = true, h.lock
	}
	return nil
}

func (h *fakeHost) takeLock() error {
	if !h.status.Lock.Take || h.status.Locked {
		return nil
	}
	h.status.LockID = h.machine
	left := h.busyUntil - time.Since(h.trial.began)
	time.Sleep(min(left, h.status.Lock.Wait))
	if left > h.status.Lock.Wait {
		h.spend("busy", true)
		return fault.Locked(h.name, "another run", nil)
	}
	h.spend("lock", true)
	h.status.Locked = true
	return nil
}

func (h *fakeHost) Do(_ context.Context, b session.Batch, each func(session.Result)) error {
	if err := h.takeLock(); err != nil {
		return err
	}
	next := 0
	if len(b.Chain) > 0 {
		next = h.apply(b, each)
		each(session.Result{Kind: session.Stale, ID: next})
	}
	for _, p := range slices.Concat(b.Probes[next:], b.Then) {
		each(h.probe(p))
	}
	for i, s := range b.Scripts {
		r := session.Result{Kind: session.Ran, ID: i}
		switch s.Purpose {
		case session.Rank:
			r.Stdout = h.rank
		case session.Command:
			r.Stdout, r.Err = "output", h.work(string(s.Body))
		}
		h.notify(s.Notify...)
		each(r)
	}
	return nil
}

// apply runs a chain, and returns the index of the first task to probe again.
func (h *fakeHost) apply(b session.Batch, each func(session.Result)) int {
	for i, l := range b.Chain {
		p := b.Probes[i]
		switch {
		case h.probe(p).Stdout != l.Seen:
			return i
		case l.Change.Empty():
			continue
		}
		h.notify(l.Notify...)
		h.armed = true
		if p.Step.Marker != nil {
			delete(h.pending, p.Task.Probe())
		} else if err := h.work(p.Task.String()); err != nil {
			each(session.Result{Kind: session.Applied, ID: l.ID, Status: 1, Err: err})
			return len(b.Probes)
		}
		each(session.Result{Kind: session.Applied, ID: l.ID})
		each(h.probe(p))
	}
	return len(b.Chain)
}

func (h *fakeHost) probe(p session.Probe) session.Result {
	r := session.Result{Kind: session.Probed, ID: p.ID, Stdout: strconv.FormatBool(h.done[p.Task.String()])}
	switch {
	case h.pending[p.Task.Probe()]:
		r.Stdout = program.Pending
	case p.Step.Marker != nil:
		r.Stdout = program.NotPending
	}
	return r
}

func (h *fakeHost) notify(markers ...program.Marker) {
	for _, m := range markers {
		h.pending[m.Probe()] = true
	}
}

func (h *fakeHost) Release() {
	if h.status.Locked {
		h.spend("unlock", true)
	}
	h.status.Open, h.status.Locked = false, false
}

func (h *fakeHost) Close()                     { h.spend("disconnect", true) }
func (h *fakeHost) SetLock(l session.Lock)     { h.lock = l }
func (h *fakeHost) Status() session.Status     { return h.status }
func (h *fakeHost) Pin(pinned bool)            { h.pinned = pinned }
func (h *fakeHost) Redirect(in inventory.Host) { h.login = in.Connection }
func (h *fakeHost) Recover()                   {}

func (h *fakeHost) Prepare(context.Context, *session.Link, func(string)) error { return nil }
