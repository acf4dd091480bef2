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
	isBuiltIn := it.call() == nil && it.step.Caller.InHrun()
	if own == nil || h != it.owner || isBuiltIn {
		return
	}
	origin, wasPending := h.handlers.origins[own.Name]
	if !wasPending && !h.hasRebooted() {
		return
	}
	all := h.workInOrder()
	position := max(0, slices.Index(all, it))
	wasPending = wasPending && !slices.ContainsFunc(all[:position], func(place *item) bool { return place.hasCompleted(own.Name) })
	recorded := causeAmong(all, own.Name, origin)
	for i, cause := range all[:position] {
		if !cause.notifies(own.Name) {
			continue
		}
		for _, m := range cause.notify {
			if m.IsUpdate() || m.IsCondition() || it.notifies(m.Name) || placeAfter(all, i, m.Name) <= position {
				continue
			}
			_, isOwed := h.handlers.origins[m.Name]
			isOwed = isOwed && wasPending
			switch {
			case reboots(m): // it never runs early, so a missing marker was dropped on purpose
				isOwed = isOwed || cause.result.Changed
			case wasPending && i == recorded && !it.handled: // it may have run early, in a run that has failed too
				isOwed = isOwed || slices.ContainsFunc(all[:i], func(place *item) bool { return place.mayRunHandler(m.Name) })
			}
			if isOwed {
				m.Origin = cause.originOf(m)
				it.notify = append(it.notify, m)
				it.renews = append(it.renews, m.Name)
			}
		}
	}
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

// mayRunHandler also counts any task in YAML, since that may flush the handlers.
func (it *item) mayRunHandler(name string) bool {
	if it.handles(name) {
		return true
	}
	c := it.call()
	return c != nil && slices.ContainsFunc(c.Handlers, func(d program.Declared) bool { return d.Name == name })
}

// hasRebooted reports whether the host has booted since the run has first listed its markers.
func (h *Host) hasRebooted() bool {
	return h.handlers.firstBoot != "" && h.handlers.firstBoot != h.session.Status().BootID
}
