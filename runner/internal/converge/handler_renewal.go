package converge

import (
	"cmp"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
)

// A change may only take effect through further work: a task with IfChanged, or a handler's script. If a run is
// interrupted before that work, the change's later handlers may run first, or pass for done because of a reboot.
//
// Invariant: such work notifies those handlers again, so they follow it wherever they have run in between. One that
// belongs to the rolling update of another stage only becomes pending, as if an earlier run had left it.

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
	position := it.positionIn(all)
	place := position
	if isFlushedInYAML { // that goes through the handlers in the order of their next places
		place = placeAfter(all, position, own.Name)
	}
	wasPending = h.staysPendingAfter(all[:position], own.Name)
	isFromUndo := origin == program.Origin{} // which repeats a restart itself, before the work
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
			handlerOrigin, handlerWasPending := h.handlers.origins[m.Name]
			// A marker only names the first of its causes. Another may have changed too, but a reboot is not repeated on that guess.
			mayHaveChanged := !reboots(m) || i == recorded || i == causeAmong(all, m.Name, handlerOrigin)
			bothWerePending := wasPending && handlerWasPending && mayHaveChanged
			// A run in between may have done the handler, and failed before the work.
			wasNotified := i == recorded && !cause.onlySharesLine(origin) || h.handlers.follows(own.Name, m)
			mayHaveRunEarly := wasPending && wasNotified && it.mayRenew(m) && (isFromUndo || wouldRunHandler(all[:i], m.Name))
			mayHaveStarted := cause.result.Changed && it.invalidatesEarlierStart(m)
			if bothWerePending || mayHaveRunEarly || mayHaveStarted {
				it.renew(m, cmp.Or(it.rollingOrigin(own.Name, m, all[:position]), cause.originOf(m)))
			}
		}
	}
	if wasPending && it.when == nil {
		it.renewFollowers(own.Name, all, position)
	}
}

// renewFollowers is for a pending script, which may run before its cause, or before that is even known.
// Of the handlers that its marker lists, it renews those that may have run already.
func (it *item) renewFollowers(own string, all []*item, position int) {
	handlers := &it.host.handlers
	isAtFlush := it.ofFlow != nil && !all[position].isPlaceOf(own) // which may run other handlers first
	for _, place := range all {
		m := place.placeMarker()
		if m == nil || !handlers.follows(own, *m) || it.notifies(m.Name) || !it.mayRenew(*m) {
			continue
		}
		if !isAtFlush && !wouldRunHandler(all[:position], m.Name) {
			continue
		}
		rolling := it.rollingOrigin(own, *m, all[:position])
		if !rolling.Rolling && it.host.staysPendingAfter(all[:position], m.Name) {
			continue // it would no longer wait for its cause
		}
		origin := handlers.origins[own]
		cause := slices.IndexFunc(all, func(other *item) bool { return other.notifies(own) && other.notifies(m.Name) })
		if cause >= 0 {
			origin = all[cause].originOf(*m)
		}
		origin.Rolling = it.host.rollsHandler(origin.Stage, m.Name) // the script's own says nothing about that
		it.renew(*m, cmp.Or(rolling, origin))
	}
}

// rollingOrigin returns the origin for a handler that has to follow the item's pending work, but in the rolling
// update of another stage. For any other handler, it returns the zero value.
func (it *item) rollingOrigin(own string, m program.Marker, earlier []*item) program.Origin {
	h := it.host
	ofHandler, ofWork := h.handlers.origins[m.Name], h.handlers.origins[own]
	switch {
	case h.rollsHandler(it.stage, m.Name):
	case ofHandler.Rolling:
		return ofHandler
	case h.staysPendingAfter(earlier, m.Name): // its cause has no rolling update
	case h.handlers.followsInUpdate(own, m) || h.rollsHandler(ofWork.Stage, m.Name):
		ofWork.Rolling = true
		return ofWork
	}
	return program.Origin{}
}

// leavesToUpdate reports whether the item renews one of its handlers for the rolling update of another stage.
func (it *item) leavesToUpdate(m program.Marker) bool {
	return m.Origin.Rolling && slices.Contains(it.renews, m.Name) && !it.host.rollsHandler(it.stage, m.Name)
}

// leaveToUpdate follows such a renewal. A handler that this run has notified keeps its place.
func (h *Host) leaveToUpdate(m program.Marker) {
	p := &h.handlers
	if p.due[m.File()] {
		return
	}
	p.setNotified(m, false)
	p.addUnclaimed(program.Record{Name: m.Name})
	left := p.unclaimed[m.File()]
	if left.Origin.Rolling {
		return
	}
	left.Origin = m.Origin
	p.unclaimed[m.File()] = left
	p.origins[m.Name] = m.Origin
	for _, place := range h.items {
		if place.handles(m.Name) {
			place.precedesCause = nil
		}
	}
}

// mayRenew reports whether a handler may come back if it is gone, since an earlier place may have run it
// in an earlier run. Work that may fail and stay pending without stopping the run would renew it in every run.
func (it *item) mayRenew(m program.Marker) bool {
	mayStayPending := it.handled && (it.when == nil || !it.step.IgnoreFailure)
	return !mayStayPending && !reboots(m)
}

func (it *item) renew(m program.Marker, origin program.Origin) {
	m.Origin = origin
	it.notify = append(it.notify, m)
	it.renews = append(it.renews, m.Name)
}

// positionIn returns the index of the item, or of the flow that has added it.
func (it *item) positionIn(all []*item) int {
	return max(0, slices.IndexFunc(all, it.isPartOf))
}

// isPartOf reports whether another item is this one, or the flow that has added it.
func (it *item) isPartOf(other *item) bool { return other == it || other.step == it.ofFlow }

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
		if d.host.markers.forUpdate[handler.Name] && !d.host.markers.pending[handler.Name] {
			after.leaveToUpdate(handler.Name)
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
	place := it.placeInRecipe()
	m := place.placeMarker()
	if m == nil || !place.runsScriptOf(*m) {
		return nil
	}
	return m
}

// placeInRecipe returns the item, unless that is a step of a pending handler in YAML, which has no marker of its own.
func (it *item) placeInRecipe() *item {
	_, wasPending := it.host.handlers.origins[it.step.Title]
	if !wasPending || !it.step.Handles || it.marker() != nil {
		return it
	}
	for _, place := range it.host.workInOrder() {
		if place.isPlaceOf(it.step.Title) {
			return place
		}
	}
	return it
}

// staysPendingAfter reports whether an earlier run has left a marker that is still there after the items.
func (h *Host) staysPendingAfter(items []*item, marker string) bool {
	_, wasPending := h.handlers.origins[marker]
	isRemoved := slices.ContainsFunc(items, func(it *item) bool { return it.removesMarkerOf(marker) && !it.inFormerAccount })
	return wasPending && !isRemoved && !h.handlers.completed[marker]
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
