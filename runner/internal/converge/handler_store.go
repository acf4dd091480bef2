package converge

import (
	"context"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A pending handler has to survive a crash, but the next run may never enter the account that notified it:
//
//	- copy: {src: app.conf, dest: /etc/app.conf}   # as root; in sync next time
//	  become: true
//	  notify: reload app
//
// Invariant: a marker is recorded both in the account that makes the change and in the one that the flow
// starts in, and is removed from all accounts. See TestAccountOfTheStartKnowsOfAnEditBeforeItIsMade.

// markerStore writes, lists and removes the markers of one flow, in all the accounts that need them.
type markerStore struct {
	ctx          context.Context
	host         *Host
	startAccount inventory.Host // the account that the flow starts in
	call         *program.Call  // nil for the flow of a playbook
}

// writeRecords writes records in the current account and in the one that the flow started in, and
// updates their copies in any others.
func (s *markerStore) writeRecords(records []program.Record) error {
	h := s.host
	script := session.Script{Body: ":"}
	for _, r := range records {
		m := r.Marker()
		written := h.handlers.toWrite([]program.Marker{m})
		script.Notify = append(script.Notify, written...)
		for _, in := range h.handlers.otherAccounts(h.inventory, m) {
			s.runAs(in, session.Script{Body: ":", Notify: written}, "update the record of handler "+r.Name)
		}
	}
	if err := s.recordInStartAccount(script.Notify); err != nil {
		return err
	}
	err := s.runHere(script)
	if accountRefused(err) {
		for _, r := range records {
			h.handlers.remove(h.inventory, r.Marker())
		}
	}
	return err
}

// removeRecords removes records from all accounts that have them.
func (s *markerStore) removeRecords(records []program.Record) (err error) {
	h := s.host
	script := session.Script{Body: ":"}
	for _, r := range records {
		m := r.Marker()
		gone := h.handlers.removed[m.File()] && !h.handlers.has(h.inventory, m)
		if !gone {
			script.Body = sh.Lines(script.Body, m.Remove())
			script.Removes = append(script.Removes, m.Name)
		}
		delete(h.handlers.removed, m.File())
		h.handlers.claim(m.File()) // a new shell may have found it
		for _, in := range h.handlers.otherAccounts(h.inventory, m) {
			s.runAs(in, session.Script{Body: m.Remove()}, "remove the record of handler "+r.Name)
		}
	}
	if len(script.Removes) > 0 {
		err = s.runHere(script)
	}
	if !accountRefused(err) {
		for _, r := range records {
			h.handlers.removeEverywhere(r.Marker())
		}
	}
	return err
}

// runHere runs a script that writes or removes records in the current account.
func (s *markerStore) runHere(script session.Script) error {
	h := s.host
	script.Purpose = session.Notification
	script.Timeout = h.fleet.cfg.TaskTimeout
	return h.conn.retry(s.ctx, func() error {
		results, err := h.run(s.ctx, script)
		if err != nil {
			return err
		}
		return results[0].Err
	})
}

// runAs runs a script in another account. It only warns of an error: the current account has its own
// record, and the other one may be gone.
func (s *markerStore) runAs(in inventory.Host, script session.Script, purpose string) {
	h := s.host
	script.Purpose = session.Notification
	script.Timeout = h.fleet.cfg.TaskTimeout
	if err := h.session.RunAs(s.ctx, in, script); err != nil && s.ctx.Err() == nil {
		h.events.Warn(warning.UnreachableAccount.Labelf("%s: cannot %s in another account: %v", h.Name, purpose, fault.WithoutHost(err)))
	}
}

// recordInStartAccount is called when markers are written in the current account. It writes those that
// the start account lacks there, too.
func (s *markerStore) recordInStartAccount(markers []program.Marker) error {
	h := s.host
	h.handlers.add(h.inventory, markers...)
	if len(markers) == 0 {
		return nil
	}
	for _, m := range markers {
		delete(h.handlers.cleared, m.File())
	}
	var missing []program.Marker
	if s.lacksInStartAccount(markers) {
		missing = h.handlers.add(s.startAccount, markers...)
	}
	if len(missing) > 0 {
		s.runAs(s.startAccount, session.Script{Body: ":", Notify: h.handlers.toWrite(missing)}, "record a pending handler")
	}
	return s.ctx.Err()
}

// lacksInStartAccount reports whether the start account is another one, and has no current copy of one of the markers.
func (s *markerStore) lacksInStartAccount(markers []program.Marker) bool {
	h := s.host
	start := s.startAccount
	if len(markers) == 0 || sameAccount(start, h.inventory) {
		return false
	}
	// A playbook may have disabled its first login, but a recipe returns to its own.
	reachable := !h.refuses(start) && (s.call != nil || session.SameLogin(start.Connection, h.inventory.Connection))
	return reachable && slices.ContainsFunc(markers, func(m program.Marker) bool {
		return !s.pendingInStartAccount(m) || s.outdatesCopy(markers, m) && !h.handlers.copied.has(markers)
	})
}

// outdatesCopy reports whether a change with some markers has to rewrite one of them in the start account, since a
// recipe only looks there. That copy may lack a follower, or have the time of an earlier change.
func (s *markerStore) outdatesCopy(markers []program.Marker, m program.Marker) bool {
	if m.Action == nil { // a record, which YAML may write for a handler in Go
		return s.call != nil && slices.ContainsFunc(s.call.Handlers, func(hd program.Declared) bool { return hd.Name == m.Name && goesByTime(hd.Action) })
	}
	return goesByTime(m.Action) || len(markers) > 1 && (m.IsCondition() || isScript(m))
}

// recordChange is like [markerStore.recordInStartAccount], for the markers of an item's change.
func (s *markerStore) recordChange(it *item) error {
	if !s.lacksInStartAccount(it.notify) {
		return s.recordInStartAccount(it.notify)
	}
	markers := it.markersWithOrigins()
	for i, m := range markers {
		if s.outdatesCopy(it.notify, m) {
			s.host.handlers.remove(s.startAccount, m) // so that it is written again
		}
		if m.Action != nil {
			markers[i] = untimed(m) // the change may not be over yet
		}
	}
	err := s.recordInStartAccount(markers)
	s.host.handlers.copied.add(s.startAccount, it.notify)
	return err
}

// untimedCopies are the lists of markers that the current stage has written in its start account for changes in
// others. Further changes with the same list need no round trip, until the start account has a change of its own.
type untimedCopies struct {
	account inventory.Host
	lists   map[string]bool // by [keyOfMarkers]
}

func (c *untimedCopies) add(account inventory.Host, markers []program.Marker) {
	c.account = account
	set(&c.lists, keyOfMarkers(markers), true)
}

func (c *untimedCopies) has(markers []program.Marker) bool { return c.lists[keyOfMarkers(markers)] }

// noteWrite precedes a change that writes markers in an account, and gives them its time.
func (c *untimedCopies) noteWrite(in inventory.Host) {
	if len(c.lists) > 0 && sameAccount(in, c.account) {
		clear(c.lists)
	}
}

func keyOfMarkers(markers []program.Marker) string {
	var files []string
	for _, m := range markers {
		files = append(files, m.File())
	}
	return strings.Join(files, "/")
}

// untimed returns a marker that is written without a time, so that no start satisfies it.
func untimed(m program.Marker) program.Marker {
	notes := strings.FieldsFunc(program.Notes(m), func(r rune) bool { return r == '\n' })
	return program.Record{Name: m.Name, Notes: notes, Origin: m.Origin}.Marker()
}

func (s *markerStore) pendingInStartAccount(m program.Marker) bool {
	return s.host.handlers.has(s.startAccount, m)
}

// learnMarkers lists the markers of the start account, unless it is known which of these it has.
func (s *markerStore) learnMarkers(markers []program.Marker) error {
	h := s.host
	if len(markers) == 0 {
		return nil
	}
	return h.conn.retry(s.ctx, func() error {
		uncertain := h.handlers.anyUncertain(markers)
		if hasAccount(h.handlers.listed, s.startAccount) && !uncertain {
			return nil
		}
		h.redirect(s.startAccount)
		if err := h.prime(s.ctx); err != nil || !uncertain {
			return err
		}
		results, err := h.run(s.ctx, session.Script{Purpose: session.Listing, Body: program.ListRecords, Timeout: h.fleet.cfg.TaskTimeout})
		if err != nil {
			return err
		} else if results[0].Err != nil {
			return results[0].Err
		}
		h.handlers.resolveUncertain(h.inventory, parseLeftover(results[0].Stdout).files)
		return nil
	})
}

// A record is the marker of a playbook's handler; see [program.Record]. The script of a change writes it in
// the account that makes the change. The driver adds a copy in the account that the flow started in, where
// the next run will look ([markerStore]), and lets the flow take over, write and remove records itself.
//
// Invariant: a check writes and removes none.

// Claim implements [program.Driver].
func (d *driver) Claim(handler program.Claimant, belongs func(program.Record) bool) []program.Record {
	d.host.handlers.introduce(handler)
	if d.cannotRunEarly(program.Marker{Name: handler.Name}) {
		return nil
	}
	return d.host.handlers.claimAll(belongs)
}

// Mark implements [program.Driver].
func (d *driver) Mark(pending bool, records ...program.Record) error {
	records = slices.DeleteFunc(slices.Clone(records), func(r program.Record) bool {
		_, unclaimed := d.host.handlers.unclaimed[r.Marker().File()]
		return r.Withdrawn && unclaimed
	})
	for _, r := range records {
		err := d.setAside(r.Name)
		if err != nil {
			return err
		}
	}
	err := d.mark(pending, records)
	for i := 0; i < len(records) && err == nil; i++ {
		err = d.releaseCopies(records[i].Name)
	}
	return err
}

func (d *driver) mark(pending bool, records []program.Record) error {
	d.noteMarks(pending, records)
	if len(records) == 0 || d.Check() {
		return nil
	}
	return d.host.inAnyAccount(func(bool) error {
		if pending {
			return d.store.writeRecords(records)
		}
		return d.store.removeRecords(records)
	})
}

// beforeChange records the handlers of a plan in the start account, before the plan is applied.
func (d *driver) beforeChange(p plan) error {
	if d.Check() || !p.changes() {
		return nil
	}
	return d.store.recordChange(p.item)
}

// afterChain does the same for the later steps of a chain, and for a delegated step. Only now is it
// known which of them have changed anything.
func (d *driver) afterChain(items []*item) {
	for _, it := range items {
		if it.reported && it.result.Changed && !d.Check() {
			_ = d.store.recordChange(it) // the caller notices a canceled run
		}
	}
}
