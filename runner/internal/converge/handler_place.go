package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/report"
)

// A handler may have several places, at flushes and in stages, but only one marker. If an earlier run has left that
// pending, the first place completes it, since the tasks that follow may need the service.
//
// Invariant: a place before the marker's cause leaves it pending if the handler would otherwise skip its rolling
// update, or come before work that is still to do. That work may be what the handler needs in order to succeed.

// waitsForCause reports whether the item is such a place.
func (it *item) waitsForCause() bool {
	m := it.marker()
	if m == nil || it.silent() || it.rolls || it.dynamic || it.independent || it.step.Caller.InHrun() {
		return false
	}
	left := it.leftBehind()
	if left == nil || it.host.markers.pending[m.Name] {
		return false
	}
	if it.precedesCause == nil {
		it.precedesCause = new(it.hasBetterPlace(left.Origin))
	}
	return *it.precedesCause
}

// hasBetterPlace goes by the last observations, so a check and an apply agree only if it is called once.
func (it *item) hasBetterPlace(origin program.Origin) bool {
	all, name := it.host.items, it.marker().Name
	cause := slices.IndexFunc(all, func(other *item) bool { return other.notifies(name) && other.originTitle() == origin.Task })
	if cause <= it.id || all[cause].dynamic {
		return false
	}
	distance := slices.IndexFunc(all[cause:], func(other *item) bool { return other.handles(name) && !other.lazy && !other.dynamic })
	if distance < 0 {
		return false
	}
	place := cause + distance
	return all[place].rolls || slices.ContainsFunc(all[it.id:place], func(other *item) bool {
		return (other.notifies(name) || other.silent()) && other.hasWork()
	})
}

// hasPostponed reports whether the handler's latest place has left it pending. A flow must do the same then.
func (h *Host) hasPostponed(handler string) bool {
	for _, it := range slices.Backward(h.items) {
		if it.reported && it.handles(handler) {
			return it.waitsForCause()
		}
	}
	return false
}

func (it *item) handles(handler string) bool {
	return it.marker() != nil && it.marker().Name == handler
}

func (it *item) notifies(handler string) bool {
	return slices.ContainsFunc(it.notify, func(m program.Marker) bool { return m.Name == handler })
}

// originTitle returns the item's title as a marker has it.
func (it *item) originTitle() string {
	return it.host.handlers.hide(report.Event{Task: it.step.Title, Type: it.eventType()}.Title())
}

// hasWork ignores the forecast, and is false for a task with a condition, whose marker stands for it.
func (it *item) hasWork() bool {
	return it.when == nil && it.probesHere() && it.probed() && it.planFrom(it.seen.Stdout).changes()
}
