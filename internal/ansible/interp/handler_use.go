package interp

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/memento"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
)

// Each use of a role has its own handlers, with the variables of that use:
//
//	- {include_role: {name: unit}, loop: [web, db]}
//
// The role's "restart {{ item }}" becomes two handlers. Its "reload" stays one, which each use takes over
// with its notifications, since Ansible runs only the last handler of a name.
//
// As in Ansible, the handlers of all items are announced before the first item runs. That decides their
// order, and lets one item notify those of a later one.

// unreached is the group of a handler that is only announced, so any other of its name counts first.
const unreached = -1

// announce puts the handlers of an include after all others.
func (hs *handlerSet) announce(w *walker, in *inclusion) {
	n := 0
	forEachHandler(in.Handlers, in.handlers, func(t *project.Task, sc *scope, _ bool) {
		n++
		i := hs.findOrAppend(w, t, sc, in.handlers)
		(*hs)[i].rank = extend(in.rank(), n)
		(*hs)[i].order = hs.nextOrder()
	})
}

// add adds the handlers of a play, or of a use of a role that the host has reached.
func (hs *handlerSet) add(w *walker, tasks []*project.Task, use *scope) {
	group := 0
	for _, h := range *hs {
		group = max(group, h.group)
	}
	forEachHandler(tasks, use, func(t *project.Task, sc *scope, startsList bool) {
		if startsList {
			group++
		}
		i := hs.findOrAppend(w, t, sc, use)
		h := &(*hs)[i]
		old := *h
		h.group = group
		if h.use == use && h.task == t {
			return
		}
		h.task = t
		h.use = use
		h.scope = sc
		h.usage = &usage{}
		if old.notified && t.Name == "" && !h.isStandIn() {
			w.notice(warning.PlaybookTask.Labelf("%s: this handler runs once, as the plan shows; a new plan would run it for each use of the role, "+
				"as Ansible does", t.Place))
		}
		warnOfReplacement(w, &old, h)
	})
}

// warnOfReplacement warns if a later use takes over a notified handler, and would do something else.
func warnOfReplacement(w *walker, old, h *handler) {
	if !old.notified || w.ahead != nil {
		return
	}
	otherWork := old.task != h.task && (!old.sameSettings(w, h) || actionOf(old.task) != actionOf(h.task))
	if otherWork || !maps.Equal(old.instance(w), h.instance(w)) {
		w.notice(warning.PlaybookTask.Labelf("%s: the handler %q is notified, but as in Ansible it runs only with the variables of the "+
			"role's last use; to run it for each use, put a variable in its name", h.task.Place, h.scope.qualified(h.task.Name)))
	}
}

// forEachHandler visits the handlers in a list and in its blocks, each with its scope.
func forEachHandler(tasks []*project.Task, sc *scope, visit func(t *project.Task, sc *scope, startsList bool)) {
	for i, t := range tasks {
		if t.Block != nil {
			forEachHandler(slices.Concat(t.Block.Tasks, t.Block.Rescue, t.Block.Always), sc.enterBlock(t), visit)
		} else {
			visit(t, sc.forHandler(), i == 0 || tasks[i-1].Block != nil)
		}
	}
}

// findOrAppend returns the index of the handler that a definition has in one use.
func (hs *handlerSet) findOrAppend(w *walker, t *project.Task, sc, use *scope) int {
	h := handler{task: t, scope: sc, use: use, group: unreached, order: hs.nextOrder(), marker: w.markerOf(t, sc), usage: &usage{}}
	i := slices.IndexFunc(*hs, func(other handler) bool { return other.task == t && other.use == use })
	if i < 0 {
		i = hs.replacedBy(w, &h)
	}
	if i >= 0 {
		return i
	}
	*hs = append(*hs, h)
	return len(*hs) - 1
}

// replacedBy returns the index of the handler that a new use takes over, or -1.
func (hs handlerSet) replacedBy(w *walker, h *handler) int {
	for i := len(hs) - 1; i >= 0; i-- {
		switch other := &hs[i]; {
		case other.task != h.task && (h.scope.includes == 0 || !h.sameDefinition(other)):
		case h.task.Name != "" || h.isStandIn():
			if other.name(w) == h.name(w) {
				return i
			}
		case other.task == h.task && w.run.book.Applied().SharesListeners && other.sameValuesIn(w, h.scope):
			return i // the plan shows this work once
		}
	}
	return -1
}

// name returns the handler's name with its templates evaluated.
func (h handler) name(w *walker) string {
	if !jinja.IsTemplate(h.task.Name) {
		return h.task.Name
	}
	k := keyword.Evaluator{View: w.variables(h.scope.enter(&h.task.Keywords), nil)}
	return k.Title(h.task.Name, h.task.Place)
}

// useKey tells apart the included uses of a definition, in the same way on every host. It is a digest of the
// items and parameters in the handler's name. Parameters count as they are written, since their values may
// depend on the host. Workers exchange the key, so a use with a secret goes by its position instead.
func (h handler) useKey(w *walker) string {
	switch {
	case h.use == nil || h.scope.includes == 0 || h.isStandIn():
		return ""
	case h.task.Name == "":
		return instanceMark + h.use.sharedID()
	case !jinja.IsTemplate(h.task.Name):
		return ""
	}
	names := map[string]bool{}
	view := w.quietVariables(h.scope.enter(&h.task.Keywords), nil)
	view.Mention(names, value.Node{Place: h.task.Place, Kind: value.Text, Text: h.task.Name}, false)
	var texts []any
	for _, name := range slices.Sorted(maps.Keys(names)) {
		text := h.scope.givenText(name)
		if text == "" {
			continue
		}
		if h.hasNoLog() || secret.IsCoreName(name) || w.isSecret(text) {
			return instanceMark + h.use.sharedID()
		}
		texts = append(texts, text)
	}
	return instanceMark + memento.Digest(texts)
}

// givenText returns a loop's variable as text, or an include's parameter as it is written. For a parameter that
// is a list or a mapping, its line stands in. Any other variable gives "".
func (sc *scope) givenText(name string) string {
	if item, ok := sc.locals.Lookup(name); ok {
		item, _ = memento.WithoutSecrets(item)
		text, _ := jinja.String(item)
		return text
	}
	for _, params := range slices.Backward(slices.Concat(sc.vars, sc.params)) {
		if n, ok := params.Get(name); ok {
			return cmp.Or(n.Text, fmt.Sprint("line ", n.Place.Line))
		}
	}
	return ""
}

// withoutEarlierItems leaves out the named listeners that an earlier item of a looped include_tasks has added,
// if the notifying task's item has its own. So does ansible-core 2.14.
func (hs handlerSet) withoutEarlierItems(found []int, sc *scope) []int {
	if sc.fileItem == "" {
		return found
	}
	return slices.DeleteFunc(slices.Clone(found), func(i int) bool {
		h := &hs[i]
		isEarlier := h.scope.fileItem != "" && h.scope.fileItem != sc.fileItem
		replaces := func(j int) bool { return hs[j].task == h.task && hs[j].scope.fileItem == sc.fileItem }
		return isEarlier && h.task.Name != "" && slices.ContainsFunc(found, replaces)
	})
}

func (hs handlerSet) nextOrder() (next int) {
	for i := range hs {
		next = max(next, hs[i].order)
	}
	return next + 1
}

// inOrder returns the indexes of the handlers in the order in which they run.
func (hs handlerSet) inOrder() []int {
	indexes := make([]int, len(hs))
	for i := range indexes {
		indexes[i] = i
	}
	slices.SortStableFunc(indexes, func(a, b int) int { return hs[a].order - hs[b].order })
	return indexes
}
