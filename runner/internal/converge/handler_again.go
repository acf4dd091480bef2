package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
)

// A pending handler may have to run before its cause, although that has left a migration or a script pending too.
//
// Invariant: such a place keeps the marker, and the place after that work runs the handler again.

// precedesPendingWork reports whether an earlier run has left the handler pending, along with work between its
// cause and a later place. That stays true once the work is done.
func (it *item) precedesPendingWork() bool {
	it.keepsMarker = it.keepsMarker || it.findPendingWork()
	return it.keepsMarker
}

func (it *item) findPendingWork() bool {
	m := it.marker()
	if m == nil || m.IsUpdate() || it.silent() || it.dynamic || it.independent || it.step.Caller.InHrun() {
		return false
	}
	origin, wasPending := it.host.handlers.origins[m.Name]
	if !wasPending {
		return false
	}
	all := it.host.workInOrder()
	own, cause := slices.Index(all, it), causeAmong(all, m.Name, origin)
	later := placeAfter(all, cause, m.Name)
	if own < 0 || cause <= own || later < 0 {
		return false
	}
	return slices.ContainsFunc(all[cause].notify, func(other program.Marker) bool {
		_, isPending := it.host.handlers.found[other.Name]
		isPlace := func(place *item) bool {
			return place.runsScriptOf(other) || place.silent() && place.handles(other.Name)
		}
		return isPending && slices.ContainsFunc(all[cause:later], isPlace)
	})
}

// leavesPending reports whether the item does nothing about a marker whose probe has printed an output. No task
// needs a reboot to bring its service back, so that never runs twice.
func (it *item) leavesPending(output string) bool {
	if output == program.NotPending {
		return false
	}
	return it.waitsForCause() || it.precedesPendingWork() && (output == program.Satisfied || it.reboots())
}

// noteEarlyRun follows the item's change. If that has kept a marker, what is left is the work of an earlier run.
func (it *item) noteEarlyRun() {
	if it.keepsMarker {
		it.owner.handlers.setNotified(*it.marker(), false)
	}
}
