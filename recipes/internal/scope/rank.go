package scope

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
)

// Named is a variable that is not a field. [Fields] accepts a struct that embeds it.
type Named struct {
	Name  string
	Value reflect.Value
}

func (n Named) field() decode.FlatField { return decode.FlatField{Name: n.Name, Value: n.Value} }

// Fields returns the fields of the flat structs that some pointers lead to. Those of a later
// struct replace those of the same name.
func Fields[T any](structs ...T) (all []decode.FlatField) {
	for _, s := range structs {
		var own []decode.FlatField
		if named, ok := any(s).(interface{ field() decode.FlatField }); ok {
			own = append(own, named.field())
		} else {
			own = decode.BoundFields(reflect.Indirect(reflect.ValueOf(s)))
		}
		all = append(slices.DeleteFunc(all, func(f decode.FlatField) bool { return hasField(own, f.Name) }), own...)
	}
	return all
}

func hasField(fields []decode.FlatField, name string) bool {
	return slices.ContainsFunc(fields, func(f decode.FlatField) bool { return f.Name == name })
}

// declaration is what a field says about its variable before it is bound.
type declaration struct {
	node    value.Node
	defined bool
	written bool // it is YAML text, and not the field's Go value
}

// source is the Go file that declares variables.
type source struct {
	build context.Context
	at    value.Place // its base is the role's directory
}

func (s source) declare(f decode.FlatField) (d declaration, err error) {
	switch text := f.Written(); {
	case text != "":
		d.node, err = s.parseYAML(text, f.Value.IsZero())
		d.defined, d.written = true, true
	case f.Value.IsZero() && (isOptional(f) || decode.IsRequired(f.Field) || f.Assigned() || f.OfAnsible()):
	default:
		d.node, err = decode.Encode(f.Value, value.Node{})
		d.defined = true
	}
	if err != nil {
		err = fmt.Errorf("%s: %w", f.Name, err)
	}
	return d, err
}

// isOptional reports whether the zero value of a field is undefined.
func isOptional(f decode.FlatField) bool {
	return f.Value.Kind() == reflect.Pointer || decode.IsYAML(f.Value.Type())
}

// parseYAML parses a text once for all hosts. That of a tag is a plain scalar if it is not valid.
func (s source) parseYAML(text string, tag bool) (value.Node, error) {
	type key struct {
		text string
		at   value.Place
	}
	type parsed struct {
		node value.Node
		err  error
	}
	at := value.Place{File: s.at.File, Base: s.at.Base}
	p := program.PerBuild(s.build, key{text, at}, func() (p parsed) {
		p.node, p.err = decode.ParseYAML(text, at)
		return p
	})
	if p.err != nil && tag {
		return value.Node{Place: at, Kind: value.Text, Text: text}, nil
	}
	return p.node, p.err
}

// addTo adds the declaration to the layer that the field's tags select.
func (d declaration) addTo(r *vars.Ranked, f decode.FlatField) {
	layer := &r.Defaults
	switch {
	case !d.defined:
		return
	case f.Assigned() && decode.IsYAML(f.Value.Type()) && !f.Value.IsZero():
		layer = &r.Included
	case f.Fixed():
		layer = &r.Vars
	}
	layer.Kind, layer.Form = value.Mapping, value.Computed
	layer.Pairs = append(layer.Pairs, value.Entry{Place: d.node.Place, Key: f.Name, Value: d.node})
}

// Declared returns the defaults and the role variables that fields declare before they are bound.
// The place is that of the role's source.
func Declared(fields []decode.FlatField, at value.Place) (r vars.Ranked, err error) {
	s := source{context.Background(), at}
	for _, f := range fields {
		d, err := s.declare(f)
		if err != nil {
			return r, err
		}
		d.addTo(&r, f)
	}
	return r, nil
}

// Rank returns the variables that fields stand for at this moment. A field that is as Bind has
// left it adds only its declaration, so that templates see the variable itself.
func (s *Scope) Rank(fields []decode.FlatField) (vars.Ranked, error) {
	r := vars.Ranked{Set: &jinja.Dict{}, Locals: &jinja.Dict{}}
	var values []ownValue
	for _, f := range fields {
		own, ok, err := s.rank(&r, f)
		if err != nil {
			return r, err
		} else if ok {
			values = append(values, own)
		}
		if f.HasSecret() {
			r.Secrets = append(r.Secrets, secretsIn(f)...)
		}
	}
	for _, own := range values {
		for _, n := range appendScalars(nil, own.node) {
			if n.Secret && n.Text != "" && !slices.Contains(r.Secrets, n.Text) { // the field's type may not show it
				r.Secrets = append(r.Secrets, n.Text)
			}
		}
		s.warnOfText(own)
		v, err := s.evaluate(r, own)
		if err != nil {
			return r, fmt.Errorf("%s: %w", own.name, err)
		}
		if own.set {
			own.assign(&r, v)
		}
		if own.local {
			r.Locals.Set(own.name, v)
		}
	}
	return r, nil
}

// warnOfText cannot convert the value, since a template may use its parts: a []byte is also a []uint8.
func (s *Scope) warnOfText(own ownValue) {
	if own.textual == nil {
		return
	}
	name, seen := own.textual.String(), "a mapping of its fields"
	if own.textual.Kind() == reflect.Slice {
		name, seen = strings.Replace(name, "[]uint8", "[]byte", 1), "a list of numbers"
	}
	program.PlayOf(s.host).Warn("%s", warning.NotText.Labelf("%s: templates see a %s as %s; for its text, pass a string", own.name, name, seen))
}

// AssignedSince returns what the fields have been assigned since an earlier result of [Scope.Rank].
func (s *Scope) AssignedSince(start vars.Ranked, fields []decode.FlatField) (vars.Ranked, error) {
	now, err := s.Rank(fields)
	if err != nil {
		return vars.Ranked{}, err
	}
	changed := vars.Ranked{Set: &jinja.Dict{}, Included: now.Included, Secrets: now.Secrets}
	changed.Included.Pairs = slices.DeleteFunc(changed.Included.Pairs, func(e value.Entry) bool {
		return slices.ContainsFunc(start.Included.Pairs, func(old value.Entry) bool { return reflect.DeepEqual(e, old) })
	})
	for _, f := range fields {
		old, wasSet := start.Set.Lookup(f.Name)
		v, isSet := now.Set.Lookup(f.Name)
		if wasSet && !isSet { // it is back at the value that it was bound to
			n, _ := decode.Encode(f.Value, value.Node{}) // as in Bind
			v, _ = s.run.Plain(n)                        // it has no templates
		}
		if wasSet != isSet || !reflect.DeepEqual(v, old) {
			changed.Set.Set(f.Name, v)
		}
	}
	return changed, nil
}

// ownValue is a value from Go that takes the place of a variable's.
type ownValue struct {
	name       string
	node       value.Node
	set, local bool
	included   bool         // if set, it ranks like include_vars, and not like set_fact
	textual    reflect.Type // see [decode.Textual]
}

func (own ownValue) assign(r *vars.Ranked, v any) {
	if !own.included {
		r.Set.Set(own.name, v)
		return
	}
	r.Included.Kind, r.Included.Form = value.Mapping, value.Computed
	r.Included.Pairs = append(r.Included.Pairs, value.Entry{Key: own.name, Value: vars.Written(v)})
}

// rank adds a field's declaration, and returns its own value if that matters.
func (s *Scope) rank(r *vars.Ranked, f decode.FlatField) (own ownValue, ok bool, err error) {
	own = ownValue{name: f.Name, local: !f.Assigned()}
	b, changed := s.bindingOf(f)
	var like value.Node
	switch {
	case f.Struct == nil:
	case b != nil:
		b.addTo(r, f)
		own.included = b.isIncluded()
		if !changed && b.showsDefault() {
			own.local = true
			like = b.value
			break
		}
		if !changed && !b.opened && (b.found || !f.Assigned()) {
			return own, false, nil
		}
		like, own.set = b.value, changed || f.Assigned()
		if isOptional(f) && f.Value.IsZero() {
			return own, changed && b.written && b.node.Kind == value.Null, nil
		}
		if !changed && !b.opened { // if the role has assigned nothing, another may
			d := declaration{defined: true, node: b.left}
			d.addTo(r, f)
			return own, false, nil
		}
	default:
		d, err := s.declare(f)
		if err != nil || !d.defined || d.written || f.Fixed() {
			d.addTo(r, f)
			return own, false, err
		}
		own.set = f.Assigned()
	}
	own.node, err = decode.Encode(f.Value, like)
	if err != nil {
		return own, true, fmt.Errorf("%s: %w", f.Name, err)
	}
	own.textual = decode.Textual(f.Value)
	return own, true, nil
}

// evaluate returns a final value. It has templates only in a vars.YAML, which may read the variables so far.
func (s *Scope) evaluate(r vars.Ranked, own ownValue) (_ any, err error) {
	if own.node.HasTemplate() {
		own.node, err = s.View(r).Final(own.name, own.node)
		if err != nil {
			return nil, err
		}
	}
	return s.run.Plain(own.node) // which conceals the secrets
}

// With returns the host's variables and facts with the ranked fields, and the variables of the fields as a mapping.
func (s *Scope) With(r vars.Ranked, fields []decode.FlatField) (*vars.View, value.Node, error) {
	all := value.Node{Kind: value.Mapping, Form: value.Computed}
	view := s.View(r)
	for _, f := range fields {
		if f.OfAnsible() && f.Value.IsZero() {
			continue
		}
		n, found, err := view.Declaration(f.Name)
		if found && err == nil && f.HasSecret() { // the run that gets the mapping must know
			n, err = decode.Encode(f.Value, n)
		}
		if err != nil {
			return nil, all, err
		} else if found {
			all.Pairs = append(all.Pairs, value.Entry{Key: f.Name, Value: n})
		}
	}
	return view, all, nil
}
