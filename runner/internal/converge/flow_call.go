package converge

import (
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
)

// A call is a flow that stands for one task of a recipe, such as an Ansible module; see [program.Call].
//
// Its steps have to record the task's handlers before they change anything, but only the call's result
// tells whether there was a change. For example, a bridged module always runs a script, and may then
// answer "changed: false".
//
// Invariant: after a call has succeeded, its handlers are pending if it has changed something or they
// were pending before, and otherwise not. After a failure, they stay pending.

// call returns the item's call, or nil.
func (it *item) call() *program.Call {
	if it.step.Kind != program.Stream {
		return nil
	}
	return it.step.Flow.Call
}

// frames reports whether the item is a flow of a [program.Frame] that stands for no task or handler.
func (it *item) frames() bool {
	c := it.call()
	return c != nil && c.Frame != nil && c.Source == nil && c.StandIn == nil
}

// startsFlow reports whether the item is a flow whose condition, if it has one, is known to be met.
func (it *item) startsFlow() bool {
	switch {
	case it.step.Kind != program.Stream:
		return false
	case it.when == nil || it.host.replays(): // if it was skipped, it has that verdict
		return true
	}
	return it.when.probed() && it.due(it.host.markers)
}

// replays reports whether the journal has answers for the host's next flow.
func (h *Host) replays() bool { return h.recovered() && len(h.mirror.past.Calls) > 0 }

// run runs the flow. For a call, it then makes the markers of its handlers agree with its result.
func (d *driver) run() error {
	it := d.flow
	h := d.host
	replayed := h.replays()
	own := refusalDriver{d.forFlow()}
	if it.call() == nil {
		return it.step.Flow.Run(d.ctx, own)
	}
	var idle []program.Marker
	if len(it.notify) > 0 && !d.Check() && !replayed {
		var err error
		idle, err = d.idleMarkers()
		if err != nil {
			return err
		}
	}
	notices, err := d.notices(own)
	if err != nil {
		return err
	}
	around := &program.Surroundings{
		Step: it.step, Handled: it.handled, CleansUp: it.cleansUp, Notices: slices.Clone(notices), Later: d.later, Memory: &h.fleet.memory,
	}
	before := markerForecast{maps.Clone(h.markers.pending), maps.Clone(h.markers.maybe), maps.Clone(h.markers.forUpdate)}
	result, known, err := it.call().Run(d.ctx, own, around)
	result.Changed = d.result.Changed
	d.result = result
	it.flushed = around.Flushed
	if d.Check() {
		d.keepRenewals(&before)
		*h.markers = before
	}
	d.adopt(notices, around.Notices)
	switch {
	case d.Check():
		it.predictCall(result, !known && err == nil)
		if err == nil && !replayed {
			return d.reportIdleHandler()
		}
	case err != nil: // the handlers stay pending, unless the change has had no effect
		h.handlers.noteUncertain(it.notify)
	case it.frames():
		return d.dropCopies()
	case result.Changed && h.mirror != nil && it.call().Frame != nil: // a replay cannot tell whether a step has recorded them
		it.noteNotified()
		if replayed { // the journal may answer in the host's place, so its records are listed again
			h.handlers.noteUncertain(it.notify)
		}
		return own.Mark(true, it.recordsToWrite()...)
	case replayed:
	case result.Changed && !d.acted:
		return d.Mark(true, it.recordsToWrite()...)
	case !result.Changed && d.acted:
		return d.Mark(false, recordsOf(idle)...)
	}
	return err
}

// predictCall records the result of a call in a check, and what that means for its handlers.
func (it *item) predictCall(result program.Result, unknown bool) {
	it.result = result
	it.unknown = it.unknown || unknown
	if result.Changed || it.unknown {
		it.host.markers.add(it)
		if len(it.notify) > 0 {
			it.host.markPending()
		}
	}
}

// reportIdleHandler reports, in a check, a handler in YAML that has nothing to do, if that is provisional. A saved
// plan only allows the handlers that it lists.
func (d *driver) reportIdleHandler() error {
	h := d.host
	m := d.flow.placeMarker()
	if m == nil || d.listed || h.fleet.cfg.FewerHandlers || h.forecasts.uncertainty(h.forecast()) == "" {
		return nil
	}
	return d.Report(program.Verdict{ID: d.flow.step.ID, Title: m.Name, Handler: true})
}

// later implements [program.Surroundings.Later].
func (d *driver) later(yield func(*program.Step) bool) {
	all := leaves(d.work)
	for _, it := range all[slices.Index(all, d.flow)+1:] {
		switch {
		case it.reported || it.lazy:
		case it.call() != nil:
			if it.when != nil {
				d.passed = append(d.passed, it.when)
			}
			if it.due(d.host.markers) && !yield(it.step) {
				return
			}
		case it.probesHere():
			d.passed = append(d.passed, it)
			if !d.Check() && it.seen != nil && !it.plan().settled() { // its change outdates the rest
				return
			}
		case it.step.Kind != program.After: // it involves other hosts
			return
		}
	}
}

// idleMarkers returns those that the call notifies and that are not pending yet.
func (d *driver) idleMarkers() ([]program.Marker, error) {
	if err := d.store.learnMarkers(d.flow.notify); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(slices.Clone(d.flow.notify), d.store.pendingInStartAccount), nil
}

func recordsOf(markers []program.Marker) []program.Record {
	records := make([]program.Record, len(markers))
	for i, m := range markers {
		records[i] = program.Record{Name: m.Name, Origin: m.Origin}
	}
	return records
}
