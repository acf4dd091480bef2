package converge

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/report"
)

// In a Go recipe, calls and ordinary tasks notify the same handlers. For example, a Go task changes a file
// and notifies "restart app", and a role in YAML then flushes the handlers. That call has to know which are
// pending, and asking the host would cost a round trip.
//
// Invariant: [pendingHandlers] follows the results of both kinds. Only after a failed change, which may or
// may not have left its markers, are they listed again.

// trackMarkers accounts for what a result means for the markers on the host.
func (it *item) trackMarkers(r report.Result) {
	if m := it.marker(); m != nil && it.ofFlow != nil && it.result.Changed {
		set(&it.owner.handlers.completed, m.Name, true)
	}
	if m := it.marker(); m != nil && it.result.Changed {
		delete(it.owner.handlers.due, m.File())
	}
	it.trackOwnMarker(r)
	it.trackNotified(r)
}

func (it *item) trackOwnMarker(r report.Result) {
	h := it.owner
	switch m := it.marker(); {
	case it.workAhead != noWork && (r == report.Changed || r == report.Planned):
		it.noteEarlyRun()
	case !h.hasFlow() || h.fleet.cfg.Check || it.waitsForCause() || it.workAhead != noWork:
	case m != nil && (r == report.Changed || r == report.OK):
		h.handlers.remove(h.inventory, *m)
		if len(h.handlers.accounts[m.File()]) == 0 {
			delete(h.handlers.found, m.Name)
		}
		if r == report.Changed {
			set(&h.handlers.cleared, m.File(), true)
		}
	}
}

func (it *item) trackNotified(r report.Result) {
	h := it.owner
	switch {
	case !h.hasFlow() || h.fleet.cfg.Check:
	case it.held != nil && len(it.renews) == 0: // the flow keeps track of its own
	case r == report.Failed || r == report.Rescued:
		h.handlers.noteUncertain(it.notify)
	case r == report.Changed && it.result.Changed: // work that does not count leaves none
		h.handlers.add(h.inventory, it.notify...)
	}
}

// notices returns [program.Surroundings.Notices]. A replay gets them from the journal.
func (d *driver) notices(own program.Driver) (all []program.Notice, failed error) {
	handlers := d.flow.call().Handlers
	if len(handlers) == 0 {
		return nil, nil
	}
	all = make([]program.Notice, len(handlers))
	data, replayed, err := own.Record(d.flow.step.ID+" handlers", true, func() []byte {
		markers := make([]program.Marker, len(handlers))
		for i, hd := range handlers {
			markers[i] = hd.Marker
		}
		failed = d.store.learnMarkers(markers)
		if failed != nil {
			return nil
		}
		for i, m := range markers {
			all[i] = d.notice(m)
		}
		if d.host.mirror == nil || !slices.ContainsFunc(all, func(n program.Notice) bool { return n != program.Notice{} }) {
			return nil
		}
		data, _ := json.Marshal(all) // of plain values
		return data
	})
	if replayed && data != nil {
		failed = json.Unmarshal(data, &all)
	}
	return all, errors.Join(err, failed)
}

func (d *driver) notice(m program.Marker) (n program.Notice) {
	h := d.host
	pending, foreseen := h.markers.pending[m.Name]
	if !foreseen && d.store.pendingInStartAccount(m) {
		pending = h.handlers.notified[m.File()]
		n.Earlier = !h.handlers.notified[m.File()] && !h.hasPostponed(m.Name) && !d.cannotRunEarly(m) && !d.precedesUpdateOf(m)
	}
	// A lost worker may have removed the record before the journal had the handler's result.
	if _, inYAML := m.Action.(program.Interpreted); inYAML && !foreseen && h.recovered() && h.handlers.notified[m.File()] {
		pending = true
	}
	if pending && h.recovered() && d.flow.frames() { // a lost worker's change may be reported after the handler's place has waited
		place := h.latestPlace(m.Name)
		pending = place == nil || !place.keepsMarker()
	}
	if why := h.markers.maybe[m.Name]; why != nil {
		n.Maybe = why.Error()
	}
	n.Now = pending
	return n
}

// adopt takes note of the handlers that a call has notified or run.
func (d *driver) adopt(before, after []program.Notice) {
	h := d.host
	for i, n := range after {
		m := d.flow.call().Handlers[i].Marker
		if n == before[i] {
			continue
		}
		h.handlers.setNotified(m, n.Now)
		if !d.Check() {
			continue
		}
		if n.Now || !n.Earlier {
			set(&h.markers.pending, m.Name, n.Now)
		}
		delete(h.markers.maybe, m.Name)
		if n.Maybe != "" {
			why, rest, _ := strings.Cut(n.Maybe, " ")
			set(&h.markers.maybe, m.Name, error(waitError{why: why, step: rest}))
		}
		if n.Now || n.Maybe != "" {
			h.markPending()
		}
	}
}

// noteMarks accounts for the records that a call writes or removes, since they may be those of the
// recipe's handlers.
func (d *driver) noteMarks(pending bool, records []program.Record) {
	if d.flow.call() == nil {
		return
	}
	for _, r := range records {
		d.host.noteMark(r.Name, pending)
		if !pending {
			set(&d.host.handlers.completed, r.Name, true)
		}
	}
}

// noteMark accounts for a marker that is written or removed outside the work of an item.
func (h *Host) noteMark(name string, pending bool) {
	if h.fleet.cfg.Check {
		set(&h.markers.pending, name, pending)
		return
	}
	for _, it := range h.items {
		if m := it.marker(); m != nil && m.Name == name {
			h.seen.drop(it)
		}
	}
}

// dropCopies removes the records that calls have left in other accounts, of the handlers that the
// recipe has run in its own.
func (d *driver) dropCopies() error {
	if d.host.member.recorded != nil {
		return nil
	}
	var done []program.Marker
	for _, hd := range d.flow.call().Handlers {
		onlyElsewhere := len(d.host.handlers.accounts[hd.File()]) > 0 && !d.store.pendingInStartAccount(hd.Marker)
		if d.host.handlers.cleared[hd.File()] && onlyElsewhere {
			done = append(done, hd.Marker)
		}
	}
	return d.Mark(false, recordsOf(done)...)
}
