// Package parameter lists the parameters of a recipe, for "hrun recipes" and for the
// reference pages.
package parameter

import (
	"encoding"
	"fmt"
	"io/fs"
	"net/netip"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Parameter is a field of a recipe that an inventory can set.
type Parameter struct {
	Name    string       // full path, such as "proxy.servers[].name"
	Type    string       // in inventory terms, such as "list of strings"
	Default string       // on one line; empty if there is none
	Struct  reflect.Type // the type that declares the field
	Field   reflect.StructField
	Flat    bool // its name is that of a variable, and not of a key in the recipe's; see [Flat]
}

// List returns the parameters in declaration order, each followed by its nested ones.
func List(defaults recipes.Recipe) []Parameter {
	return fieldsOf("", reflect.Indirect(reflect.ValueOf(defaults)))
}

// Flat is like [List], for the fields of the recipe's flat structs; see package recipes/vars. It
// leaves out those that the role or Ansible sets.
func Flat(defaults recipes.Recipe) (all []Parameter) {
	for _, f := range decode.FlatFields(reflect.Indirect(reflect.ValueOf(defaults))) {
		listed := slices.ContainsFunc(all, func(p Parameter) bool { return p.Name == f.Name }) // roles may share one
		if listed || f.Fixed() || f.Assigned() || f.OfAnsible() && f.Value.IsZero() && f.Written() == "" {
			continue
		}
		rows := withNested(f.Name, f.Struct, f.Field, f.Value)
		if text := f.Written(); text != "" {
			rows[0].Default = decode.OneLine(text)
			if f.HasSecret() && !strings.HasPrefix(text, "{{") && text != "null" {
				rows[0].Default = sh.Masked
			}
		}
		all = append(all, rows...)
	}
	for i := range all {
		all[i].Flat = true
	}
	return all
}

func fieldsOf(prefix string, v reflect.Value) []Parameter {
	if v.Kind() != reflect.Struct || isText(v.Type()) || decode.IsFlat(v.Type()) {
		return nil
	}
	var all []Parameter
	for field, value := range v.Fields() {
		name, ok := inventory.ParameterName(field)
		if !ok {
			if field.Anonymous && field.IsExported() && field.Tag.Get("yaml") == "" {
				all = append(all, fieldsOf(prefix, value)...)
			}
			continue
		}
		all = append(all, withNested(prefix+name, v.Type(), field, value)...)
	}
	return all
}

// withNested returns the parameter of a field, followed by those inside it.
func withNested(name string, of reflect.Type, field reflect.StructField, value reflect.Value) []Parameter {
	own := Parameter{Name: name, Type: typeOf(field.Type), Default: defaultOf(value), Struct: of, Field: field}
	if value.Kind() == reflect.Slice {
		value, name = reflect.Zero(field.Type.Elem()), name+"[]"
	}
	return append([]Parameter{own}, fieldsOf(name+".", value)...)
}

// isText reports whether the type parses itself from a string.
func isText(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}

func typeOf(t reflect.Type) string {
	switch {
	case t == reflect.TypeFor[time.Duration]():
		return "duration"
	case t == reflect.TypeFor[fs.FileMode]():
		return "mode"
	case t == reflect.TypeFor[netip.Prefix]():
		return "CIDR"
	case t == reflect.TypeFor[netip.AddrPort]():
		return "IP:port"
	case t == reflect.TypeFor[netip.Addr]():
		return "IP"
	case decode.IsYAML(t):
		return "value"
	case isText(t):
		return strings.ToLower(t.Name())
	}
	switch t.Kind() {
	case reflect.Pointer:
		return typeOf(t.Elem())
	case reflect.String:
		return "string"
	case reflect.Bool:
		return "boolean"
	case reflect.Slice:
		return "list of " + plural(typeOf(t.Elem()))
	case reflect.Map:
		return "mapping of " + plural(typeOf(t.Elem()))
	case reflect.Struct:
		return "mapping"
	case reflect.Float32, reflect.Float64:
		return "number"
	default:
		return "integer"
	}
}

func plural(name string) string {
	noun, rest, _ := strings.Cut(name, " ")
	return strings.TrimSpace(noun + "s " + rest)
}

// defaultOf is empty for a struct, whose fields have rows of their own.
func defaultOf(v reflect.Value) string {
	if v.IsZero() && v.Kind() != reflect.Bool || v.Kind() == reflect.Struct && !isText(v.Type()) {
		return ""
	}
	return format(v)
}

// format writes a value on one line, with lists and structs in YAML's flow style.
func format(v reflect.Value) string {
	var items []string
	switch {
	case isText(v.Type()):
	case v.Kind() == reflect.Pointer && !v.IsNil():
		return format(v.Elem())
	case v.Type() == reflect.TypeFor[time.Duration]():
		return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(fmt.Sprint(v))
	case v.Type() == reflect.TypeFor[fs.FileMode]():
		mode, _ := decode.Encode(v, value.Node{})
		return mode.Text
	case decode.IsYAML(v.Type()):
		return decode.OneLine(v.String())
	case v.Kind() == reflect.Map:
		for key, item := range v.Seq2() {
			items = append(items, format(key)+": "+format(item))
		}
		slices.Sort(items)
		return "{" + strings.Join(items, ", ") + "}"
	case v.Kind() == reflect.Slice:
		for _, item := range v.Seq2() {
			items = append(items, format(item))
		}
		return "[" + strings.Join(items, ", ") + "]"
	case v.Kind() == reflect.Struct:
		for field, value := range v.Fields() {
			if name, ok := inventory.ParameterName(field); ok && !value.IsZero() {
				items = append(items, name+": "+format(value))
			}
		}
		return "{" + strings.Join(items, ", ") + "}"
	}
	text := fmt.Sprint(v.Interface())
	if strings.ContainsFunc(text, unicode.IsControl) {
		return strconv.Quote(text)
	}
	return text
}
