package decode

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/value"
)

// A role that was converted from YAML must not see another value than the YAML did. So its fields
// refuse what a hand-written role's would convert.

// IsExact reports whether a struct has a vars.Flat with the tag `hrun:"exact"`, at any depth of embedding.
func IsExact(t reflect.Type) bool { return markerHas(t, "exact") }

// Loops returns the variables of the loops in which a port reads the field, from tags such as
// `hrun:"loop=item"`. They are complete if its vars.Flat has the tag `hrun:"loops"`.
func (f FlatField) Loops() (variables []string, complete bool) {
	for option := range strings.SplitSeq(f.Field.Tag.Get("hrun"), ",") {
		if name, ok := strings.CutPrefix(option, "loop="); ok {
			variables = append(variables, name)
		}
	}
	return variables, f.Struct != nil && markerHas(f.Struct, "loops")
}

func markerHas(t reflect.Type, option string) bool {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return false
	}
	for f := range t.Fields() {
		if isMarker(f) && HasOption(f, option) || f.Anonymous && f.Type.Kind() == reflect.Struct && markerHas(f.Type, option) {
			return true
		}
	}
	return false
}

// Conversion says what an exact field accepts besides values of its own type.
type Conversion int

// The conversions. All but the first are options of the tag hrun.
const (
	AsArgument Conversion = iota // what any module would: "80" for an int, yes for a bool, 80 for a string
	Strict                       // nothing
	AsFilter                     // a bool takes any scalar, as the filter bool does
	Split                        // a list takes text with commas, as a module does
)

func conversionOf(f reflect.StructField) Conversion {
	switch {
	case HasOption(f, "strict"):
		return Strict
	case HasOption(f, "bool"):
		return AsFilter
	case HasOption(f, "split"):
		return Split
	}
	return AsArgument
}

// Exactly says how to decode a field of a port.
type Exactly struct {
	Nullable bool // nil stands for null, and not for undefined
	Strict   bool // as if the field had that tag
}

// DecodeExactly is like [FlatField.Decode], but has a fault for every value that would become another one.
func (f FlatField) DecodeExactly(n value.Node, open Opener, how Exactly) []Fault {
	f.Value.SetZero()
	if how.Nullable && n.Typed().Kind == value.Null && n.Form != value.Omitted {
		return nil
	}
	d := decoder{variable: f.Name, resolver: open, flat: true, exact: true, conversion: conversionOf(f.Field)}
	if how.Strict {
		d.conversion = Strict
	}
	d.decode(n, f.Value, "")
	return d.faults
}

// prepared returns the node that an exact field is decoded from.
func (c Conversion) prepared(n value.Node, into reflect.Type) (value.Node, error) {
	if into.Kind() == reflect.Pointer {
		into = into.Elem()
	}
	isText := n.Kind == value.Text || n.Kind == value.Verbatim
	switch {
	case n.Form == value.Omitted:
		return n, errors.New("the Go code has no value for omit; " + advice)
	case IsYAML(into):
		return n, nil
	case c == AsFilter && into.Kind() == reflect.Bool && n.Kind < value.Vault:
		return value.Node{Place: n.Place, Kind: value.Boolean, Text: strconv.FormatBool(isTrueForFilter(n))}, nil
	case n.Kind == value.Null:
		return n, errors.New("the Go code has no value for null; " + advice)
	case c == Split && into.Kind() == reflect.Slice && isText && isPlainList(n.Text):
		return splitAtCommas(n), nil
	}
	return n, nil
}

const advice = "give it a value, or run the tasks that read it with playbook.Task"

func isTrueForFilter(n value.Node) bool {
	if n.Kind == value.Number || n.Kind == value.Boolean {
		v, _ := n.Python() // what is not valid is not true
		return v == true || v == int64(1) || v == 1.0
	}
	return slices.Contains([]string{"yes", "on", "1", "true"}, strings.ToLower(n.Text))
}

// isPlainList reports whether all modules split a text in the same way.
func isPlainList(text string) bool {
	return !strings.ContainsAny(text, " \t\n[]{}'\"") && !slices.Contains(strings.Split(text, ","), "")
}

func splitAtCommas(text value.Node) value.Node {
	list := value.Node{Place: text.Place, Kind: value.List}
	for part := range strings.SplitSeq(text.Text, ",") {
		item := text
		item.Text = part
		list.Items = append(list.Items, item)
	}
	return list
}

// decodeScalar is [decodeFlatScalar] for an exact field.
func (c Conversion) decodeScalar(n value.Node, into reflect.Value) error {
	if err := decodeFlatScalar(n, into); err != nil {
		return err
	}
	own, isBasic := map[reflect.Kind]value.Kind{reflect.Bool: value.Boolean, reflect.Int: value.Number, reflect.String: value.Text}[into.Kind()]
	given := n.Kind
	if given == value.Verbatim {
		given = value.Text
	}
	switch {
	case !isBasic:
	case c == Strict && given != own:
		return fmt.Errorf("it is %s (%q), but the Go code needs %s; -e KEY=VALUE always sets text, so use YAML or JSON", given, n.Text, own)
	case own == value.Number && !printsAs(n, into.Int()):
		return fmt.Errorf("the Go code would take %q for %d; make its field a string, or give it a plain number", n.Text, into.Int())
	case own == value.Boolean && given != own && !slices.Contains(strings.Fields("yes no on off true false 1 0"), strings.ToLower(n.Text)):
		return fmt.Errorf("%q is neither true nor false", n.Text)
	}
	return nil
}

// printsAs reports whether Jinja prints a scalar as Go prints a number.
func printsAs(n value.Node, number int64) bool {
	if n.Kind == value.Number {
		v, _ := n.Python() // what is not valid is not equal
		return v == number
	}
	return n.Text == strconv.FormatInt(number, 10)
}
