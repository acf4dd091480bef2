package recipes

import (
	"reflect"
	"runtime"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/latework"
)

const factsPackage = program.Module + "recipes/facts"

// noteFunction keeps a prune from removing what the function of some work may manage for another result. It is
// called when work is added, since a filter may remove that, and when it is lowered, since not all work is added
// through its host, which may be nil.
func (h *Host) noteFunction(w Work) {
	switch {
	case h == nil || h.play == nil:
	case w.branch != nil:
		latework.Note(h.play.Context(), "the function of After at "+w.branch.caller.Short())
	case w.hasUserMake():
		latework.Note(h.play.Context(), "the deferred task "+w.Task.String())
	}
}

// hasUserMake reports whether the user's code chooses the work's task. The deferred tasks of hrun manage the same
// paths for all answers, except that of facts.Use. The caller would not tell, since a role of hrun may add a
// user's task.
func (w Work) hasUserMake() bool {
	d, isDeferred := w.Task.(Deferred)
	if !isDeferred {
		return false
	}
	name := runtime.FuncForPC(reflect.ValueOf(d.Make).Pointer()).Name()
	return w.wrapsUserMake || !program.IsOwn(name) || strings.HasPrefix(name, factsPackage+".")
}
