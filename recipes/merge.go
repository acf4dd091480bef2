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
	var names map[string]bool // of all tasks; built for the first merge
	kept := h.Work[:0]
	for i, w := range h.Work {
		w.harmless = 0 // the positions change
		if len(kept) > 0 {
			last := &kept[len(kept)-1]
			if one, ok := merged(*last, w); ok {
				if names == nil {
					names = namesOf(kept, h.Work[i:])
				}
				a, b, name := last.Task.String(), w.Task.String(), one.String()
				if name == a || name == b || !names[name] { // otherwise it collides with a third task
					names[a], names[b] = false, false
					names[name] = true
					last.parts = &[2]Work{*last, w}
					last.Task = one
					last.repeat = last.repeat && w.repeat
					continue
				}
			}
		}
		kept = append(kept, w)
	}
	h.Work = kept
}

// unmerged returns the work as it was before [Host.merge].
func unmerged(work []Work) (all []Work) {
	for _, w := range work {
		if w.parts == nil {
			all = append(all, w)
			continue
		}
		for _, part := range unmerged(w.parts[:]) {
			part.Notify = w.Notify
			part.tags = w.tags
			all = append(all, part)
		}
	}
	return all
}

func namesOf(lists ...[]Work) map[string]bool {
	names := map[string]bool{}
	for _, w := range slices.Concat(lists...) {
		names[w.Task.String()] = true
	}
	return names
}

// merged returns the combination of a and b, if they can be merged.
func merged(a, b Work) (tasks.Task, bool) {
	if _, merges := a.Task.(tasks.Merger); !merges || !a.shared() || !b.shared() || a.section != b.section ||
		a.Limits != b.Limits || !sameHandlers(a.Notify, b.Notify) || !slices.EqualFunc(a.tagSets(), b.tagSets(), slices.Equal) {
		return nil, false
	}
	return mergeTasks(a.Task, b.Task)
}

// mergeTasks calls the Merge method of a, if that speaks for the whole task.
func mergeTasks(a, b tasks.Task) (tasks.Task, bool) {
	m, ok := a.(tasks.Merger)
	if !ok {
		return nil, false
	}
	one, ok := m.Merge(b)
	return one, ok && !outgrowsMerge(reflect.TypeOf(a))
}

// outgrowsMerge reports whether a type has the Merge method of a task that it embeds, but its own work,
// effects or secrets. That method cannot know of them, so its result would lack them.
func outgrowsMerge(t reflect.Type) bool {
	return overrides[tasks.Task](t, "Merge", "Probe", "Plan", "Effects", "Secrets")
}

// unified returns one task for two of the same name, if they are equal or merge without
// changing that name.
func unified(a, b tasks.Task) (tasks.Task, bool) {
	if reflect.DeepEqual(a, b) {
		return a, true
	}
	one, ok := mergeTasks(a, b)
	return one, ok && one.String() == a.String()
}

func sameHandlers(a, b []*Handler) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(hd *Handler) bool { return !slices.Contains(b, hd) })
}
