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
	wasPending = wasPending && !slices.ContainsFunc(all[:position], func(other *item) bool { return other.hasCompleted(own.Name) })
	recorded := causeAmong(all, own.Name, origin)
	for i, cause := range all[:position] {
		if !cause.notifies(own.Name) {
			continue
		}
		for _, m := range cause.notify {
			comesLater := placeAfter(all, position, m.Name) > place && !hasChance(all[i:position], m.Name)
			if m.IsUpdate() || m.IsCondition() || it.notifies(m.Name) || !comesLater {
				continue
			}
			_, handlerWasPending := h.handlers.origins[m.Name]
			bothWerePending := wasPending && handlerWasPending
			// A run in between may have done the handler, and failed before the work. A reboot is never repeated on a guess.
			mayHaveRunEarly := wasPending && i == recorded && !it.handled && !reboots(m) && hasChance(all[:i], m.Name)
			// [item.mayHaveStartedEarly] covers neither a flush in YAML, nor the reboot after a crash.
			mayPassForDone := it.when == nil && cause.result.Changed && goesByTime(m.Action) && (isFlushedInYAML || reboots(m))
			if bothWerePending || mayHaveRunEarly || mayPassForDone {
				m.Origin = cause.originOf(m)
				it.notify = append(it.notify, m)
				it.renews = append(it.renews, m.Name)
			}
		}
	}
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

// hasCompleted reports whether the item has run a handler, and removed its marker.
func (it *item) hasCompleted(handler string) bool {
	return it.isPlaceOf(handler) && it.result.Changed && it.workAhead == noWork
}

// hasChance reports whether one of the items would run a handler that is due.
func hasChance(items []*item, handler string) bool {
	return slices.ContainsFunc(items, func(it *item) bool { return it.flushed || it.isPlaceOf(handler) && !it.lazy })
}

// hasRebooted reports whether the host has booted since the run has first listed its markers.
func (h *Host) hasRebooted() bool {
	return h.handlers.firstBoot != "" && h.handlers.firstBoot != h.session.Status().BootID
}
