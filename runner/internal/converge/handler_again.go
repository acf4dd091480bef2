package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
)

// A pending handler may have to run before its cause, although that has left other work pending too.
//
// Invariant: such a place keeps the marker, and the place after that work runs the handler again.

// pendingWork is what an earlier run has left between a handler's cause and its next place.
type pendingWork int

const (
	noWork        pendingWork = iota
	pendingTask               // with IfChanged
	pendingScript             // of an earlier handler, which may validate the change or make a backup
)

// pendingWorkAhead returns the work that follows the item, if that is a place of a pending handler. The result
// stays the same once the work is done.
func (it *item) pendingWorkAhead() pendingWork {
	if it.workAhead == noWork && !it.result.Changed { // a cause may only become known after the marker is gone
		it.workAhead = it.findPendingWork()
	}
	return it.workAhead
}

func (it *item) keepsMarker() bool { return it.pendingWorkAhead() != noWork }

func (it *item) findPendingWork() pendingWork {
	m := it.marker()
	if m == nil || m.IsUpdate() || it.silent() || it.dynamic || it.independent || it.step.Caller.InHrun() {
		return noWork
	}
	return it.workBefore(m.Name)
}

// workBefore returns the pending work between the item and the place of a handler that follows its cause.
func (it *item) workBefore(handler string) (work pendingWork) {
	origin, wasPending := it.host.handlers.origins[handler]
	if !wasPending {
		return noWork
	}
	all := it.host.workInOrder()
	own, cause := slices.Index(all, it), causeAmong(all, handler, origin)
	later := placeAfter(all, cause, handler)
	if own < 0 || cause <= own || later < 0 {
		return noWork
	}
	for _, other := range all[cause].notify {
		if _, isPending := it.host.handlers.found[other.Name]; !isPending {
			continue
		}
		runsEarlier := hasPlace(all[:own], other.Name)
		for _, place := range all[cause:later] {
			switch {
			case place.runsScriptOf(other) && !runsEarlier:
				return pendingScript
			case place.isConditionOf(other):
				work = pendingTask
			}
		}
	}
	return work
}

// hasPlace leaves out a handler in YAML, since only the end of a stage completes that for an earlier run.
func hasPlace(items []*item, handler string) bool {
	return slices.ContainsFunc(items, func(it *item) bool { return it.handles(handler) && !it.lazy && !it.dynamic })
}

func (it *item) isConditionOf(m program.Marker) bool { return it.silent() && it.handles(m.Name) }

// cannotRunEarly reports whether the handler has to follow the pending work, unless this run notifies it.
func (it *item) cannotRunEarly() bool { return it.pendingWorkAhead().mustPrecede(*it.marker()) }

func (w pendingWork) mustPrecede(handler program.Marker) bool {
	return w == pendingScript || w == pendingTask && reboots(handler)
}

// cannotRunEarly is like [item.cannotRunEarly], for a handler that the flow may flush.
func (d *driver) cannotRunEarly(handler program.Marker) bool {
	return d.flow.call() != nil && d.flow.workBefore(handler.Name).mustPrecede(handler)
}

// mustWaitForWork reports whether a place waits even if a task may need its service.
func (it *item) mustWaitForWork(earlier []*item) bool {
	if it.cannotRunEarly() {
		return true
	}
	return it.keepsMarker() && hasPlace(earlier, it.marker().Name) // one early run brings the service back
}

// leavesPending reports whether the item does nothing about a marker whose probe has printed an output.
func (it *item) leavesPending(output string) bool {
	if output == program.NotPending {
		return false
	}
	return it.waitsForCause() || output == program.Satisfied && it.keepsMarker()
}

// noteEarlyRun follows the item's change. If that has kept a marker, what is left is the work of an earlier run.
func (it *item) noteEarlyRun() {
	if it.workAhead != noWork {
		it.owner.handlers.setNotified(*it.marker(), false)
	}
}
