package interp

import (
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/inputs"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/value"
)

// If an imported or included role imports another, Ansible passes nothing to the handlers of the inner one
// from the blocks around the outer one. hrun does, and warns if that affects a handler that runs.

// aroundOuterRole returns those blocks, followed by the outer role.
func aroundOuterRole(sc *scope) []*project.Task {
	imported := false
	for i, t := range slices.Backward(sc.around) {
		switch {
		case t.Block == nil: // a dynamic include passes on everything
			return nil
		case t.Role == nil || !t.Role.ByTask:
		case imported:
			return sc.around[:i+1]
		default:
			imported = true
		}
	}
	return nil
}

// warnOfInheritance follows a handler that has had its turn.
func warnOfInheritance(w *walker, h *handler) {
	outside := aroundOuterRole(h.scope)
	if len(outside) == 0 || w.ahead != nil {
		return
	}
	theirs := w.scope()
	theirs.locals = h.scope.locals
	for i, t := range h.scope.around {
		switch isOutside := i < len(outside); {
		case !isOutside || t.Role != nil && !t.Role.ByTask:
			theirs = theirs.enterBlock(t)
		case t.Role != nil:
			theirs = theirs.enterBlock(&project.Task{Keywords: project.Keywords{Vars: t.Vars}, Role: t.Role})
		case t.Module == "include_role":
			theirs.params = extendBy(theirs.params, t.Vars)
		}
	}
	names := slices.Concat(h.otherValuesIn(w, theirs), otherKeywords(h.task.Within(&h.scope.keywords), h.task.Within(&theirs.keywords)))
	if len(names) > 0 {
		w.notice(warning.PlaybookTask.Labelf("%s: the handler %q inherits %s from outside the role that imports its own, but in Ansible it "+
			"would not; set that on the inner import_role", h.task.Place, h.scope.qualified(handlerName(h.task)), strings.Join(names, ", ")))
	}
}

// otherKeywords names the keywords that affect a handler's work, and are not written alike.
func otherKeywords(a, b project.Keywords) (names []string) {
	ofA, ofB := inheritedKeywords(a), inheritedKeywords(b)
	for _, name := range slices.Sorted(maps.Keys(ofA)) {
		if x, y := ofA[name], ofB[name]; x != y && (x == nil || y == nil || inputs.Fingerprint(*x) != inputs.Fingerprint(*y)) {
			names = append(names, name)
		}
	}
	return names
}

// inheritedKeywords returns, by name, those that decide how a handler runs.
func inheritedKeywords(k project.Keywords) map[string]*value.Node {
	list := func(items []value.Node) *value.Node { return &value.Node{Kind: value.List, Items: items} }
	return map[string]*value.Node{
		"become": k.Become, "become_user": k.BecomeUser, "become_method": k.BecomeMethod, "become_flags": k.BecomeFlags, "become_exe": k.BecomeExe,
		"connection": k.Connection, "remote_user": k.RemoteUser, "port": k.Port, "delegate_to": k.DelegateTo, "delegate_facts": k.DelegateFacts,
		"run_once": k.RunOnce, "throttle": k.Throttle, "timeout": k.Timeout, "check_mode": k.CheckMode,
		"ignore_errors": k.IgnoreErrors, "ignore_unreachable": k.IgnoreUnreachable, "any_errors_fatal": k.AnyErrorsFatal,
		"environment": list(k.Environment), "module_defaults": list(k.ModuleDefaults),
	}
}
