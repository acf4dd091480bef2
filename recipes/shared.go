package recipes

import (
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/reuse"
	"github.com/hrun-dev/hrun/recipes/internal/captured"
)

// A function of [Host.After] or of a [Deferred] task runs once the roles have returned for all hosts. If they keep a
// host's value in one variable, or in a field of a role that is a pointer, it gets that of the last host. A recipe
// may mean that, as when it elects a leader, so it is only a warning.

// sharedValues is what those functions read, in one build.
type sharedValues struct {
	fields []sharedField
	hosts  map[program.Caller]int // how many have added to fields, by the line of their function
	calls  map[sharedCall]bool
}

type sharedField struct {
	reuse.Snapshot
	name, host string
	reader     program.Caller
}

type sharedCall struct {
	caller program.Caller
	stage  int
}

// watchShared takes the work that the host is getting.
func (h *Host) watchShared(w Work) {
	_, isDeferred := w.Task.(Deferred)
	if !h.building || w.branch == nil && !isDeferred {
		return
	}
	if w.caller.InHrun() {
		return
	}
	file, line := w.caller.Position()
	read := h.play.sourceFile(file).shared[line]
	h.watchVariable(read, w.caller)
	h.watchFields(read, w.caller)
}

// watchVariable goes by the source alone, since the value of a variable cannot be read.
func (h *Host) watchVariable(read captured.Shared, caller program.Caller) {
	p := h.play
	if read.Variable == "" {
		return
	}
	call := sharedCall{caller, h.stage}
	if p.shared.calls[call] {
		p.Warn("%s", warning.OverwrittenField.Labelf("%s: this function reads %s during the run, when it has the value of the last host or turn of the loop; "+
			"use a new variable where line %d sets it", caller.Short(), read.Variable, read.Line))
	}
	if p.shared.calls == nil {
		p.shared.calls = map[sharedCall]bool{}
	}
	p.shared.calls[call] = p.shared.calls[call] || program.BuildOf(p.Context()).Selects(h.Name)
}

func (h *Host) watchFields(read captured.Shared, caller program.Caller) {
	const maxHosts = 100 // a field may have a list of all hosts
	shared := &h.play.shared
	if read.Receiver == "" || shared.hosts[caller] >= maxHosts || !program.BuildOf(h.play.Context()).Selects(h.Name) {
		return
	}
	if shared.hosts == nil {
		shared.hosts = map[program.Caller]int{}
	}
	shared.hosts[caller]++
	roots := []reflect.Value{reflect.ValueOf(h.play.recipe)}
	for _, r := range h.roles {
		roots = append(roots, reflect.ValueOf(r))
	}
	for _, role := range rolesOfType(read.Receiver, roots) {
		for f, field := range role.Fields() {
			if !read.Has(f.Name) {
				continue
			}
			if s := reuse.SnapshotOf(field); !s.IsEmpty() {
				shared.fields = append(shared.fields, sharedField{s, f.Name, h.Name, caller})
			}
		}
	}
}

// rolesOfType returns the structs of a type that some roles or recipes point to, or that are roles in their fields.
func rolesOfType(name string, pending []reflect.Value) (found []reflect.Value) {
	var followed []uintptr
	for ; len(pending) > 0; pending = pending[1:] {
		switch v := pending[0]; v.Kind() {
		case reflect.Interface:
			pending = append(pending, v.Elem())
		case reflect.Pointer:
			if !slices.Contains(followed, v.Pointer()) {
				followed = append(followed, v.Pointer())
				pending = append(pending, v.Elem())
			}
		case reflect.Struct:
			if v.Type().Name() == name && v.CanAddr() {
				found = append(found, v)
			}
			for f, field := range v.Fields() {
				if f.Type.Implements(reflect.TypeFor[Role]()) || reflect.PointerTo(f.Type).Implements(reflect.TypeFor[Role]()) {
					pending = append(pending, field)
				}
			}
		}
	}
	return found
}

// warnOfSharedFields follows the last recipe.
func (p *Play) warnOfSharedFields() {
	warned := map[program.Caller]bool{}
	for _, f := range p.shared.fields {
		if !warned[f.reader] && f.Change() != reuse.Kept {
			warned[f.reader] = true
			p.Warn("%s", warning.OverwrittenField.Labelf("%s: this function reads the field %s during the run, when it no longer has the value that it had for %s; "+
				"copy it to a local variable, or give the method a value receiver", f.reader.Short(), f.name, f.host))
		}
	}
	p.shared = sharedValues{}
}
