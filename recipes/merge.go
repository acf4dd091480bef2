package recipes

import (
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/tasks"
)

// merge combines adjacent tasks (see [tasks.Merger]), so that, for example, the
// packages of several roles are installed in one transaction. The tasks must
// notify the same handlers and have the same limits and tags. Order is preserved.
func (h *Host) merge() {
	for i := 0; i+1 < len(h.Work); {
		if one, ok := h.merged(h.Work[i], h.Work[i+1]); ok {
			h.setTagSets(one, h.tagSets(h.Work[i].Task)...)
			h.Work[i].Task = one
			h.Work = slices.Delete(h.Work, i+1, i+2)
		} else {
			i++
		}
	}
}

// merged returns the combination of a and b, unless they cannot be merged or
// its name would collide with a third task.
func (h *Host) merged(a, b Work) (tasks.Task, bool) {
	m, ok := a.Task.(tasks.Merger)
	if !ok || a.Limits != b.Limits || !sameHandlers(a.Notify, b.Notify) || !slices.EqualFunc(h.tagSets(a.Task), h.tagSets(b.Task), slices.Equal) {
		return nil, false
	}
	one, ok := m.Merge(b.Task)
	if !ok {
		return nil, false
	}
	for _, w := range h.Work {
		if name := w.Task.String(); name == one.String() && name != a.Task.String() && name != b.Task.String() {
			return nil, false
		}
	}
	return one, true
}

// unified returns one task for two of the same name, if they are equal or merge without
// changing that name.
func unified(a, b tasks.Task) (tasks.Task, bool) {
	if reflect.DeepEqual(a, b) {
		return a, true
	}
	m, ok := a.(tasks.Merger)
	if !ok {
		return nil, false
	}
	one, ok := m.Merge(b)
	return one, ok && one.String() == a.String()
}

func sameHandlers(a, b []*Handler) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(hd *Handler) bool { return !slices.Contains(b, hd) })
}
