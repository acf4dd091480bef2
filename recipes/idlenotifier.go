package recipes

import (
	"reflect"
	"slices"
	"strconv"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
)

// warnOfIdleNotifiers finds a task whose change an earlier copy makes, without causing the same work. Those that
// are undone have work of their own.
func (p *Play) warnOfIdleNotifiers(all sequence, undone []program.Undone) {
	if !slices.ContainsFunc(all, func(w stagedWork) bool { return len(w.consequences()) > 0 }) {
		return
	}
	first := make(map[string]stagedWork, len(all)) // of the identical tasks that came last, by name
	for _, w := range all {
		title := w.Task.String()
		earlier, found := first[title]
		switch {
		case !w.alwaysReached():
			delete(first, title)
		case !found || !isCopy(*earlier.Work, *w.Work):
			first[title] = w
		case runsOnce(w.Task), slices.ContainsFunc(undone, func(u program.Undone) bool { return u.Task.String() == title }):
		default:
			for _, work := range w.consequences() {
				if !slices.Contains(earlier.consequences(), work) {
					p.Warn("%s", warning.IdleNotifier.Labelf("%s: a change of %s does not run %s, since %s has already made it", w.caller.Short(), title, work, earlier.caller.Short()))
				}
			}
		}
	}
}

// isCopy reports whether two steps do the same as the same user.
func isCopy(a, b Work) bool {
	user := func(w Work) string {
		if w.options == nil {
			return ""
		}
		return w.options.user
	}
	return user(a) == user(b) && reflect.DeepEqual(a.Task, b.Task)
}

// consequences names the handlers and the conditional tasks that a change of the work makes due.
func (w Work) consequences() (names []string) {
	for _, hd := range w.Notify {
		names = append(names, "handler "+hd.Name)
	}
	if w.options != nil {
		for _, dependent := range w.options.triggers {
			names = append(names, strconv.Quote(dependent.condition))
		}
	}
	return names
}
