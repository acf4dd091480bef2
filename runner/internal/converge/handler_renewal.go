package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
)

// A change may only take effect through further work: a task with IfChanged, or a handler's script. If a run is
// interrupted before that work, the change's later handlers may run first, or pass for done because of a reboot.
//
// Invariant: such work notifies those handlers again, so they follow it wherever they have run in between.

// renewHandlers adds those handlers to the ones that the item notifies. Call it before the item's work.
func (it *item) renewHandlers() {
	own, h := it.workMarker(), it.host
	if own == nil || h != it.owner || it.isBuiltIn() {
		return
	}
	origin, wasPending := h.handlers.origins[own.Name]
	isFlushedInYAML := it.ofFlow != nil
	if !wasPending && !isFlushedInYAML && !h.hasRebooted() {
		return
	}
	all := h.workInOrder()
	position := max(0, slices.IndexFunc(all, func(other *item) bool { return other == it || other.step == it.ofFlow }))
	place := position
	if isFlushedInYAML { // that goes through the handlers in the order of their next places
		place = placeAfter(all, position, own.Name)
	}
	hasEarlierPlace := slices.ContainsFunc(all[:position], func(other *item) bool { return other.removesMarkerOf(own.Name) })
	wasPending = wasPending && !hasEarlierPlace && !h.handlers.completed[own.Name]
	recorded := causeAmong(all, own.Name, origin)
	for i, cause := range all[:position] {
		if !cause.notifies(own.Name) {
			continue
		}
		for _, m := range cause.notify {
			comesLater := placeAfter(all, position, m.Name) > place && !wouldRunHandler(all[i:position], m.Name)
			if m.IsUpdate() || m.IsCondition() || it.notifies(m.Name) || !comesLater {
				continue
			}
			// A marker only names the first of its causes. Another may have changed too, but a reboot is not repeated on that guess.
			handlerOrigin, handlerWasPending := h.handlers.origins[m.Name]
			mayHaveChanged := !reboots(m) || i == recorded || i == causeAmong(all, m.Name, handlerOrigin)
			bothWerePending := wasPending && handlerWasPending && mayHaveChanged
			// A run in between may have done the handler, and failed before the work.
			mayHaveRunEarly := wasPending && i == recorded && !it.handled && !reboots(m) && wouldRunHandler(all[:i], m.Name)
			mayHaveStarted := cause.result.Changed && it.invalidatesEarlierStart(m)
			if bothWerePending || mayHaveRunEarly || mayHaveStarted {
				m.Origin = cause.originOf(m)
				it.notify = append(it.notify, m)
				it.renews = append(it.renews, m.Name)
			}
		}
	}
}

// invalidatesEarlierStart reports whether the item is a handler's script that has to refresh the timestamp of another
// handler's marker. Otherwise a restart or a reboot from before the script would satisfy that handler.
// [item.mayHaveStartedEarly] covers the other cases, but not a flush in YAML, or a reboot after a crash.
func (it *item) invalidatesEarlierStart(m program.Marker) bool {
	if it.when != nil || !goesByTime(m.Action) {
		return false
	}
	if it.ofFlow != nil { // the same call may have run the handler already
		return len(it.host.handlers.accounts[m.File()]) > 0
	}
	return reboots(m)
}

// keepRenewals adds the handlers that the steps of a call have renewed to the forecast that follows it.
func (d *driver) keepRenewals(after *markerForecast) {
	for _, handler := range d.flow.call().Handlers {
		if d.host.handlers.renewed[handler.File()] && d.host.markers.pending[handler.Name] {
			set(&after.pending, handler.Name, true)
		}
	}
}

// isBuiltIn reports whether the item is from one of hrun's recipes, which order their handlers themselves.
func (it *item) isBuiltIn() bool {
	return it.ofFlow == nil && it.call() == nil && it.step.Caller.InHrun()
}

// workMarker returns the marker that makes the item due, if that is a task with IfChanged or a handler's script.
func (it *item) workMarker() *program.Marker {
	if it.when != nil {
		return it.when.marker()
	}
	m := it.placeMarker()
	if m == nil || !it.runsScriptOf(*m) {
		return nil
	}
	return m
}

// removesMarkerOf reports whether the item is a place that removes a handler's marker, even if it has yet to run.
func (it *item) removesMarkerOf(handler string) bool {
	return it.handles(handler) && !it.lazy && !it.waitsForCause() && !it.keepsMarker()
}

// wouldRunHandler reports whether one of the items would run a handler that is due.
func wouldRunHandler(items []*item, handler string) bool {
	return slices.ContainsFunc(items, func(it *item) bool { return it.flushed || it.isPlaceOf(handler) && !it.lazy })
}

// hasRebooted reports whether the host has booted since the run has first listed its markers.
func (h *Host) hasRebooted() bool {
	return h.handlers.firstBoot != "" && h.handlers.firstBoot != h.session.Status().BootID
}
