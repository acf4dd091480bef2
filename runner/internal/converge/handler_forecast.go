package converge

import (
	"cmp"

	"github.com/hrun-dev/hrun/internal/program"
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
	case it.step.Kind == program.After:
		f.mayNotifyAll(it, why)
	}
}

// mayNotifyAll accounts for a branch whose work is not known.
func (f *markerForecast) mayNotifyAll(branch *item, why error) {
	for _, it := range branch.host.items {
		if m := it.marker(); m != nil && it.stage == branch.stage && !m.IsCondition() && !m.IsUpdate() {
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

// due reports whether the task's condition will be met. Until its marker is observed, it
// is taken to be.
func (it *item) due(f *markerForecast) bool {
	return it.when == nil || it.when.seen == nil || f.output(it.when) != program.NotPending || it.when.removedEarlier()
}
