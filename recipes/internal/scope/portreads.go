package scope

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/recipes/internal/portsource"
)

// A role evaluates a variable in each task that reads it, and a port evaluates all of them at its start.

// judgeByReads corrects the faults of each binding by where the port reads its field. Read is what
// the templates of all of them have read.
func (s *Scope) judgeByReads(r vars.Ranked, all []*binding, faults [][]decode.Fault, read []vars.Access) {
	if s.Incomplete || !s.exact && !slices.ContainsFunc(read, isMissingItem) {
		return
	}
	source := portsource.Of(s.build, s.at.File)
	if source != nil && !s.exact {
		return
	}
	var values map[string]any
	if source != nil {
		values = s.constants(r, source, all, faults)
	}
	for i, b := range all {
		if faults[i] == nil {
			s.judgeLoops(r, b, loopsAround(b.field, source, values), all, read)
		} else if s.old != nil && b.inexact { // newer ports have deferred fields for this
			if _, reached := s.old.Reach(b.field.Field.Name, values); !reached {
				faults[i] = nil
			}
		}
	}
}

func isMissingItem(a vars.Access) bool { return a.Missing && a.Name == "item" }

// constants returns the values for [portsource.Source.Reach].
func (s *Scope) constants(r vars.Ranked, source *portsource.Source, all []*binding, faults [][]decode.Fault) map[string]any {
	view := s.View(r)
	values := map[string]any{}
	for i, b := range all {
		n, _, _ := view.Declaration(b.field.Name) // its error is among the faults
		mayChange := n.HasTemplate() && source.Reads("Rebind")
		if kind := b.field.Value.Type(); faults[i] == nil && !mayChange && (kind == reflect.TypeFor[bool]() || kind == reflect.TypeFor[string]()) {
			values[b.field.Field.Name] = b.field.Value.Interface()
		}
	}
	return values
}

// loops is what is known about the variables of the loops in which Go reads a field.
type loops struct {
	tagged []string
	named  portsource.Loops // those that only the source shows
	remedy string           // how to let hrun know the others; empty if there are none
}

// loopsAround combines the tags of a field with the source, which may be nil or have been edited.
func loopsAround(f decode.FlatField, source *portsource.Source, values map[string]any) loops {
	tagged, complete := f.Loops()
	switch {
	case source == nil && complete:
		return loops{tagged: tagged}
	case source == nil:
		return loops{tagged: tagged, remedy: "deploy the role's source with the program, or convert the role again"}
	case tagged != nil:
		values = nil // tags have no conditions, and the result must be the same without the source
	}
	named, _ := source.Reach(f.Field.Name, values)
	if tagged == nil && named.HasUnnamed() {
		return loops{named: named, remedy: "name the variable in the for statement, or convert the role again"}
	}
	return loops{tagged: tagged, named: named.Without(tagged)}
}

// judgeLoops gives a binding a fault if its value has read a loop variable, and a warning if it may have.
func (s *Scope) judgeLoops(r vars.Ranked, b *binding, l loops, all []*binding, read []vars.Access) {
	isOfLoop := func(a vars.Access) bool { return slices.Contains(l.tagged, a.Name) || l.named.Has(a.Name, a.Missing) }
	// An unknown loop variable is item, or shows by being undefined before its loop.
	mayBeOfLoop := func(a vars.Access) bool {
		switch {
		case l.remedy == "":
			return false
		case !s.exact: // it may be an old port, but is more likely to have been written in Go
			return isMissingItem(a)
		}
		isField := func(b *binding) bool { return b.field.Name == a.Name }
		return a.Name == "item" || a.Missing && !strings.HasPrefix(a.Name, "ansible_") && !slices.ContainsFunc(all, isField) && !s.isInInventory(a.Name)
	}
	if !slices.ContainsFunc(read, isOfLoop) && !slices.ContainsFunc(read, mayBeOfLoop) { // then no lookup has to run again
		return
	}
	const (
		beforeLoop = "its template reads %s, but the Go code evaluates it before the loop; run the tasks that read it with playbook.Task"
		unknown    = "its template reads %s, so its value is wrong if that is the variable of a loop in the role; %s"
	)
	at, own := s.readsOf(r, b.field)
	switch certain, possible := slices.IndexFunc(own, isOfLoop), slices.IndexFunc(own, mayBeOfLoop); {
	case certain >= 0:
		b.loop = []decode.Fault{{Place: at, Cause: fmt.Errorf(beforeLoop, own[certain].Name)}}
	case possible >= 0 && s.exact && slices.ContainsFunc(own, isMissingItem):
		b.loop = []decode.Fault{{Place: at, Cause: fmt.Errorf(unknown, "item", l.remedy)}}
	case possible >= 0:
		b.doubt = warning.AnsibleDifference.Labelf("%s: "+unknown, b.field.Name, own[possible].Name, l.remedy)
	}
	if !b.field.Deferred() {
		s.warnOfLoop(b)
	}
}

func (s *Scope) warnOfLoop(b *binding) {
	if b.doubt != "" {
		program.PlayOf(s.host).Warn("%s", b.doubt)
	}
}

// readsOf returns the place of a field's value, and what that reads if a template of the site's is
// involved. The converter has taken care of the role's own.
func (s *Scope) readsOf(r vars.Ranked, f decode.FlatField) (at value.Place, read []vars.Access) {
	if decode.IsYAML(f.Value.Type()) || f.Assigned() {
		return at, nil
	}
	view := s.View(r) // a view computes a variable only once, so each field needs its own
	view.Observe(func(a vars.Access) { read = append(read, a) })
	n, _, _ := view.Declaration(f.Name) // it has just been bound
	_, _ = view.Final(f.Name, n)        // likewise
	if !slices.ContainsFunc(read, func(a vars.Access) bool { return a.File != s.at.File }) {
		return at, nil
	}
	return n.Place, read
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
