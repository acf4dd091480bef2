package converge

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A delegated task belongs to one host, its owner, but runs on another, the delegate:
//
//	- command: drain {{ inventory_hostname }}      # reported for web1, run on lb1
//	  delegate_to: lb1
//
// So it has two items: one on the owner, and a remote one in the delegate's shell.
//
// Invariant: the owner touches the delegate only within [item.onDelegate]. The task's handlers are recorded
// on the owner before the delegate changes. A task that fails there fails the owner, not the delegate.

// delegation links a delegated task on its owner to the item that does the work on the delegate.
type delegation struct {
	item     *item // on the owner
	remote   *item // on the delegate; for a task that is added during the run, nil until its first turn
	plan     plan  // from the last observation
	outdated bool  // the task has to be probed again

	// Of the current or last call of [item.onDelegate]:
	entry *queueEntry // nil unless the step goes through the delegate's queue
	began time.Time   // when the other hosts let it start

	whileDelegated func() (wait func()) // starts work on the owner while the delegate is busy; may be nil
}

// delegations is a host's state as the delegate of other hosts. The zero value has had no work.
type delegations struct {
	mu     sync.Mutex // held while the host works for another one
	steps  int        // how many steps of other hosts' flows it has been given
	shells delegateShells

	inJob        bool // the host is a member of the current job, and so may need its shell itself
	isExtraShell bool // this [Host] is only a further shell of the host of that name
}

// nextRevision counts a step of another host's flow, and returns the revision of its probe. Such steps
// reuse their IDs, so the shell tells them apart by that.
func (d *delegations) nextRevision() int {
	d.steps++
	return d.steps
}

func (h *Host) addDelegation(it *item) {
	it.delegation = &delegation{item: it}
	h.pauses = h.pauses || it.step.Exclusive
	if !it.dynamic {
		it.delegation.addRemote(h.fleet.Host(*it.step.On))
	}
	it.lazy = true
}

// addRemote adds the task to the other host, which must not be at work.
func (del *delegation) addRemote(d *Host) {
	it := del.item
	d.Lock.Cover(it.step.On.Connection.Scope)
	remote := &item{step: it.step, scope: it.scope, task: it.task, host: d, owner: it.host, held: it.held}
	remote.notify = nil // see notifyNow
	if !it.dynamic && !remote.lazy {
		d.eager = true
	}
	d.list(remote)
	if it.held != nil {
		remote.revision = d.delegations.nextRevision()
	}
	del.remote = remote
}

// onDelegate waits for the item's turn, and calls work while the delegate, or an extra shell of it, does
// nothing else. Delegated work never delegates, so holding the delegate's mutex cannot deadlock.
func (it *item) onDelegate(ctx context.Context, work func(remote *item) error) error {
	h := it.host
	del := it.delegation
	d := it.host.fleet.Host(*it.step.On)
	if del.remote == nil {
		if err := d.outOfReach(); err != nil {
			return err
		}
	}
	var entry *queueEntry
	if h.member.queues(it.step) && it.held != nil {
		entry = newQueueEntry(d, it.step)
	}
	if h.member.pausesFor(it.step) || it.step.Exclusive && entry == nil {
		_ = h.member.pause(pause{why: delegating, entry: entry}) // only barriers fail
		if h.mirror == nil || it.held == nil {                   // see [recorder.Do]
			defer h.member.pause(pause{why: delegated})
		}
		if del.whileDelegated != nil { // nobody uses the owner's shell now
			wait := del.whileDelegated()
			defer wait()
		}
	} else if entry != nil {
		d.delegations.shells.join(entry, d.delegations.inJob)
		defer func() { h.seen.resume(h.seen.now()) }() // the step may have waited for any host
	}
	d.noteDelegatedWork()
	del.began = time.Now()
	del.entry = entry
	if entry != nil {
		defer d.delegations.shells.leave(entry)
		d = d.delegations.shells.take(ctx, entry)
	}
	if del.remote == nil {
		del.addRemote(d)
		switch {
		case it.independent || entry != nil && !entry.takesLock():
		case it.held != nil:
			d.Lock.requireTurn()
		default:
			d.Lock.Require(true)
		}
	}
	remote := del.remote
	d.delegations.mu.Lock()
	defer d.delegations.mu.Unlock()
	previous := d.inventory
	if switchBack := del.switchAccount(d); switchBack {
		defer d.redirect(previous)
	}
	if d.delegations.isExtraShell || it.held != nil {
		defer d.unlist(remote)
	}
	defer d.Lock.endTurn()
	del.updateRemote(d)
	defer h.seen.include(&d.seen)
	return work(remote)
}

// switchAccount has the delegate d connect as the item's step asks. It reports whether d has to return
// to its previous account afterwards.
func (del *delegation) switchAccount(d *Host) (switchBack bool) {
	it := del.item
	to := *it.step.On
	switch {
	case d.delegations.isExtraShell: // it was opened in that account
	case it.held != nil:
		own := d.inventory
		if hasOwnShell(it.step) && d.refuses(to) {
			to = asLogin(to)
		}
		d.redirect(to)
		return session.SameLogin(own.Connection, d.inventory.Connection) // then both shells stay open
	case d.inOtherAccount(): // it waits among its tasks in YAML
		d.redirect(*d.recipeAccount)
		return true
	case !d.fleet.staged[d.Name] && d.differsInBecome(to): // that was for another stage
		d.redirect(to)
	}
	return false
}

// updateRemote passes on what the owner has learned since the delegate d last worked on the task.
func (del *delegation) updateRemote(d *Host) {
	it := del.item
	remote := del.remote
	if it.step.Query != nil && !remote.reported { // the owner has resolved it
		remote.task = it.task
		remote.changingSource = it.changingSource
		remote.revision = it.revision
	}
	if del.outdated {
		d.seen.drop(remote)
		del.outdated = false
	}
	remote.quiet = it.quiet
	remote.mayBeSecret = it.mayBeSecret
	remote.resultUsed = it.resultUsed
	d.pending = it.host.pending || it.step.Exclusive && d.pending
}

// delegate converges the task on the host that it is delegated to.
func (it *item) delegate(ctx context.Context) error {
	h := it.host
	if err := h.fleet.Host(*it.step.On).outOfReach(); err != nil {
		return it.fail(err)
	}
	it.renewHandlers()
	return it.onDelegate(ctx, func(remote *item) error {
		d := remote.host
		defer func() {
			if remote.reported {
				it.verdict = remote.verdict
			}
		}()
		observe, converge := it.delegation.work(d)
		err := remote.serve(ctx, observe)
		switch {
		case fault.Is[*fault.NotCreatedError](err):
			it.postpone(err)
			return nil
		case err != nil:
			return it.delegation.fail(ctx, err)
		}
		p := remote.plan()
		differs := !p.inSync()
		if it.step.DryRun && differs && p.err == nil {
			p.report(report.Planned)
			return nil
		}
		var fresh []program.Marker
		if differs && p.mayCount() && !h.fleet.cfg.Check {
			judged := it.held == nil && uncounted.Judged(p.change.Script())
			fresh, err = it.delegation.notifyNow(ctx, p, judged)
			if err != nil {
				return err
			}
		}
		if err := remote.serve(ctx, converge); err != nil {
			if differs && it.contained() { // the host goes on, and its markers have changed
				h.seen.touch()
				it.trackNotified(report.Failed)
			}
			return it.delegation.fail(ctx, err)
		}
		if fresh != nil && !remote.result.Changed {
			return it.delegation.retract(ctx, fresh)
		}
		it.verdict = remote.verdict
		if it.result.Changed && it.held == nil { // the remote item notifies nothing
			it.noteNotified()
			it.trackNotified(report.Changed)
		}
		if differs && h.fleet.cfg.Check {
			if p.counts() {
				h.markers.add(it)
			}
			if remote.makesPending || p.counts() && len(it.notify) > 0 {
				h.markPending()
			}
		}
		return nil
	})
}

// fail fails the task. The result wraps no [*fault.HostError], which would
// be mistaken for the owner's, unless the flow expects one.
func (del *delegation) fail(ctx context.Context, err error) error {
	it := del.item
	if fault.Is[*fault.TaskError](err) || ctx.Err() != nil || it.survives(err) {
		return err
	}
	remote := del.remote
	err = fmt.Errorf("%s: %w", remote.host.Name, fault.WithoutHost(err))
	if remote.reported { // the host was lost while applying it
		return remote.failWith(err)
	}
	return it.fail(err)
}

// notifyNow records the task's handlers as pending before another host is changed. For work that is judged
// by its output, and so may turn out not to count, it returns those that were not pending before.
func (del *delegation) notifyNow(ctx context.Context, remote plan, judged bool) (fresh []program.Marker, err error) {
	it := del.item
	if len(it.notify) == 0 {
		return nil, nil
	}
	h := it.host
	markers := it.markersToWrite() // first, since the host's record also gets their followers
	note := h.record.noteDelegated(it, remote)
	scripts := []session.Script{{Purpose: session.Notification, Body: note + ":", Notify: markers, Timeout: h.fleet.cfg.TaskTimeout}}
	if judged {
		scripts = slices.Insert(scripts, 0, session.Script{Purpose: session.Listing, Body: program.ListRecords, Timeout: h.fleet.cfg.TaskTimeout})
	}
	results, err := h.run(ctx, scripts...)
	if err != nil {
		return nil, err
	}
	for _, r := range results {
		if r.Err != nil {
			return nil, it.fail(r.Err)
		}
	}
	if problem := results[len(results)-1].Stdout; note != "" && problem != "" {
		h.record.warnIncomplete(problem)
	}
	for _, m := range it.notify {
		if judged && !slices.Contains(parseLeftover(results[0].Stdout).files, m.File()) {
			fresh = append(fresh, m)
		}
	}
	return fresh, nil
}

// retract removes the markers of work that has not counted. If that fails, their handlers just run needlessly.
func (del *delegation) retract(ctx context.Context, markers []program.Marker) error {
	it := del.item
	h := it.host
	script := session.Script{Purpose: session.Notification, Timeout: h.fleet.cfg.TaskTimeout}
	for _, m := range markers {
		script.Body = sh.Lines(script.Body, m.Remove())
		script.Removes = append(script.Removes, m.Name)
	}
	h.seen.touch()
	_, err := h.run(ctx, script)
	return err
}

// observeRemote probes and plans the task on the other host.
func (it *item) observeRemote(ctx context.Context) error {
	return it.onDelegate(ctx, func(remote *item) error {
		if err := remote.serve(ctx, remote.host.observe); err != nil {
			return err
		}
		remote.notePremise()
		it.delegation.plan = remote.plan()
		it.delegation.plan.item = it
		return nil
	})
}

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
