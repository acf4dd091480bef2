package inventory

import (
	"cmp"
	"encoding"
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"
)

// decoder strictly decodes nodes into Go values and collects all errors. The YAML
// library cannot do this: it has no snake_case, stops at the first error, and does not
// handle values from INI files or the command line.
type decoder struct {
	variable string // for the messages
	host     *Host  // nil disables templates and value sources
	faults   []error
}

// decodeNode decodes a value for which only the cause of a failure matters.
func decodeNode(n node, into any) error {
	d := decoder{}
	d.decode(n, reflect.ValueOf(into).Elem(), "")
	var fault *ParameterError
	if err := errors.Join(d.faults...); errors.As(err, &fault) && fault.Cause != nil {
		return fault.Cause
	}
	return nil
}

func (d *decoder) fault(at place, name, nearest string, cause error) {
	d.faults = append(d.faults, &ParameterError{File: at.file, Line: at.line, Variable: d.variable, Name: name, Nearest: nearest, Cause: cause})
}

// evaluated evaluates the templates of a node, and reports whether that worked. It leaves
// those inside lists and mappings for later, so that errors name their parameter.
func (d *decoder) evaluated(n node, into reflect.Value, name string) (node, bool) {
	if d.host == nil || n.kind != text && !n.isSource() && into.Kind() != reflect.Interface {
		return n, true
	}
	n, err := d.host.expand(secretIn(d.variable, cmp.Or(name, d.variable)), n)
	if err != nil {
		d.fault(n.place, name, "", err)
	}
	return n, err == nil
}

// decode fills into, which must be settable. Null leaves it unchanged.
func (d *decoder) decode(n node, into reflect.Value, name string) {
	n, ok := d.evaluated(n, into, name)
	if !ok {
		return
	}
	if n.kind == null {
		d.omitted(field{value: into}, n.place, name)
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
			n = n.structured()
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
				if value := n.plain(name, false); value != nil {
					into.Set(reflect.ValueOf(value))
				}
				return
			}
		}
	}
	given := n
	if d.host != nil {
		var err error
		if n, err = d.host.keeper().open(given); err != nil {
			d.fault(given.place, name, "", err)
			return
		}
	}
	if err := decodeScalar(n, into); err != nil {
		if (n.secret || n.place.sealed || isSecret(name) || isSecret(d.variable)) && n.kind < list && err != errVault && err != errTemplate {
			err = errSecretValue
		}
		d.fault(n.place, name, "", err)
	}
}

var errSecretValue = errors.New("invalid value (not shown because it may be secret)")

func (d *decoder) decodeStruct(n node, into reflect.Value, name string) {
	if n.kind != mapping {
		d.mismatch(n, mapping, name)
		return
	}
	fields := fieldsOf(into)
	given := make([]bool, len(fields))
	for _, e := range n.pairs {
		i := fieldNamed(fields, e.key)
		if i < 0 {
			d.fault(e.place, join(name, e.key), nearestField(e.key, fields), nil)
		} else if value, ok := d.evaluated(e.value, fields[i].value, join(name, e.key)); !ok {
			given[i] = true
		} else if value.kind != null {
			given[i] = true
			faults := len(d.faults)
			d.decode(value, fields[i].value, join(name, e.key))
			if fields[i].required && fields[i].isEmptyText() && len(d.faults) == faults { // as from an unset environment variable
				d.fault(e.place, join(name, e.key), "", fmt.Errorf("%w, and must not be empty", ErrRequired))
			}
		}
	}
	for i, f := range fields {
		if !given[i] {
			d.omitted(f, n.place, join(name, f.name))
		}
	}
}

// omitted reports a required field that was not set, or the required fields inside it.
func (d *decoder) omitted(f field, at place, name string) {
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
func (d *decoder) mismatch(n node, want kind, name string) {
	err := fmt.Errorf("must be %s, not %s", want, n.kind)
	if n.place.file == extraSource && n.kind == text && !strings.Contains(name, "[") {
		path, example := strings.TrimSuffix(d.variable+"."+name, "."), "{…}"
		if want == list {
			example = "[a, b]"
		}
		if path != "" {
			err = fmt.Errorf("%w: KEY=VALUE always sets a string; pass %s as -e '{%q: %s}'", err, want, path, example)
		}
	}
	d.fault(n.place, name, "", err)
}

func (d *decoder) decodeMap(n node, into reflect.Value, name string) {
	if n.kind != mapping {
		d.mismatch(n, mapping, name)
		return
	}
	filled := reflect.MakeMapWithSize(into.Type(), len(n.pairs))
	for _, e := range n.pairs {
		key, value := reflect.New(into.Type().Key()).Elem(), reflect.New(into.Type().Elem()).Elem()
		d.decode(node{place: e.place, kind: verbatim, text: e.key}, key, join(name, e.key))
		d.decode(e.value, value, join(name, e.key))
		filled.SetMapIndex(key, value)
	}
	into.Set(filled)
}

func (d *decoder) decodeSlice(n node, into reflect.Value, name string) {
	if n.kind != list {
		d.mismatch(n, list, name)
		return
	}
	filled := reflect.MakeSlice(into.Type(), len(n.items), len(n.items))
	for i, item := range n.items {
		d.decode(item, filled.Index(i), fmt.Sprintf("%s[%d]", name, i))
	}
	into.Set(filled)
}

// decodeScalar decodes a scalar from its original text.
func decodeScalar(n node, into reflect.Value) error {
	s, err := n.scalar()
	if err != nil {
		return err
	}
	switch target := into.Addr().Interface().(type) {
	case encoding.TextUnmarshaler:
		if err := target.UnmarshalText([]byte(s)); err != nil {
			return textFault(s, into, err)
		}
		return nil
	case *time.Duration:
		if *target, err = time.ParseDuration(s); err != nil {
			return fmt.Errorf("%q is not a duration, such as 20s or 1m30s", s)
		}
		return nil
	}
	base, digits := 10, strings.TrimSpace(n.digits())
	if n.kind == number {
		base = 0 // 0644 and 0x1f, as YAML and Python read them
		if whole, fraction, ok := strings.Cut(digits, "."); ok && whole != "" && strings.Trim(fraction, "0") == "" {
			base, digits = 10, whole // 22.0, as some programs write all numbers in JSON
		}
	}
	switch into.Kind() {
	case reflect.String:
		into.SetString(s)
	case reflect.Bool:
		b, ok := parseBool(s)
		if !ok {
			return fmt.Errorf("%q is neither true nor false", s)
		}
		into.SetBool(b)
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		i, err := strconv.ParseInt(digits, base, into.Type().Bits())
		if err != nil {
			return numberFault(s, "an integer", err)
		}
		into.SetInt(i)
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		u, err := strconv.ParseUint(digits, base, into.Type().Bits())
		if err != nil {
			return numberFault(s, "a non-negative integer", err)
		}
		into.SetUint(u)
	case reflect.Float32, reflect.Float64:
		f, err := strconv.ParseFloat(digits, into.Type().Bits())
		if err != nil {
			return numberFault(s, "a number", err)
		}
		into.SetFloat(f)
	default:
		return fmt.Errorf("a %s cannot be set from an inventory", into.Type())
	}
	return nil
}

func numberFault(s, want string, err error) error {
	if errors.Is(err, strconv.ErrRange) {
		return fmt.Errorf("%s is out of range", s)
	}
	return fmt.Errorf("%q is not %s", s, want)
}

func join(outer, inner string) string {
	if outer == "" {
		return inner
	}
	return outer + "." + inner
}
