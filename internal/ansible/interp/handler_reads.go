package interp

import (
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/inputs"
	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/memento"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program/handlerid"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
)

// reads returns the variables that the handler may read. That includes those of the tasks that it
// includes, and of the handlers that it notifies. It is computed once, when it is first needed.
func (h *handler) reads(w *walker) *usage {
	u := h.usage
	if u.work != nil { // it is known, or handlers notify each other and it is being computed
		return u
	}
	u.work = map[string]bool{}
	others := map[string]bool{} // in its own condition, or in the handlers that it notifies
	var registered []string
	w.forEachWithin(h.task, h.scope, func(found foundTask) {
		view := w.quietVariables(found.scope, nil)
		mentionWork(u.work, view, found)
		ofCondition := u.work
		if found.task == h.task {
			ofCondition = others
		}
		for _, n := range found.scope.keywords.When {
			view.Mention(ofCondition, n, true)
		}
		if found.task.Register != nil {
			registered = append(registered, found.task.Register.Text)
		}
		for _, n := range found.scope.keywords.Notify {
			k := keyword.Evaluator{View: view}
			for _, name := range k.Strings(&n) {
				w.handlers.mentionReads(w, others, name)
			}
		}
	})
	maps.Copy(others, u.work)
	for _, name := range registered {
		delete(others, name)
	}
	u.names = slices.Sorted(maps.Keys(others))
	return u
}

// mentionWork adds the variables that decide what a task does, as opposed to whether it runs.
func mentionWork(names map[string]bool, view *vars.View, found foundTask) {
	t := found.task
	k := &found.scope.keywords
	nodes := slices.Concat(t.Args, k.Environment, k.Notify, []value.Node{{Kind: value.Text, Text: t.Name + t.Action}})
	nodes = extendBy(extendBy(nodes, k.DelegateTo), k.BecomeUser)
	if t.Loop != nil {
		nodes = append(nodes, t.Loop.Items)
	}
	for _, n := range nodes {
		view.Mention(names, n, false)
	}
	for _, key := range []string{"var", "that"} { // the expressions of debug and assert
		for _, args := range t.Args {
			n, _ := args.Get(key)
			view.Mention(names, n, true)
		}
	}
}

// mentionReads adds the variables of the handlers that a notification means.
func (hs handlerSet) mentionReads(w *walker, names map[string]bool, notification string) {
	found, _ := hs.find(w, notification)
	for _, i := range found {
		for _, name := range hs[i].reads(w).names {
			names[name] = true
		}
	}
}

// usage says which variables and keys a handler may read.
type usage struct {
	names []string        // sorted
	work  map[string]bool // the names that decide what it does, not only whether it runs; nil until they are known

	id     handlerid.ID // zero until [handler.id] needs it
	causes []string     // nil until [handler.causes] needs them
}

func (u *usage) has(name string) bool {
	_, found := slices.BinarySearch(u.names, name)
	return found
}

// instance returns digests of the variables that tell apart the uses of a handler's definition.
// It leaves out secrets, and switches such as -e debug=true.
func (h *handler) instance(w *walker) map[string]string {
	u := h.reads(w)
	sc := h.scope
	if len(u.work) == 0 {
		return nil
	}
	view := w.quietVariables(sc.enter(&h.task.Keywords), nil)
	digests := map[string]string{}
	for _, name := range append([]string{renderedName}, u.names...) {
		_, set := w.state.Set(name)
		_, local := sc.locals.Lookup(name)
		fromUse := local || hasKey(sc.params, name) || !set && hasKey(sc.vars, name)
		switch {
		case name == renderedName && jinja.IsTemplate(h.task.Name):
		case !u.work[name]:
			continue
		case fromUse || view.Extra(name):
		default:
			continue
		}
		v, err := instanceValue(view, h, name)
		text, _ := jinja.String(v)
		_, isSwitch := value.ParseBool(text)
		if err != nil || v == nil || isSwitch {
			continue
		}
		mayBeSecret := secret.IsCoreName(name) || w.isSecret(text) || view.Extra(name) && h.hasNoLog()
		if !mayBeSecret {
			digests[name] = memento.Digest(v)
		}
	}
	return digests
}

// sameValuesIn reports whether the handler would do the same in the scope of another use.
func (h *handler) sameValuesIn(w *walker, other *scope) bool {
	return len(h.otherValuesIn(w, other)) == 0
}

// sameSettings reports whether two handlers have the same keywords, and the same values for what this one reads.
func (h *handler) sameSettings(w *walker, other *handler) bool {
	differing := otherKeywords(h.task.Within(&h.scope.keywords), other.task.Within(&other.scope.keywords))
	return len(differing) == 0 && h.sameValuesIn(w, other.scope)
}

// otherValuesIn names the items and parameters that the handler reads, and that differ in the scope of another use.
func (h *handler) otherValuesIn(w *walker, other *scope) (names []string) {
	valueIn := func(sc *scope, name string) string {
		v, _, _ := w.quietVariables(sc.enter(&h.task.Keywords), nil).Var(name) // nil if it cannot be evaluated
		return sortedText(v)
	}
	for _, name := range h.reads(w).names {
		if !h.isOwnItem(name) && h.scope.definitionOf(name) != other.definitionOf(name) && valueIn(h.scope, name) != valueIn(other, name) {
			names = append(names, name)
		}
	}
	return names
}

// isOwnItem reports whether the handler's own loop hides a variable.
func (h *handler) isOwnItem(name string) bool {
	return name == "item" && h.task.Loop != nil && h.task.Loop.Var == nil
}

// definitionOf identifies what the loops, includes, blocks and roles around a scope say of a variable.
func (sc *scope) definitionOf(name string) string {
	if item, ok := sc.locals.Lookup(name); ok {
		return sortedText(item)
	}
	var defaults, ofRoles []value.Node
	for _, r := range sc.roles {
		defaults = extendBy(defaults, r.Defaults)
		ofRoles = extendBy(ofRoles, r.Vars)
	}
	for _, params := range slices.Backward(slices.Concat(defaults, ofRoles, sc.vars, sc.params)) {
		if n, ok := params.Get(name); ok {
			return inputs.Fingerprint(n)
		}
	}
	return ""
}

// maskedName returns a digest of what is visible of a name with a secret, which [handler.instance] leaves out.
// It returns "" for any other name.
func (h *handler) maskedName(w *walker) string {
	if !jinja.IsTemplate(h.task.Name) || h.hasNoLog() {
		return ""
	}
	v, err := instanceValue(w.quietVariables(h.scope.enter(&h.task.Keywords), nil), h, renderedName)
	name, _ := jinja.String(v)
	masked := w.driver.Mask(name)
	if err != nil || masked == name || w.run.vars.HoldsSecret(masked) {
		return ""
	}
	return memento.Digest(masked)
}

func instanceValue(view *vars.View, h *handler, name string) (any, error) {
	if name == renderedName {
		return view.Text(value.Node{Place: h.task.Place, Kind: value.Text, Text: h.task.Name})
	}
	v, _, err := view.Var(name)
	v, _ = memento.WithoutSecrets(v)
	return v, err
}
