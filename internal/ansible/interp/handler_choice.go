package interp

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/inputs"
	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/value"
)

// A record is written before the change, so hrun chooses a handler when a task notifies it, among those of
// the host. Ansible chooses at the flush, among all that any host has included by then. After each flush,
// hrun works out Ansible's choice, and warns if that is another one.

// loadedHandlers is an inclusion with handlers. Hosts share one if they have the same items.
type loadedHandlers struct {
	*inclusion
	at    []int  // its rank
	item  string // its key
	first int    // the lowest rank of its hosts
}

// maxVariants is how many items a batch keeps for one place in a loop. Every host lacks one of two, and
// more would make the work of a flush grow with the number of hosts.
const maxVariants = 2

func (local) loadHandlers(w *walker, in *inclusion, summaries []handlerSummary) {
	if len(in.Handlers) == 0 || in.tasks.unreached() != nil || w.inRecipe != nil {
		return
	}
	b := w.batch
	if w.free {
		b.rivals.include(w, summaries)
	}
	own := &loadedHandlers{inclusion: in, at: in.rank(), item: in.itemKey(w), first: b.rank[w.host]}
	b.mu.Lock()
	defer b.mu.Unlock()
	variants := 0
	for _, other := range b.loaded {
		if other.Included != in.Included || !slices.Equal(other.at, own.at) {
			continue
		}
		if other.item == own.item {
			other.first = min(other.first, own.first)
			return
		}
		variants++
	}
	if variants < maxVariants && !w.free { // under free, timing decides what Ansible shares
		b.loaded = append(b.loaded, own)
	} else {
		w.loaded = extend(w.loaded, own)
	}
}

// ansibleHandlers returns the handlers that Ansible has by now, or nil if no include has added any.
func ansibleHandlers(w *walker) handlerSet {
	w.batch.mu.Lock()
	loaded := slices.Concat(w.batch.loaded, w.loaded)
	slices.SortStableFunc(loaded, func(a, b *loadedHandlers) int { return cmp.Or(slices.Compare(a.at, b.at), a.first-b.first) })
	w.batch.mu.Unlock()
	if len(loaded) == 0 {
		return nil
	}
	var all handlerSet
	group := 0
	add := func(t *project.Task, sc *scope, startsList bool) {
		if startsList {
			group++
		}
		all = append(all, handler{task: t, scope: sc, group: group, marker: w.markerOf(t, sc), usage: &usage{}})
	}
	forEachHandler(w.tree.Handlers, w.scope(), add)
	for _, in := range loaded {
		forEachHandler(in.Handlers, in.handlers, add)
	}
	return all
}

// warnOfOtherChoices follows a flush, given its handlers as they were when their turn came.
func warnOfOtherChoices(w *walker, ran handlerSet) {
	if w.ahead != nil || len(ran) == 0 {
		return
	}
	all := ansibleHandlers(w)
	if all == nil {
		return
	}
	byName := map[string]handlerSet{}
	for _, h := range ran {
		name := h.name(w)
		byName[name] = append(byName[name], h)
	}
	for _, notification := range slices.Sorted(maps.Keys(byNotification(ran))) {
		chosen, _ := all.find(w, notification)
		for _, i := range chosen {
			warnOfChoice(w, notification, &all[i], byName)
		}
	}
}

// byNotification groups the handlers that are certain to be notified.
func byNotification(ran handlerSet) map[string]handlerSet {
	asked := map[string]handlerSet{}
	for _, h := range ran {
		names := map[string]bool{}
		for _, r := range h.requests {
			if h.notified && h.use.unreached() == nil && r.maybe == nil && !names[r.name] {
				names[r.name] = true
				asked[r.name] = append(asked[r.name], h)
			}
		}
	}
	return asked
}

// warnOfChoice warns unless a handler that Ansible runs has run, and no other of its name.
func warnOfChoice(w *walker, notification string, theirs *handler, ran map[string]handlerSet) {
	name := theirs.name(w)
	title := theirs.scope.qualified(handlerName(theirs.task))
	isMeant := func(r request) bool { return r.name == notification }
	hasRun := false
	for i := range ran[name] {
		switch ours := &ran[name][i]; {
		case ours.sameDefinition(theirs) && (ours.use.unreached() != nil || ours.sameValuesIn(w, theirs.scope)):
			hasRun = true
		case name == "" || !slices.ContainsFunc(ours.requests, isMeant):
		case ours.sameDefinition(theirs):
			w.notice(warning.PlaybookTask.Labelf("%s: Ansible would run the handler %q with the variables of the role's last use on any host, "+
				"but hrun takes those of the use that the host has reached; put a variable in its name", ours.task.Place, title))
			return
		case ours.isCopyOf(w, theirs):
			hasRun = true
		default:
			w.notice(warning.PlaybookTask.Labelf("%s: Ansible would run %q (%s) in place of this handler, because it is included later; "+
				"give them different names", ours.task.Place, title, theirs.task.Place))
			return
		}
	}
	if hasRun {
		return
	}
	sc := theirs.scope.enter(&theirs.task.Keywords)
	k := keyword.Evaluator{View: w.quietVariables(sc, nil)}
	if holds, _ := k.Conditions(sc.keywords.When); holds || k.Err != nil {
		w.notice(warning.PlaybookTask.Labelf("%s: Ansible would also run the handler %q that another host or an earlier item has included, "+
			"but hrun does not; notify handlers by their names", theirs.task.Place, title))
	}
}

// isCopyOf reports whether two handlers are certain to do the same, like the "reload systemd" of many roles.
func (h *handler) isCopyOf(w *walker, other *handler) bool {
	action := h.plainAction()
	return action != "" && action == other.plainAction() && h.sameSettings(w, other)
}

// plainAction identifies what a handler does, wherever it is written. It returns "" if that may depend on its role.
func (h *handler) plainAction() string {
	t := h.task
	ignoresRole := []string{"service", "systemd", "systemd_service", "sysvinit", "command", "shell", "reboot", "apt"} // others may read its files
	isPlain := t.Loop == nil && t.Vars == nil && t.Register == nil && t.Async == nil && t.Retries == nil && len(t.Until) == 0
	if !isPlain || !slices.Contains(ignoresRole, t.Module) || slices.ContainsFunc(t.Args, hasTemplates) {
		return ""
	}
	action := t.Module
	for _, nodes := range [][]value.Node{t.Within(&h.scope.keywords).When, t.ChangedWhen, t.FailedWhen, t.Args, t.Notify} {
		action += ";"
		for _, n := range nodes {
			action += inputs.Fingerprint(n)
		}
	}
	return action
}
