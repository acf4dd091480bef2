package scope

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/recipes/internal/portsource"
)

// A role evaluates a variable in each task that reads it, and a port evaluates all of them at its start.

// judgeByReads corrects the faults of each binding by where the port reads its field. Read is what
// the templates of all of them have read.
func (s *Scope) judgeByReads(r vars.Ranked, all []*binding, faults [][]decode.Fault, read []vars.Access) {
	isMissingItem := func(a vars.Access) bool { return a.Missing && a.Name == "item" }
	if s.Incomplete || !s.exact && !slices.ContainsFunc(read, isMissingItem) {
		return
	}
	// refuse gives a binding a fault if its value has read a loop variable.
	refuse := func(i int, ofLoop func(vars.Access) bool, format string) {
		if faults[i] == nil && slices.ContainsFunc(read, ofLoop) { // otherwise no lookup has to run again
			all[i].loop = s.readsLoopVariable(r, all[i], ofLoop, format)
		}
	}
	// An unknown loop variable is item, or shows by being undefined before its loop.
	mayBeOfLoop := func(a vars.Access) bool {
		isField := func(b *binding) bool { return b.field.Name == a.Name }
		return a.Name == "item" || a.Missing && !strings.HasPrefix(a.Name, "ansible_") && !slices.ContainsFunc(all, isField) && !s.isInInventory(a.Name)
	}
	source := portsource.Of(s.build, s.at.File)
	if source == nil {
		if !s.exact { // it may be an old port, but is more likely to have been written in Go
			mayBeOfLoop = isMissingItem
		}
		for i := range all {
			refuse(i, mayBeOfLoop, withoutSource)
		}
	}
	if source == nil || !s.exact {
		return
	}
	view := s.View(r)
	values := map[string]any{}
	for i, b := range all {
		n, _, _ := view.Declaration(b.field.Name) // its error is among the faults
		mayChange := n.HasTemplate() && source.Reads("Rebind")
		if kind := b.field.Value.Type(); faults[i] == nil && !mayChange && (kind == reflect.TypeFor[bool]() || kind == reflect.TypeFor[string]()) {
			values[b.field.Field.Name] = b.field.Value.Interface()
		}
	}
	for i, b := range all {
		loops, reached := source.Reach(b.field.Field.Name, values)
		switch {
		case faults[i] == nil && loops != nil:
			refuse(i, func(a vars.Access) bool { return loops.Has(a.Name, a.Missing) }, beforeLoop)
			if b.loop == nil && loops.HasUnnamed() {
				refuse(i, mayBeOfLoop, beforeUnnamedLoop)
			}
		case s.old != nil && !reached && b.inexact: // newer ports have deferred fields for this
			faults[i] = nil
		}
	}
}

// The reasons to refuse a template, as formats for the variable that it reads.
const (
	beforeLoop        = "its template reads %s, but the Go code evaluates it before the loop; run the tasks that read it with playbook.Task"
	beforeUnnamedLoop = "its template reads %s, which may be the variable of a loop, but the Go code evaluates it before the loop; " +
		"name the variable in the for statement, or run the tasks that read it with playbook.Task"
	withoutSource = "its template reads %s, which may be the variable of a loop in the role; " +
		"install the role's source with the program, so that hrun can tell"
)

// readsLoopVariable returns a fault if the value of a field depends on a loop variable by way of a
// template of the site's. The converter has taken care of the role's own.
func (s *Scope) readsLoopVariable(r vars.Ranked, b *binding, ofLoop func(vars.Access) bool, format string) []decode.Fault {
	f := b.field
	if decode.IsYAML(f.Value.Type()) || f.Assigned() {
		return nil
	}
	var read []vars.Access
	view := s.View(r) // a view computes a variable only once, so each field needs its own
	view.Observe(func(a vars.Access) { read = append(read, a) })
	n, _, _ := view.Declaration(f.Name) // it has just been bound
	_, _ = view.Final(f.Name, n)        // likewise
	i := slices.IndexFunc(read, ofLoop)
	if i < 0 || !slices.ContainsFunc(read, func(a vars.Access) bool { return a.File != s.at.File }) {
		return nil
	}
	return []decode.Fault{{Place: n.Place, Cause: fmt.Errorf(format, read[i].Name)}}
}

// isInInventory reports whether any host has a variable.
func (s *Scope) isInInventory(name string) bool {
	type key string
	return program.PerBuild(s.build, key(name), func() bool {
		for _, h := range program.PlayOf(s.host).Inventory.Hosts() {
			if _, isSet := h.Vars[name]; isSet {
				return true
			}
		}
		return false
	})
}
