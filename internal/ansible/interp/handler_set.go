package interp

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/memento"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
)

// handlerSet is the handlers that one host has so far. An include may add more
// ([handlerSet.add]), but none is ever removed, so an index identifies a handler for the rest of the play.
//
// A lookahead has a copy, made by [slices.Clone], and so can notify handlers without the real walk noticing.
type handlerSet []handler

// forHandler returns the scope of a handler that is defined in this one. It runs later, and elsewhere,
// so nothing that only concerns the present place applies to it.
func (sc *scope) forHandler() *scope {
	own := *sc
	own.handler = true
	own.rescuable = false
	own.keywords.Notify = nil
	own.reachUnknown = nil
	own.unreported = false
	own.carryover = nil
	own.steps = nil
	return &own
}

// find returns the handlers that a notification means: the one of that name, and those that listen to it.
// It also returns all names, for a suggestion. A name may be a template, which the walker evaluates.
func (hs handlerSet) find(w *walker, name string) (found []int, names []string) {
	named := -1
	listeners := map[string]int{}
	replaces := func(i, other int) bool { return other < 0 || hs[i].group > hs[other].group }
	for i, h := range hs {
		own := h.name(w)
		names = append(names, own)
		if own != "" && h.answers(name, own) && replaces(i, named) {
			named = i
		}
		for _, topic := range h.task.Listen { // never a template
			switch other, ok := listeners[own]; {
			case !h.answers(name, topic.Text):
			case own == "":
				found = append(found, i)
			case !ok || replaces(i, other):
				listeners[own] = i
			}
		}
	}
	for _, i := range listeners {
		found = append(found, i)
	}
	if named >= 0 {
		found = append(found, named)
	}
	slices.Sort(found)
	return slices.Compact(found), names
}

// claim takes the records that earlier runs have left of a handler, as its variables are now.
func (hs handlerSet) claim(w *walker, i int) {
	h := &hs[i]
	if h.script != nil { // see [Frame.takeNotices]
		return
	}
	claimant := program.Claimant{Name: h.marker, ID: program.HandlerID(h.id(w)), InPlay: hs.hasHandlerFor}
	claimed := w.driver.Claim(claimant, func(r program.Record) bool { return hs.belongs(w, r, h) })
	for _, r := range append(claimed, hs.sharedRecords(w, h)...) {
		if len(r.Notes) == 0 {
			r.Notes = []string{""}
		}
		for _, line := range r.Notes {
			same := func(e earlierRun) bool { return e.record == r.Name && e.line == line }
			run := earlierRun{r.Name, &r, line, h.scope}
			switch {
			case slices.ContainsFunc(h.earlier, same) || slices.ContainsFunc(h.keptPending, same):
			case h.disowns(line):
				h.keptPending = extend(h.keptPending, run)
				carry := carryover{earlierRun: run, task: h.task}
				carry.warn(w, "this run's task of that name has another script and other causes, so it stays pending")
			default:
				h.earlier = extend(h.earlier, run)
			}
		}
	}
}

func (hs handlerSet) hasHandlerFor(record string) bool {
	return slices.ContainsFunc(hs, func(h handler) bool {
		return !h.isCondition() && (record == h.marker || strings.HasPrefix(record, h.marker+instanceMark))
	})
}

// sharedRecords returns the records that another use of a handler has claimed, and that may as well be its own.
// Uses have the same record if they differ only in values that [handler.instance] leaves out.
func (hs handlerSet) sharedRecords(w *walker, h *handler) (shared []program.Record) {
	for _, other := range hs {
		if len(other.earlier) == 0 || other.task.Place != h.task.Place || other.marker != h.marker || other.scope == h.scope {
			continue
		}
		isNamesake := h.task.Name != "" && other.name(w) == h.name(w)
		for _, e := range other.earlier {
			if !isNamesake && e.line != "" && hs.belongs(w, *e.claimed, h) {
				r := *e.claimed
				r.Foreign = nil // that was said of the other use
				shared = append(shared, r)
			}
		}
	}
	return shared
}

// belongs reports whether a record is that of the handler's present instance.
func (hs handlerSet) belongs(w *walker, r program.Record, h *handler) bool {
	if r.Name != h.marker && !strings.HasPrefix(r.Name, h.marker+instanceMark) {
		return h.inherits(w, r) || hs.hasTitleOf(w, r, h)
	}
	if len(r.Notes) == 0 { // from an older release
		return r.Name == h.marker && (jinja.IsTemplate(h.task.Name) || !hs.isShadowed(w, h))
	}
	now := h.instance(w)
	masked := h.maskedName(w)
	view := w.quietVariables(h.scope.enter(&h.task.Keywords), nil)
	return slices.ContainsFunc(r.Notes, func(line string) bool {
		then, ok := parseNote(line)
		if masked != "" && then.MaskedName != "" && masked != then.MaskedName {
			return false
		}
		for name, digest := range then.Instance {
			if got, err := instanceValue(view, h, name); !isUnknown(err) && memento.Digest(got) != digest {
				return false
			}
		}
		for name := range now { // -e may replace only what that run has set, or has lacked
			if _, set := then.Values[name]; then.Instance[name] == "" && !set && !view.OnlyExtra(name) {
				return false
			}
		}
		return ok
	})
}

// hasTitleOf reports whether a record is named after the value of the template in a handler's name. The undo of
// a run of an earlier build writes those, since its log has only titles.
func (hs handlerSet) hasTitleOf(w *walker, r program.Record, h *handler) bool {
	isOwner := func(other handler) bool { return other.marker == r.Name }
	if len(r.Notes) > 0 || !r.Origin.Time.IsZero() || !jinja.IsTemplate(h.task.Name) || slices.ContainsFunc(hs, isOwner) {
		return false
	}
	return r.Name == titleOf(h.task, h.scope, w.quietVariables(h.scope.enter(&h.task.Keywords), nil))
}

// hasOtherInstance reports whether the play has a handler for another use of the same definition.
func (hs handlerSet) hasOtherInstance(w *walker, h *handler) bool {
	own := h.instance(w)
	return slices.ContainsFunc(hs, func(other handler) bool {
		return other.marker == h.marker && !maps.Equal(other.instance(w), own)
	})
}

// isShadowed reports whether another use of a handler's role gets the notifications for its name.
func (hs handlerSet) isShadowed(w *walker, h *handler) bool {
	var notified *handler
	for i, other := range hs {
		if other.marker == h.marker && (notified == nil || other.group > notified.group) {
			notified = &hs[i]
		}
	}
	return notified.task != h.task && hs.hasOtherInstance(w, h)
}

// updateRecords follows a task that may have set variables of the handlers that are notified.
func (hs handlerSet) updateRecords(w *walker, t *project.Task, sc *scope, o *outcome) error {
	if t.Register == nil && len(o.varChanges) == 0 {
		return nil
	}
	if sc.keywords.NoLog != nil || o.noLog {
		if t.Register != nil {
			w.hide(t.Register.Text)
			for _, e := range t.Register.Pairs {
				w.hide(e.Key)
			}
		}
		for _, e := range o.varChanges {
			for _, edit := range vars.Record(nil, e) {
				w.hide(edit.Name)
			}
		}
	}
	var stale []program.Record
	for i := range hs {
		h := &hs[i]
		if len(h.own) == 0 || h.own[len(h.own)-1].note.Version == 0 {
			continue
		}
		n := h.own[len(h.own)-1]
		h.noteValues(w, &n, nil)
		if h.add(n) {
			stale = append(stale, h.record(w, n.name, n.line()))
		}
	}
	return w.driver.Mark(true, stale...)
}

// clearRecords removes from the host what a handler has just done.
func (hs handlerSet) clearRecords(w *walker, i int, done notifications) error {
	rewrite, remove := hs.recordsAfter(w, i, done)
	err := w.driver.Mark(true, rewrite...)
	if err != nil {
		return err
	}
	return w.driver.Mark(false, remove...)
}

// recordsAfter returns what becomes of a handler's records once it has run for some notifications.
func (hs handlerSet) recordsAfter(w *walker, i int, done notifications) (rewrite, remove []program.Record) {
	var names []string
	for _, n := range done.own {
		names = append(names, n.name)
	}
	for _, e := range done.earlier {
		names = append(names, e.record)
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		r, needed := hs[i].current(w, name)
		for j := 0; j < len(hs) && !needed; j++ { // handlers of one name share a record
			if strings.HasPrefix(name, hs[j].marker) {
				r, needed = hs[j].current(w, name)
			}
		}
		if !needed {
			remove = append(remove, r)
		} else if len(r.Notes) > 0 || done.has(name) && len(done.earlier) > 0 {
			rewrite = append(rewrite, r)
		}
	}
	return rewrite, remove
}

// dropWithdrawn removes the records of the items that have changed in a failed loop. They are kept
// up to the end of the play, so that a run that stops leaves their handlers pending.
func (hs handlerSet) dropWithdrawn(w *walker) error {
	for i := range hs {
		h := &hs[i]
		if h.script != nil { // see [Frame.dropWithdrawn]
			continue
		}
		done := notifications{own: h.own}
		h.own = nil
		if err := hs.clearRecords(w, i, done); err != nil {
			return err
		}
	}
	return nil
}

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
	isEarlierPlan := w.run.book.Applied().SharesListeners
	for i := len(hs) - 1; i >= 0; i-- {
		switch other := &hs[i]; {
		case other.task != h.task && (h.scope.includes == 0 || isEarlierPlan || !h.sameDefinition(other)):
		case h.task.Name != "" || h.isStandIn():
			if other.name(w) == h.name(w) {
				return i
			}
		case other.task == h.task && isEarlierPlan && other.sameValuesIn(w, h.scope):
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
