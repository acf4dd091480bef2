package recipes

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/tasks"
)

// A run has arranged its handlers before it calls a function of [Host.After]. Only a recipe's action is read later, so
// any other change of a handler would be lost, and fails the function instead.

// handlerCopies has the handlers of a host as they were before a call of such a function.
type handlerCopies map[*Handler]Handler

func copyHandlers(all []*Handler) handlerCopies {
	copies := handlerCopies{}
	for _, hd := range all {
		copies[hd] = *hd
	}
	return copies
}

// checkChangedHandlers follows the function of a branch. Declared has the handlers from before that.
func (h *Host) checkChangedHandlers(b *branch, declared []*Handler, before handlerCopies) {
	for _, hd := range declared {
		old := before[hd]
		hasNewAction := !equalActions(hd.Action, old.Action)
		if holder, ok := hd.Action.(tasks.Secretive); ok && hasNewAction {
			h.Conceal(holder.Secrets()...)
		}
		hasNewRolling := hd.Rolling != old.Rolling && stepid.Of(hd.Rolling).Sum() != stepid.Of(old.Rolling).Sum()
		isMoved := hd.Name != old.Name || hasNewRolling || !slices.Contains(h.Handlers, hd)
		if isMoved || hasNewAction && h.hasFixedAction(old) {
			h.addErrorAt(b.caller, fmt.Errorf("a function of After has changed the handler %q, but the run has already arranged it; "+
				"declare a handler for each case outside After, and notify the right one", old.Name))
		}
	}
}

// hasFixedAction reports whether the run has made a task of a playbook from the handler.
func (h *Host) hasFixedAction(hd Handler) bool {
	_, inYAML := hd.Action.(program.YAMLAction)
	return inYAML || program.BuildOf(h.play.Context()).InPlaybook
}

// equalActions is like [sameAction], but also holds for two copies of an action that has a function.
func equalActions(a, b tasks.Action) bool {
	return sameAction(a, b) || reflect.TypeOf(a) == reflect.TypeOf(b) && stepid.Of(a).Sum() == stepid.Of(b).Sum()
}

// noteBuiltHandlers precedes each call of such a function. The first in a run sets [program.Outline.BuiltHandlers].
func (p *Play) noteBuiltHandlers() {
	outline := program.OutlineOf(p.Context())
	if outline.BuiltHandlers != nil || !program.Built(p.Context()) {
		return
	}
	outline.BuiltHandlers = []stepid.Step{}
	for _, s := range p.Stages {
		for _, h := range s.Hosts {
			for _, hd := range h.Handlers {
				outline.BuiltHandlers = append(outline.BuiltHandlers, h.stepOf(hd))
			}
		}
	}
}
