// Package decode strictly decodes values into Go types, and collects all errors. The YAML
// library cannot do this: it has no snake_case, stops at the first error, and does not
// handle values from INI files or the command line.
package decode

import (
	"cmp"
	"encoding"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
)

// ErrRequired is the cause of a [Fault] for a required field that is not set.
var ErrRequired = errors.New("it is required")

// Fault is an unknown or invalid part of a value.
type Fault struct {
	Place   value.Place
	Name    string // path such as "servers[0].port"; empty for the whole value
	Nearest string // the most similar name, for an unknown key
	Cause   error  // why the value is invalid; nil if the key is unknown
}

// Resolver evaluates the templates and reads the value sources in a variable.
type Resolver interface {
	// Expand evaluates all templates in a node. The name decides whether it is secret.
	Expand(name string, n value.Node) (value.Node, error)

	// Open reads a value source, and returns other nodes unchanged.
	Open(n value.Node) (value.Node, error)
}

// Variable decodes the named variable into a settable value, and returns all faults. If there are
// none, it tells the ledger, which may be nil.
func Variable(name string, n value.Node, into reflect.Value, r Resolver, l *Ledger) []Fault {
	d := decoder{variable: name, resolver: r}
	d.decode(n, into, "")
	if l != nil && len(d.faults) == 0 {
		l.note(name, into.Type(), d.zeros)
	}
	return d.faults
}

// Into decodes into a pointer, and returns the cause of the first fault. Templates
// and value sources are errors.
func Into(n value.Node, into any) error {
	if faults := Variable("", n, reflect.ValueOf(into).Elem(), nil, nil); len(faults) > 0 {
		return faults[0].Cause
	}
	return nil
}

type decoder struct {
	variable string   // for the messages
	resolver Resolver // nil disables templates and value sources
	faults   []Fault
	zeros    []fieldID // the fields that were set to zero

	// flat selects the rules for the variables of a role: the templates are evaluated already, null
	// is the zero value, and text is what Jinja would print.
	flat bool

	exact      bool       // see [FlatField.DecodeExactly]
	conversion Conversion // of the field that is being decoded
}

func (d *decoder) fault(at value.Place, name, nearest string, cause error) {
	d.faults = append(d.faults, Fault{Place: at, Name: name, Nearest: nearest, Cause: cause})
}

// evaluated evaluates the templates of a node, and reports whether that worked. It leaves
// those inside lists and mappings for later, so that errors name their parameter.
func (d *decoder) evaluated(n value.Node, into reflect.Value, name string) (value.Node, bool) {
	if d.flat {
		return n.Typed(), true
	}
	if d.resolver == nil || n.Kind != value.Text && !n.IsSource() && into.Kind() != reflect.Interface {
		return n, true
	}
	n, err := d.resolver.Expand(secret.InnerName(d.variable, cmp.Or(name, d.variable)), n)
	if err != nil {
		d.fault(n.Place, name, "", err)
	}
	return n, err == nil
}

// decode fills into, which must be settable. Null leaves it unchanged.
func (d *decoder) decode(n value.Node, into reflect.Value, name string) {
	n, ok := d.evaluated(n, into, name)
	if !ok {
		return
	}
	if d.exact {
		var err error
		n, err = d.conversion.prepared(n, into.Type())
		if err != nil {
			d.fault(n.Place, name, "", err)
			return
		}
	}
	if d.flat && IsYAML(into.Type()) {
		into.SetString(flowYAML(n))
		return
	}
	if n.Kind == value.Null && !d.exact {
		d.omitted(field{value: into}, n.Place, name)
		return
	}
	if into.Kind() == reflect.Pointer {
		value := reflect.New(into.Type().Elem())
		d.decode(n, value.Elem(), name)
		into.Set(value)
		return
	}
	_, isText := into.Addr().Interface().(encoding.TextUnmarshaler)
	if !isText {
		switch into.Kind() {
		case reflect.Struct, reflect.Map, reflect.Slice:
			if !d.exact {
				n = n.Structured()
			}
		}
		switch into.Kind() {
		case reflect.Struct:
			d.decodeStruct(n, into, name)
			return
		case reflect.Map:
			d.decodeMap(n, into, name)
			return
		case reflect.Slice:
			d.decodeSlice(n, into, name)
			return
		case reflect.Interface:
			if into.NumMethod() == 0 {
				if value := withoutOmitted(n).Plain(name, false); value != nil {
					into.Set(reflect.ValueOf(value))
				}
				return
			}
		}
	}
	given := n
	if d.resolver != nil {
		var err error
		if n, err = d.resolver.Open(given); err != nil {
			d.fault(given.Place, name, "", err)
			return
		}
	}
	scalar := decodeScalar
	if d.exact {
		scalar = d.conversion.decodeScalar
	} else if d.flat {
		scalar = decodeFlatScalar
	}
	if err := scalar(n, into); err != nil {
		if (n.Secret || n.Place.Sealed || secret.IsName(name) || secret.IsName(d.variable)) && n.Kind < value.List && err != value.ErrVault && err != value.ErrTemplate {
			err = ErrSecretValue
		}
		d.fault(n.Place, name, "", err)
	}
}

// ErrSecretValue replaces an error that would quote a secret.
var ErrSecretValue = errors.New("invalid value (not shown because it may be secret)")

func (d *decoder) decodeStruct(n value.Node, into reflect.Value, name string) {
	if n.Kind != value.Mapping {
		d.mismatch(n, value.Mapping, name)
		return
	}
	fields := fieldsOf(into)
	given := make([]bool, len(fields))
	rest := restOf(into)
	keeps := rest != nil && d.flat
	if keeps {
		rest.mapping = &n
	}
	for _, e := range n.Pairs {
		i := fieldNamed(fields, e.Key)
		if i < 0 && keeps {
			continue
		} else if i < 0 {
			d.fault(e.Place, join(name, e.Key), nearestField(e.Key, fields), nil)
		} else if val, ok := d.evaluated(e.Value, fields[i].value, join(name, e.Key)); !ok {
			given[i] = true
		} else if val.Kind != value.Null || d.exact || d.flat && IsYAML(fields[i].value.Type()) {
			given[i] = true
			fields[i].required = fields[i].required && !keeps // in a role's data, empty text is a value like any other
			d.assign(fields[i], val, e.Place, join(name, e.Key))
		}
	}
	for i, f := range fields {
		if !given[i] {
			d.omitted(f, n.Place, join(name, f.name))
		}
	}
}

// assign decodes the value that a field was given at some place.
func (d *decoder) assign(f field, n value.Node, at value.Place, name string) {
	faults, outer := len(d.faults), d.conversion
	d.conversion = f.conversion
	d.decode(n, f.value, name)
	d.conversion = outer
	if f.value.IsZero() {
		d.zeros = append(d.zeros, fieldID{f.of, f.name})
	}
	if f.required && f.isEmptyText() && len(d.faults) == faults { // as from an unset environment variable
		d.fault(at, name, "", fmt.Errorf("%w, and must not be empty", ErrRequired))
	}
}

// omitted reports a required field that was not set, or the required fields inside it.
func (d *decoder) omitted(f field, at value.Place, name string) {
	switch {
	case f.required && f.value.IsZero():
		d.fault(at, name, "", d.required(name))
	case f.value.Kind() == reflect.Struct:
		for _, inner := range fieldsOf(f.value) {
			d.omitted(inner, at, join(name, inner.name))
		}
	}
}

// required returns the error for a missing parameter, which says where to set it.
func (d *decoder) required(name string) error {
	if strings.Contains(name, "[") {
		return fmt.Errorf("%w in every item", ErrRequired)
	}
	path := join(d.variable, name)
	return fmt.Errorf(`%w; set it under "all: vars: %s:" in the inventory, or with -e %s=VALUE`, ErrRequired, strings.ReplaceAll(path, ".", ": "), path)
}

// mismatch reports a value that should be a list or a mapping.
func (d *decoder) mismatch(n value.Node, want value.Kind, name string) {
	err := fmt.Errorf("must be %s, not %s", want, n.Kind)
	if n.Place.File == value.CommandLine && n.Kind == value.Text && !strings.Contains(name, "[") {
		path, example := strings.TrimSuffix(d.variable+"."+name, "."), "{…}"
		if want == value.List {
			example = "[a, b]"
		}
		if path != "" {
			err = fmt.Errorf("%w: KEY=VALUE always sets a string; pass %s as -e '{%q: %s}'", err, want, path, example)
		}
	}
	d.fault(n.Place, name, "", err)
}

func (d *decoder) decodeMap(n value.Node, into reflect.Value, name string) {
	if n.Kind != value.Mapping {
		d.mismatch(n, value.Mapping, name)
		return
	}
	filled := reflect.MakeMapWithSize(into.Type(), len(n.Pairs))
	for _, e := range n.Pairs {
		key, val := reflect.New(into.Type().Key()).Elem(), reflect.New(into.Type().Elem()).Elem()
		d.decode(value.Node{Place: e.Place, Kind: value.Verbatim, Text: e.Key}, key, join(name, e.Key))
		if d.decodeItem(e.Value, val, join(name, e.Key)) {
			filled.SetMapIndex(key, val)
		}
	}
	into.Set(filled)
}

func (d *decoder) decodeSlice(n value.Node, into reflect.Value, name string) {
	if n.Kind != value.List {
		d.mismatch(n, value.List, name)
		return
	}
	filled := reflect.MakeSlice(into.Type(), len(n.Items), len(n.Items))
	kept := 0
	for i, item := range n.Items {
		if d.decodeItem(item, filled.Index(kept), fmt.Sprintf("%s[%d]", name, i)) {
			kept++
		}
	}
	into.Set(filled.Slice3(0, kept, kept))
}

// decodeItem decodes a value of a list or a map. It reports false for omit, which leaves the item out.
func (d *decoder) decodeItem(n value.Node, into reflect.Value, name string) (kept bool) {
	n, ok := d.evaluated(n, into, name)
	if isOmitted(n) && !d.exact {
		return false
	}
	if ok {
		d.decode(n, into, name)
	}
	return true
}

func isOmitted(n value.Node) bool { return n.Form == value.Omitted }

// withoutOmitted returns an evaluated node without the items and keys that are omit, at any depth.
func withoutOmitted(n value.Node) value.Node {
	n.Items = slices.DeleteFunc(slices.Clone(n.Items), isOmitted)
	for i, item := range n.Items {
		n.Items[i] = withoutOmitted(item)
	}
	n.Pairs = slices.DeleteFunc(slices.Clone(n.Pairs), func(e value.Entry) bool { return isOmitted(e.Value) })
	for i, e := range n.Pairs {
		n.Pairs[i].Value = withoutOmitted(e.Value)
	}
	return n
}

func join(outer, inner string) string {
	if outer == "" {
		return inner
	}
	return outer + "." + inner
}
