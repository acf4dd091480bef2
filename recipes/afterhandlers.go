package recipes

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/tasks"
)

// A run copies the name and the action of each handler before it starts. So a function of [Host.After] may change
// the data that an action points to, but must not replace either.

// handlerCopies has the handlers of a host as they were before a call of such a function.
type handlerCopies map[*Handler]Handler

func copyHandlers(all []*Handler) handlerCopies {
	copies := handlerCopies{}
	for _, hd := range all {
		copies[hd] = *hd
	}
	return copies
}

// isReplaced reports whether the function has given a handler another name or action.
func (c handlerCopies) isReplaced(hd *Handler) bool {
	return hd.Name != c[hd].Name || !equalActions(hd.Action, c[hd].Action)
}

// equalActions is like [sameAction], but also holds for two copies of an action that has a function.
func equalActions(a, b tasks.Action) bool {
	return sameAction(a, b) || reflect.TypeOf(a) == reflect.TypeOf(b) && stepid.Of(a).Sum() == stepid.Of(b).Sum()
}

// restore takes back what the function has replaced, since its result may only have been a guess.
func (c handlerCopies) restore() {
	for hd, old := range c {
		if c.isReplaced(hd) {
			*hd = old
		}
	}
}

// refuseReplacedHandlers follows the function of a branch. Declared has the handlers from before that.
func (h *Host) refuseReplacedHandlers(b *branch, declared []*Handler, before handlerCopies) {
	for _, hd := range declared {
		if before.isReplaced(hd) || !slices.Contains(h.Handlers, hd) {
			h.addErrorAt(b.caller, fmt.Errorf("a function of After has changed the handler %q, but the run already has its name and action; "+
				"declare a handler for each action outside After, and notify the right one", before[hd].Name))
		}
	}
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
				step := stepid.Step{Host: h.Name, Title: hd.marker().String(), Line: h.callerOf(hd).Short(), Content: stepid.Of(hd.Name, hd.Action)}
				outline.BuiltHandlers = append(outline.BuiltHandlers, step)
			}
		}
	}
}
