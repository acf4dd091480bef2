package scope

import (
	"errors"
	"fmt"
	"reflect"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/recipes/internal/portsource"
)

// port says whether an evaluation is for a role that was converted from YAML. Its zero value is for
// one that was written in Go.
type port struct {
	exact bool
	old   *portsource.Source // nil unless it is from before the tag `hrun:"exact"`
}

// For names the structs of an evaluation. It follows [Scope.From].
func For[T any](s *Scope, structs ...T) {
	for _, one := range structs {
		s.exact = s.exact || decode.IsExact(reflect.TypeOf(one))
	}
	if !s.exact {
		s.old = portsource.In(s.build, s.at.Base)
		s.exact = s.old != nil
	}
}

// decode sets a field from the evaluated value of its binding.
func (s *Scope) decode(b *binding, open decode.Opener) []decode.Fault {
	f := b.field
	how := decode.Exactly{Nullable: b.isNullable()}
	switch {
	case !s.exact:
		return f.Decode(b.value, open)
	case s.old != nil && !s.old.Reads(f.Field.Name):
		f.Decode(b.value, open) // templates see the variable itself, whatever its type
		return nil
	case s.old != nil:
		how.Strict = f.Value.Kind() == reflect.Bool && s.old.ChoosesBy(f.Field.Name)
	}
	faults := f.DecodeExactly(b.value, open, how)
	b.inexact = faults != nil
	isTextForFalse := f.Value.Kind() == reflect.Bool && !f.Value.Bool() && (b.value.Kind == value.Text || b.value.Kind == value.Verbatim)
	if s.old != nil && faults == nil && isTextForFalse {
		program.PlayOf(s.host).Warn("%s", warning.AnsibleDifference.Labelf("%s is text, which the Go code in %s takes for false, even where "+
			"Jinja took it for true; convert the role again", f.Name, s.at.Base))
	}
	return faults
}

// isNullable reports whether the field's default is null, so that its role expects that.
func (b *binding) isNullable() bool { return b.written && b.node.Kind == value.Null }

// isIncluded reports whether the role's assignments to the field were converted from include_vars.
func (b *binding) isIncluded() bool { return b.old != nil && b.old.Includes(b.field.Field.Name) }

// Need returns the faults that [Scope.Bind] has kept for deferred fields.
func (s *Scope) Need(names []string) error {
	var faults []error
	for _, name := range names {
		bound := s.bindings[name]
		if len(bound) == 0 {
			return fmt.Errorf("vars.Need: no field with a Go type is bound to %s", name)
		}
		b := bound[len(bound)-1]
		s.warnOfLoop(b)
		faults = append(faults, b.deferred...)
	}
	return errors.Join(faults...)
}

// Assigned returns what the fields give the rest of a play at this moment. Ended says that the role has
// returned without an error.
func (s *Scope) Assigned(fields []decode.FlatField, ended bool) (vars.Ranked, error) {
	r, err := s.Rank(fields)
	if err != nil || !ended {
		return r, err
	}
	for _, f := range fields {
		b, changed := s.bindingOf(f)
		if b == nil || b.old == nil || changed {
			continue
		}
		// The converter has used a pointer for whatever may stay unassigned.
		if f.Assigned() && !isOptional(f) {
			n, _ := decode.Encode(f.Value, b.value) // as in Bind
			v, _ := s.run.Plain(n)                  // it has no templates
			ownValue{name: f.Name, included: b.isIncluded()}.assign(&r, v)
		}
	}
	return r, s.outdated(r, fields)
}

// outdated returns an error for each field of an old port whose variable is a template of the site's
// that reads what the role has assigned. Go has then used a value that the YAML never had.
func (s *Scope) outdated(r vars.Ranked, fields []decode.FlatField) error {
	var faults []error
	for _, f := range fields {
		b, changed := s.bindingOf(f)
		if b == nil || b.old == nil || changed || f.Assigned() || !b.old.Reads(f.Field.Name) {
			continue
		}
		before := s.View(vars.Ranked{Defaults: r.Defaults, Vars: r.Vars})
		n, _, _ := before.Declaration(f.Name) // Bind has reported its errors
		if !n.HasTemplate() || reflect.DeepEqual(n, b.node) {
			continue
		}
		was, _ := before.Final(f.Name, n)
		now, _ := s.View(r).Final(f.Name, n)
		if was.Same(b.value) && !now.Same(b.value) {
			cause := errors.New("its template reads a variable that the Go code assigns after it has evaluated this one; convert the role again")
			faults = append(faults, b.errors([]decode.Fault{{Place: n.Place, Cause: cause}})...)
		}
	}
	return errors.Join(faults...)
}
