package recipes

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
)

// Handler is an action that a change requires, such as a restart. Handlers run
// at most once per host and stage (but see [Host.Flush]), in the order of
// declaration. A pending handler is recorded on the host until it has run, so
// it survives an interrupted run.
type Handler struct {
	Name   string // unique on the host; identifies a pending handler across runs
	Action tasks.Action

	// Rolling, if set, runs the handler as a rolling update instead of on all hosts
	// at once. Consecutive handlers with the same Rolling name form a group: all of
	// them run on one host before the next host starts.
	Rolling *Rolling
}

func (hd *Handler) marker() program.Marker { return program.Marker{Name: hd.Name, Action: hd.Action} }

// Handler declares a handler, or returns the existing one with that name, which
// must have the same action. Handlers run at the end of the stage, in the order
// of declaration.
func (h *Host) Handler(name string, do tasks.Action) *Handler {
	h.adoptFrame(do)
	caller := program.PlaceFor(h, program.CallSite())
	_, action := program.UserOf(do)
	h.checkReuse(program.Marker{Name: name}, action, caller)
	for _, hd := range h.Handlers {
		if hd.Name != name {
			continue
		}
		if !sameAction(hd.Action, do) {
			h.AddError(fmt.Errorf("two different handlers are called %q", name))
		}
		return hd
	}
	if h.isClosed() {
		h.noteLost("handler " + name)
	}
	hd := &Handler{Name: name, Action: do}
	d := declaration{handler: hd, caller: caller}
	if _, is := do.(program.YAMLAction); is {
		d.inYAML = program.UserSite()
	}
	h.Handlers, h.declared = append(h.Handlers, hd), append(h.declared, d)
	return hd
}

// As returns an action that runs as another user, as [Step.As] does for a task:
//
//	h.Handler("restart nginx", recipes.As("root", systemd.Restart("nginx")))
//
// If it is pending, it runs even where the action alone would have become unnecessary.
func As(user string, do tasks.Action) tasks.Action { return program.ActionAs(user, do) }

func sameAction(a, b tasks.Action) bool {
	if a, ok := a.(program.Interpreted); ok {
		b, ok := b.(program.Interpreted)
		return ok && a.Text == b.Text
	}
	return reflect.DeepEqual(a, b)
}

// declaration is where a handler comes from. It is not part of the handler, because equal
// handlers may be declared in different places.
type declaration struct {
	handler *Handler
	caller  program.Caller
	inYAML  program.Caller // see [Work]
}

// callerOf returns where the handler was declared, if that is known.
func (h *Host) callerOf(hd *Handler) program.Caller { return h.declarationOf(hd).caller }

func (h *Host) declarationOf(hd *Handler) declaration {
	for _, d := range h.declared {
		if d.handler == hd {
			return d
		}
	}
	return declaration{}
}

// warnOfInheritedPaid finds an action that overrides Do, but inherits Paid. hrun still calls that method, since
// the handler would otherwise restart a service that has just started. Reboots get no warning, because they
// rely on it to finish.
func (h *Host) warnOfInheritedPaid(hd *Handler) {
	t := reflect.TypeOf(hd.Action)
	_, reboots := hd.Action.(tasks.Rebooter)
	if h.play == nil || reboots || !overrides[tasks.Action](t, "Paid", "Do") || hd.Action.Paid() == "" {
		return
	}
	outer, _ := ownerOf(t, "Do")
	if !program.IsOwn(outer.PkgPath() + ".") {
		h.play.Warn("%s", warning.InheritedPaid.Labelf("handler %s: %s has its own Do but no Paid, so hrun skips all its work when the embedded action is unnecessary; "+
			"write a Paid that returns \"\" to always run it, or that calls the embedded one", hd.Name, outer))
	}
}

// longest is the maximum length in bytes of a handler's file name, which must
// fit into a directory entry.
const longest = 200

// checkHandlers finds the errors that show only after all roles have run.
func (h *Host) checkHandlers() {
	for _, hd := range h.Handlers {
		if hd.Name == "" || len(hd.marker().File()) > longest {
			h.AddError(fmt.Errorf("handler %q: the name must be 1 to about %d characters long", hd.Name, longest))
		}
		if isNilAction(hd.Action) {
			h.addErrorAt(h.callerOf(hd), fmt.Errorf("handler %q: it has no action", hd.Name))
			continue
		}
		h.warnOfInheritedPaid(hd)
		if v, ok := hd.Action.(validator); ok {
			if err := v.Validate(); err != nil {
				h.addErrorAt(h.callerOf(hd), fmt.Errorf("handler %q: %w", hd.Name, err))
			}
		}
		if _, ok := hd.Action.(program.Interpreted); ok && (hd.Rolling != nil || h.Rolling != nil) {
			h.addErrorAt(h.callerOf(hd), fmt.Errorf("handler %q: a handler in YAML cannot be part of a rolling update; use Stage.Serial", hd.Name))
		}
		if strings.HasPrefix(hd.Name, program.UpdatePrefix) {
			h.AddError(fmt.Errorf("handler %q: names that start with \"gate of\" are reserved for rolling updates", hd.Name))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(h.conditions)) {
		if len(program.ConditionMarker(name).File()) > longest {
			h.AddError(fmt.Errorf("%s: the name is too long for IfChanged, which records it on the host", name))
		}
	}
	err := h.nilInRollings()
	h.AddError(err)
	if err == nil {
		h.checkRollings()
	}
	for _, w := range h.Work {
		for _, hd := range w.Notify {
			if !slices.Contains(h.Handlers, hd) {
				h.AddError(errors.New(w.Task.String() + " notifies a handler that is not declared on this host"))
			}
		}
	}
}
