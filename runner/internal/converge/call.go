package converge

import (
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
)

// A call is a flow that stands for one task of a recipe; see [program.Call]. Its steps record the
// task's handlers before they change anything, but only its result tells whether that was a change:
// a bridged module always runs scripts.

// call returns the item's call, or nil.
func (it *item) call() *program.Call {
	if it.step.Kind != program.Stream {
		return nil
	}
	return it.step.Flow.Call
}

// startsFlow reports whether the item is a flow whose condition, if it has one, is known to be met.
func (it *item) startsFlow() bool {
	switch {
	case it.step.Kind != program.Stream:
		return false
	case it.when == nil || it.host.replays(): // if it was skipped, it has that verdict
		return true
	}
	return it.when.seen != nil && it.when.seen.Err == nil && it.due(it.host.markers)
}

// replays reports whether the journal has answers for the host's next flow.
func (h *Host) replays() bool { return h.recovered() && len(h.mirror.past.Calls) > 0 }

// run runs the flow or the call.
func (d *driver) run() error {
	it, h := d.flow, d.host
	replayed := h.replays()
	own := explaining{d.forFlow()}
	if it.call() == nil {
		return it.step.Flow.Run(d.ctx, own)
	}
	var idle []program.Marker
	if len(it.notify) > 0 && !d.Check() && !replayed {
		var err error
		if idle, err = d.idleMarkers(); err != nil {
			return err
		}
	}
	before := markerForecast{maps.Clone(h.markers.pending), maps.Clone(h.markers.maybe)}
	result, known, err := it.call().Run(d.ctx, own, it.step)
	result.Changed = d.result.Changed
	d.result = result
	switch {
	case d.Check():
		*h.markers = before
		if it.result, it.unknown = result, it.unknown || !known && err == nil; result.Changed || it.unknown {
			if h.markers.add(it); len(it.notify) > 0 {
				h.markPending()
			}
		}
	case err != nil || replayed: // the handlers stay pending
	case result.Changed && !d.acted:
		return d.markCall(true, it.notify)
	case !result.Changed && d.acted:
		return d.markCall(false, idle)
	}
	return err
}

// idleMarkers returns those that the call notifies and that are not pending yet.
func (d *driver) idleMarkers() (idle []program.Marker, err error) {
	it, h := d.flow, d.host
	var watchers []*item
	for _, m := range it.notify {
		if i := slices.IndexFunc(h.items, func(other *item) bool {
			return !other.reported && other.marker() != nil && other.marker().Name == m.Name
		}); i >= 0 {
			watchers = append(watchers, h.items[i])
		}
	}
	if err := h.conn.retry(d.ctx, func() error { return h.observe(d.ctx, watchers) }); err != nil {
		return nil, err
	}
	for _, w := range watchers {
		if w.seen != nil && w.seen.Err == nil && w.seen.Stdout == program.NotPending {
			idle = append(idle, *w.marker())
		}
	}
	return idle, nil
}

// markCall writes markers, or removes them.
func (d *driver) markCall(pending bool, markers []program.Marker) error {
	if len(markers) == 0 {
		return nil
	}
	records := make([]program.Record, len(markers))
	for i, m := range markers {
		records[i].Name = m.Name
	}
	defer d.host.seen.touch()
	return d.Mark(pending, records...)
}
