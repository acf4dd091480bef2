package decode

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/value"
)

// FlatMarker is the type of the only field of vars.Flat, which this package cannot import.
type FlatMarker struct{}

func isMarker(f reflect.StructField) bool {
	return f.Anonymous && f.Type.Kind() == reflect.Struct && f.Type.NumField() == 1 && f.Type.Field(0).Type == reflect.TypeFor[FlatMarker]()
}

// IsFlat reports whether a type is a struct that embeds vars.Flat itself.
func IsFlat(t reflect.Type) bool {
	_, flat := flatPrefix(t)
	return flat
}

// flatPrefix returns what the tag of the marker puts before the names of the variables.
func flatPrefix(t reflect.Type) (prefix string, flat bool) {
	if t == nil || t.Kind() != reflect.Struct {
		return "", false
	}
	for i := range t.NumField() {
		if f := t.Field(i); isMarker(f) {
			return f.Tag.Get("prefix"), true
		}
	}
	return "", false
}

// embedsFlat reports whether a struct is flat, or embeds one that is, at any depth.
func embedsFlat(t reflect.Type) bool {
	if t.Kind() != reflect.Struct {
		return false
	}
	for f := range t.Fields() {
		if isMarker(f) || f.Anonymous && (embedsFlat(f.Type) || pointsToFlat(f)) {
			return true
		}
	}
	return false
}

func pointsToFlat(f reflect.StructField) bool {
	return f.Anonymous && f.Type.Kind() == reflect.Pointer && IsFlat(f.Type.Elem())
}

// FlatField is a field that is a variable of its own.
type FlatField struct {
	Name   string
	Value  reflect.Value
	Struct reflect.Type // that declares the field; nil for a variable that is not a field
	Field  reflect.StructField
}

// Fixed reports whether the field has the tag `hrun:"fixed"`.
func (f FlatField) Fixed() bool { return HasOption(f.Field, "fixed") }

// Assigned reports whether the field has the tag `hrun:"assigned"`.
func (f FlatField) Assigned() bool { return HasOption(f.Field, "assigned") }

// Deferred reports whether the field has the tag `hrun:"deferred"`.
func (f FlatField) Deferred() bool { return HasOption(f.Field, "deferred") }

// OfAnsible reports whether the field is named after a fact or another of Ansible's own variables.
// The prefix of a role does not make it one.
func (f FlatField) OfAnsible() bool {
	own, _ := FieldName(f.Field)
	return own == f.Name && (strings.HasPrefix(own, "ansible_") || slices.Contains([]string{
		"inventory_hostname", "inventory_hostname_short", "inventory_dir", "inventory_file", "group_names", "groups", "hostvars",
		"playbook_dir", "play_hosts", "role_name", "role_names", "role_path",
	}, own))
}

// Written returns the field's value if that is YAML text: a vars.YAML, or the default tag of a
// zero field. Otherwise it is empty.
func (f FlatField) Written() string {
	switch {
	case f.Value.IsZero():
		return f.Field.Tag.Get("default")
	case IsYAML(f.Value.Type()):
		return f.Value.String()
	}
	return ""
}

// HasSecret reports whether the field's type has room for a secret.
func (f FlatField) HasSecret() bool { return hasSecret(f.Value.Type(), map[reflect.Type]bool{}) }

func hasSecret(t reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[t] || isSecret(t) {
		return isSecret(t)
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		return hasSecret(t.Elem(), seen)
	case reflect.Struct:
		for f := range t.Fields() {
			if f.IsExported() && hasSecret(f.Type, seen) {
				return true
			}
		}
	}
	return false
}

// FlatFields returns the fields of the flat structs in a value, which may be one itself. It looks
// into structs, but not into collections or behind pointers.
func FlatFields(v reflect.Value) []FlatField { return flatFields(v, "", false) }

// BoundFields is like [FlatFields] for a struct that is given to package vars. If that embeds a flat
// struct, its own fields are variables too.
func BoundFields(v reflect.Value) []FlatField {
	return flatFields(v, "", v.IsValid() && embedsFlat(v.Type()))
}

func flatFields(v reflect.Value, prefix string, flat bool) (all []FlatField) {
	if v.Kind() != reflect.Struct {
		return nil
	}
	if own, marked := flatPrefix(v.Type()); marked {
		prefix, flat = own, true
	}
	for f, inner := range v.Fields() {
		switch name, named := FieldName(f); {
		case !f.IsExported() && !f.Anonymous, yamlName(f) == "-", isMarker(f):
		case flat && pointsToFlat(f):
			all = append(all, flatFields(inner.Elem(), "", true)...)
		case f.Anonymous && embedsFlat(f.Type):
			all = append(all, flatFields(inner, "", flat)...)
		case !named || !flat:
			all = append(all, flatFields(inner, prefix, flat)...)
		case yamlName(f) != "":
			all = append(all, FlatField{name, inner, v.Type(), f})
		default:
			all = append(all, FlatField{prefix + name, inner, v.Type(), f})
		}
	}
	return all
}

// Opener reads a value source, and returns other nodes unchanged.
type Opener func(value.Node) (value.Node, error)

// Expand implements [Resolver] for nodes that are evaluated already.
func (Opener) Expand(_ string, n value.Node) (value.Node, error) { return n, nil }

// Open implements [Resolver].
func (open Opener) Open(n value.Node) (value.Node, error) { return open(n) }

// Decode replaces the field's value with that of its variable, whose templates are evaluated.
func (f FlatField) Decode(n value.Node, open Opener) []Fault {
	d := decoder{variable: f.Name, resolver: open, flat: true}
	target := field{name: f.Name, alias: f.Name, required: IsRequired(f.Field), value: f.Value}
	f.Value.SetZero()
	if n.Typed().Kind == value.Null && target.required {
		d.fault(n.Place, "", "", fmt.Errorf("%w, and must not be null", ErrRequired))
	} else {
		d.assign(target, n, n.Place, "")
	}
	return d.faults
}

// Unset returns the faults of a field whose variable is not set. Others returns the names that the
// user may have written instead.
func (f FlatField) Unset(others func() []string) []Fault {
	d := decoder{variable: f.Name}
	if IsRequired(f.Field) && f.Value.IsZero() {
		hint := spelling.Suggestion(spelling.Nearest(f.Name, others()))
		hint = strings.Replace(hint, "did you mean", "is it misspelled as", 1)
		if hint == "" {
			hint = fmt.Sprintf("; set it in the inventory, or with -e %s=VALUE", f.Name)
		}
		d.fault(value.Place{}, "", "", fmt.Errorf("%w, but not set%s", ErrRequired, hint))
	} else {
		d.omitted(field{value: f.Value}, value.Place{}, "")
	}
	return d.faults
}
