package decode

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/hrun-dev/hrun/internal/spelling"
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

// FlatField is a field that is a variable of its own.
type FlatField struct {
	Name   string
	Value  reflect.Value
	Struct reflect.Type // that declares the field
	Field  reflect.StructField
}

// FlatFields returns the fields of the flat structs in a value, which may be one itself. It looks
// into structs, but not into collections or behind pointers.
func FlatFields(v reflect.Value) []FlatField { return flatFields(v, "", false) }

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

// Decode sets the field from its variable, which is null if it is not set. Others returns the
// names that the user may have written instead.
func (f FlatField) Decode(n value.Node, r Resolver, others func() []string) []Fault {
	d := decoder{variable: f.Name, resolver: r}
	target := field{f.Name, f.Name, IsRequired(f.Field), f.Value}
	n, ok := d.evaluated(n, f.Value, "")
	switch {
	case !ok:
	case n.Kind != value.Null:
		d.assign(target, n, n.Place, "")
	case target.required && f.Value.IsZero():
		hint := spelling.Suggestion(spelling.Nearest(f.Name, others()))
		if hint = strings.Replace(hint, "did you mean", "is it misspelled as", 1); hint == "" {
			hint = fmt.Sprintf("; set it in the inventory, or with -e %s=VALUE", f.Name)
		}
		d.fault(n.Place, "", "", fmt.Errorf("%w, but not set%s", ErrRequired, hint))
	default:
		d.omitted(target, n.Place, "")
	}
	return d.faults
}
