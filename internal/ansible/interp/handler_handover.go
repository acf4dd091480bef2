package interp

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// A play may use one role under two names:
//
//	- include_role: {name: web}
//	- include_role: {name: roles/web}
//
// Each name has its own handlers and records, since "web : restart" means only the first. But a plain "restart"
// means the last one that is included before the flush, so the first then hands its notifications over.

// handOver precedes a flush.
func (hs handlerSet) handOver(w *walker) {
	for _, i := range hs.inOrder() {
		h := &hs[i]
		for j := 0; j < len(hs) && h.due(); j++ {
			if hs[j].isLaterAlias(w, h) && !h.isKeptByPlan(w, &hs[j]) {
				h.handOverTo(w, &hs[j])
			}
		}
	}
}

// isLaterAlias reports whether a handler takes the name of another, and comes from the same role by another name.
func (h *handler) isLaterAlias(w *walker, other *handler) bool {
	if h.group <= other.group || h.task.Name == "" || h.task.Name != other.task.Name || h.marker == other.marker {
		return false
	}
	own, theirs := h.scope.role(), other.scope.role()
	return own != nil && theirs != nil && paths.Real(own.Dir) == paths.Real(theirs.Dir) && h.name(w) == other.name(w)
}

// isKeptByPlan reports whether a saved plan shows the handler because its build handed nothing over.
func (h *handler) isKeptByPlan(w *walker, alias *handler) bool {
	applied := w.run.book.Applied()
	shows := func(h *handler) bool { return applied.HasTitle(w.host, h.scope.qualified(h.name(w))) }
	return applied.HasTitle != nil && shows(h) && (applied.SharesListeners || !shows(alias))
}

// handOverTo passes on the notifications that also mean an alias. The handler stays due if it has any others.
func (h *handler) handOverTo(w *walker, alias *handler) {
	meansAlias := func(name string) bool { return alias.answers(name, alias.name(w)) || alias.listensTo(name) }
	passed := slices.DeleteFunc(slices.Clone(h.requests), func(r request) bool { return !meansAlias(r.name) })
	stays := len(passed) < len(h.requests) || slices.ContainsFunc(h.carried, func(r carriedRequest) bool { return !meansAlias(r.name) })
	if stays && len(passed) == 0 {
		return
	}
	for _, r := range passed {
		alias.addRequest(r)
	}
	if alias.use != nil && alias.use.unreached() != nil { // the check cannot tell which of the two runs
		alias.maybe = *alias.use.unreached()
		h.maybe = alias.maybe
		h.notified = h.notified && stays
		return
	}
	alias.notified = alias.notified || h.notified
	alias.maybe = cmp.Or(alias.maybe, h.maybe)
	alias.inherited = withLocals(h.inherited, alias.inherited)
	if stays {
		h.requests = slices.DeleteFunc(slices.Clone(h.requests), func(r request) bool { return meansAlias(r.name) })
		return
	}
	warnOfReplacement(w, h, alias)
	alias.own = slices.Concat(h.own, alias.own)
	alias.earlier = slices.Concat(h.earlier, alias.earlier)
	h.notifications = notifications{keptPending: h.keptPending}
}

// sameInstance reports whether two records of a handler differ at most by the name of its role.
func sameInstance(a, b string) bool {
	_, ofA, _ := strings.Cut(a, instanceMark)
	_, ofB, _ := strings.Cut(b, instanceMark)
	return ofA == ofB
}
