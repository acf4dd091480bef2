package recipes

import (
	"reflect"
	"slices"
	"strconv"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
)

// warnOfIdleNotifiers finds a task that cannot trigger its handlers or conditional tasks, because an earlier copy
// makes the change. It skips the copy if another task or a script between the two may undo that change.
func (p *Play) warnOfIdleNotifiers(all sequence, undone []program.Undone) {
	if !slices.ContainsFunc(all, func(w stagedWork) bool { return len(w.consequences()) > 0 }) {
		return
	}
	first := make(map[string]int, len(all)) // of the identical tasks that came last, by name
	for i, w := range all {
		title := w.Task.String()
		from, found := first[title]
		switch {
		case !w.alwaysReached():
			delete(first, title)
		case !found || !isCopy(*all[from].Work, *w.Work) || slices.ContainsFunc(all[from:i], stagedWork.isOpaque):
			first[title] = i
		case !slices.ContainsFunc(undone, func(u program.Undone) bool { return u.Task.String() == title }):
			p.warnOfLostConsequences(*all[from].Work, *w.Work)
		}
	}
}

func (p *Play) warnOfLostConsequences(earlier, later Work) {
	for _, work := range later.consequences() {
		if !slices.Contains(earlier.consequences(), work) {
			p.Warn("%s", warning.IdleNotifier.Labelf("%s: a change of %s does not run %s, since %s has already made it", later.caller.Short(), later.Task, work, earlier.caller.Short()))
		}
	}
}

// isOpaque reports whether the work may read or alter anything, as a script does.
func (w stagedWork) isOpaque() bool {
	e := w.effects()
	return effect.Altering(e, false) == effect.Network || effect.Reading(e) == effect.Network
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
