package converge

import (
	"cmp"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/reporttext"
)

// markerForecast says what the planned changes of a host mean for its handlers and conditions. It
// goes by the names of markers, as the host does, so that it holds across stages and flushes. The
// zero value has no changes.
type markerForecast struct {
	pending map[string]bool  // whether a marker will be pending; absent if that stays as it is
	maybe   map[string]error // check mode: why a marker may become pending

	forUpdate map[string]bool // see [item.leavesToUpdate]; it only counts for a marker that is absent from pending
}

func set[K comparable, V any](m *map[K]V, key K, value V) {
	if *m == nil {
		*m = map[K]V{}
	}
	(*m)[key] = value
}

// add accounts for the change of an item.
func (f *markerForecast) add(it *item) {
	for _, m := range it.notify {
		switch {
		case it.mayChange() && !m.IsUpdate():
			set(&f.maybe, m.Name, dependsOn(it.step.Mention()))
		case it.leavesToUpdate(m):
			f.leaveToUpdate(m.Name)
		default:
			set(&f.pending, m.Name, true)
		}
	}
	if m := it.marker(); m != nil {
		if it.keepsMarker() {
			delete(f.pending, m.Name)
		} else {
			set(&f.pending, m.Name, false)
		}
		delete(f.maybe, m.Name)
	}
}

func (f *markerForecast) leaveToUpdate(handler string) {
	if !f.pending[handler] {
		delete(f.pending, handler)
		set(&f.forUpdate, handler, true)
	}
}

// mayChange reports whether check mode cannot tell if the item will change anything.
func (it *item) mayChange() bool { return it.unknown && !it.result.Changed }

// mayRun accounts for an item that runs only if something fails.
func (f *markerForecast) mayRun(it *item, why error) {
	for _, m := range it.notify {
		set(&f.maybe, m.Name, why)
	}
	switch {
	case it.marker() != nil && f.maybe[it.marker().Name] == why:
		delete(f.maybe, it.marker().Name)
	case it.step.Kind == program.After, it.notifiesByName():
		f.mayNotifyAll(it, why)
	}
}

// notifiesByName reports whether the item is a task in YAML that only tells which handlers it notifies once it runs.
func (it *item) notifiesByName() bool {
	return it.call() != nil && it.call().Notifies && !it.host.fleet.cfg.FewerHandlers
}

// mayNotifyAll accounts for a branch or a task in YAML whose work is not known.
func (f *markerForecast) mayNotifyAll(unknown *item, why error) {
	h := unknown.host
	items := h.items
	if h.hasFlow() && !h.fleet.cfg.FewerHandlers {
		items = h.itemsAndFlows()
	}
	for _, it := range items {
		if m := it.placeMarker(); m != nil && it.stage == unknown.stage && !m.IsCondition() && !m.IsUpdate() {
			set(&f.maybe, m.Name, cmp.Or(f.maybe[m.Name], why))
		}
	}
}

// output returns what the item's probe will print by then.
func (f *markerForecast) output(it *item) string {
	if m := it.marker(); m != nil {
		switch pending, known := f.pending[m.Name]; {
		case pending, !known && f.forUpdate[m.Name]:
			return program.Pending
		case known:
			return program.NotPending
		}
	}
	return it.seen.Stdout
}

// whyMayRun returns why a handler or a conditional task with nothing to do may yet run.
func (f *markerForecast) whyMayRun(it *item) error {
	if m := cmp.Or(it.when, it).marker(); m != nil {
		return f.maybe[m.Name]
	}
	return nil
}

// withCondition says of a handler in YAML that it need not run at all, if that is why it waits. The output adds
// those words for one in Go, but cannot tell this one from a playbook's.
func (it *item) withCondition(why error) error {
	m := it.placeMarker()
	if m == nil {
		return why
	}
	maybe := it.host.markers.maybe[m.Name]
	if maybe == nil || maybe.Error() != why.Error() {
		return why
	}
	return waitError{why: reporttext.OnlyIfNotified, step: why.Error()}
}

// due reports whether the task's condition will be met. Until its marker is observed, it
// is taken to be.
func (it *item) due(f *markerForecast) bool {
	return it.when == nil || it.when.seen == nil || f.output(it.when) != program.NotPending || it.when.removedEarlier()
}
