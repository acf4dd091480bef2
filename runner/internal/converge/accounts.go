package converge

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/warning"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A flow may work in several accounts of a host, and each has its own state directory. A pending
// handler is recorded in the account that makes the change, and in the one that the flow starts
// in, since the next run may never enter the other. It is removed from all.

// BeginStage has the hosts of a recipe's stage connect as it expects. No host may be at work.
func (f *Fleet) BeginStage(hosts []*recipes.Host) {
	f.staged = make(map[string]bool, len(hosts))
	for _, in := range hosts {
		if h := f.Lookup(in.Name); h != nil {
			f.staged[in.Name] = true
			h.restoreLogin(in.Host)
		}
	}
}

// inOtherAccount reports whether a flow has left the host in another account than the recipe's.
func (h *Host) inOtherAccount() bool {
	return h.recipeAccount != nil && !sameAccount(*h.recipeAccount, h.inventory)
}

// restoreAccount returns to the recipe's account. Consecutive tasks in YAML do without that, since it
// costs round trips.
func (h *Host) restoreAccount() {
	if h.recipeAccount != nil {
		h.redirect(*h.recipeAccount)
		h.recipeAccount = nil
	}
}

// choosesAccount reports whether the item, which may be nil, can start in any account.
func (it *item) choosesAccount() bool {
	return it != nil && it.call() != nil && it.call().Frame != nil && it.when == nil
}

// restoreLogin has the host connect as a recipe expects, whatever flows have asked for, and whether
// or not an earlier stage has become another user.
func (h *Host) restoreLogin(in inventory.Host) {
	if h.probes != nil || h.differsInBecome(in) {
		h.redirect(in)
	}
}

// differsInBecome reports whether [recipes.Host.Become] is all that sets the host's account apart from in.
func (h *Host) differsInBecome(in inventory.Host) bool {
	in.Connection.Become.Enabled = !in.Connection.Become.Enabled
	return sameAccount(in, h.inventory)
}

// redirect has the host connect in another way from now on, if that is what in says.
func (h *Host) redirect(in inventory.Host) {
	in.Connection.Scope = h.inventory.Connection.Scope
	if sameAccount(in, h.inventory) {
		return
	}
	h.seen.reset(h.items)
	h.Lock.setWait(h.switchWait())
	h.inventory = in
	h.conn.early = nil
	h.session.Redirect(in)
}

// switchWait is how long the host waits for the lock of its next account. Its holder may be waiting
// for a lock of this run, so it is patient only in one direction: from the login user of a single host.
func (h *Host) switchWait() time.Duration {
	if h.fleet.size() > 1 || h.inventory.Connection.Become.Enabled {
		return LockGrace
	}
	return max(LockGrace, h.fleet.cfg.LockWait)
}

// prime makes the first round trip in an account, which takes its lock and lists its markers.
func (d *driver) prime(wanted ...*item) error {
	h := d.host
	if h.seen.primed {
		return nil
	}
	defer h.Lock.setWait(LockGrace)
	return h.observe(d.ctx, wanted)
}

func sameAccount(a, b inventory.Host) bool { return reflect.DeepEqual(a.Connection, b.Connection) }

func hasAccount(all []inventory.Host, in inventory.Host) bool {
	return slices.ContainsFunc(all, func(other inventory.Host) bool { return sameAccount(in, other) })
}

// noteLeftover takes note of the markers in the current account. Those of other accounts that no flow
// has claimed yet can still be claimed.
func (h *Host) noteLeftover(l leftover) {
	h.leftover = l
	if h.probes != nil && !hasAccount(h.listed, h.inventory) {
		h.listed = append(h.listed, h.inventory)
	}
	for _, file := range l.files {
		m, ok := program.MarkerOf(file)
		if !ok {
			continue
		}
		added := h.notePending(h.inventory, []program.Marker{m})
		if len(added) > 0 {
			known := h.unclaimed[file]
			set(&h.unclaimed, file, program.Record{
				Name: m.Name, Notes: slices.Concat(known.Notes, l.notes[file]), Origin: cmp.Or(known.Origin, l.origins[file]), Path: l.path + "/" + file,
			})
		}
	}
	h.leftover.files = slices.DeleteFunc(l.files, func(file string) bool { _, ok := h.unclaimed[file]; return !ok })
}

// notePending notes that an account has markers, and returns those that it did not have.
func (h *Host) notePending(in inventory.Host, markers []program.Marker) (added []program.Marker) {
	for _, m := range markers {
		if hasAccount(h.pendingIn[m.File()], in) {
			continue
		}
		if h.pendingIn == nil {
			h.pendingIn = map[string][]inventory.Host{}
		}
		h.pendingIn[m.File()] = append(h.pendingIn[m.File()], in)
		added = append(added, m)
	}
	return added
}

func (d *driver) Claim(_ string, belongs func(program.Record) bool) (claimed []program.Record) {
	h := d.host
	if len(h.unclaimed) == 0 {
		return nil
	}
	for _, file := range slices.Sorted(maps.Keys(h.unclaimed)) {
		if r := h.unclaimed[file]; belongs(r) {
			r.Drop = h.howToDrop(r)
			claimed = append(claimed, r)
			h.claim(file)
		}
	}
	return claimed
}

func (h *Host) claim(file string) {
	delete(h.unclaimed, file)
	h.leftover.files = slices.DeleteFunc(h.leftover.files, func(other string) bool { return other == file })
}

// beforeChange is called before a plan is applied, which records its handlers in the current account.
func (d *driver) beforeChange(p plan) error {
	if d.Check() || p.err != nil || p.change.Empty() {
		return nil
	}
	return d.recordInStartAccount(p.item.notify)
}

// afterChain is for the tasks that have followed a change. Only now is it known which have run.
func (d *driver) afterChain(items []*item) {
	for _, it := range items {
		if it.reported && it.result.Changed && !d.Check() {
			_ = d.recordInStartAccount(it.notify) // the caller notices a canceled run
		}
	}
}

// recordInStartAccount goes with recording markers in the current account.
func (d *driver) recordInStartAccount(markers []program.Marker) error {
	h := d.host
	h.notePending(h.inventory, markers)
	if len(markers) == 0 {
		return nil
	}
	if d.lacksInStartAccount(markers) {
		d.runAs(d.startAccount, session.Script{Body: ":", Notify: h.toWrite(h.notePending(d.startAccount, markers))}, "record a pending handler")
	}
	return d.ctx.Err()
}

// lacksInStartAccount reports whether one of the markers has yet to be recorded in another account than the current one.
func (d *driver) lacksInStartAccount(markers []program.Marker) bool {
	h := d.host
	if len(markers) == 0 || sameAccount(d.startAccount, h.inventory) || h.refuses(d.startAccount) || !session.SameLogin(d.startAccount.Connection, h.inventory.Connection) {
		return false
	}
	return slices.ContainsFunc(markers, func(m program.Marker) bool {
		return !hasAccount(h.pendingIn[m.File()], d.startAccount)
	})
}

// runAs only warns of an error: the current account has its own record, and the other one may
// be gone.
func (d *driver) runAs(in inventory.Host, script session.Script, purpose string) {
	h := d.host
	script.Purpose = session.Notification
	script.Timeout = h.fleet.cfg.TaskTimeout
	if err := h.session.RunAs(d.ctx, in, script); err != nil && d.ctx.Err() == nil {
		h.events.Warn(warning.UnreachableAccount.Labelf("%s: cannot %s in another account: %v", h.Name, purpose, fault.WithoutHost(err)))
	}
}

func (d *driver) Mark(pending bool, records ...program.Record) error {
	d.noteMarks(pending, records)
	if len(records) == 0 || d.Check() {
		return nil
	}
	return d.host.inAnyAccount(func(bool) error { return d.mark(pending, records) })
}

// recordRemoval returns the command that removes a handler's records in the round trip of its work, or nil. If
// that does not succeed, [driver.mark] removes them as usual.
func (p plan) recordRemoval() *session.FollowUp {
	s := p.item.step
	h := p.item.host
	records := s.Ordering().RemovesRecords
	inOtherShell := s.On != nil || hasOwnShell(s) // which has other records
	if len(records) == 0 || !p.change.Always || len(p.item.notify) > 0 || inOtherShell {
		return nil
	}
	var commands []string
	for _, r := range records {
		commands = append(commands, string(r.Marker().Remove()))
	}
	return &session.FollowUp{Command: sh.Script(strings.Join(commands, " && ")), Succeeded: func() {
		for _, r := range records {
			h.noteRemoved(r.Marker().File())
			set(&h.settled, r.Marker().File(), true)
		}
	}}
}

// noteRemoved notes that the current account does not have a marker.
func (h *Host) noteRemoved(file string) {
	if accounts, ok := h.pendingIn[file]; ok {
		h.pendingIn[file] = slices.DeleteFunc(accounts, func(in inventory.Host) bool { return sameAccount(in, h.inventory) })
	}
}

func (d *driver) mark(pending bool, records []program.Record) error {
	h := d.host
	script := session.Script{Purpose: session.Notification, Body: ":", Timeout: h.fleet.cfg.TaskTimeout}
	for _, r := range records {
		m := r.Marker()
		others := slices.DeleteFunc(slices.Clone(h.pendingIn[m.File()]), func(in inventory.Host) bool { return sameAccount(in, h.inventory) })
		if pending {
			written := h.toWrite([]program.Marker{m})
			script.Notify = append(script.Notify, written...)
			for _, in := range others {
				d.runAs(in, session.Script{Body: ":", Notify: written}, "update the record of handler "+r.Name)
			}
			continue
		}
		if !h.settled[m.File()] || hasAccount(h.pendingIn[m.File()], h.inventory) {
			script.Body = sh.Lines(script.Body, m.Remove())
			script.Removes = append(script.Removes, m.Name)
		}
		delete(h.settled, m.File())
		h.claim(m.File()) // a new shell may have found it
		for _, in := range others {
			d.runAs(in, session.Script{Body: m.Remove()}, "remove the record of handler "+r.Name)
		}
	}
	if err := d.recordInStartAccount(script.Notify); err != nil {
		return err
	}
	var err error
	if pending || len(script.Removes) > 0 {
		err = h.conn.retry(d.ctx, func() error {
			results, err := h.run(d.ctx, script)
			if err != nil {
				return err
			}
			return results[0].Err
		})
	}
	for _, r := range records {
		switch file := r.Marker().File(); {
		case pending && accountRefused(err):
			h.noteRemoved(file)
		case !pending && !accountRefused(err):
			delete(h.pendingIn, file)
		}
	}
	return err
}

// preview returns a read-only script that runs as the item's own scripts do.
func (it *item) preview(body sh.Script, timeout time.Duration) session.Script {
	return session.Script{Purpose: session.Preview, Body: body, User: it.step.User, Login: it.step.Login, Timeout: timeout}
}

// connectsAs returns the host as it connects for the item's scripts.
func (it *item) connectsAs() inventory.Host {
	in := it.host.inventory
	if login := it.step.Login; login != nil && login.Become.Enabled {
		in.Connection.Become = login.Become
		in.Connection.State = ""
	}
	return in
}
