package jinja

import (
	"maps"
	"math/big"
	"reflect"
	"slices"
)

// Unknown stands for a value that exists but is not known yet, such as the output of a
// command in check mode. Reading one from a variable, a mapping or a list ends the
// evaluation with it as the error. Unlike [Undefined], nothing in a template catches that.
type Unknown struct {
	Cause string // the task that would have to run
}

func (u Unknown) Error() string { return "it depends on the result of " + u.Cause }

// Set adds a key, or replaces its value. Do not call it once others may read the Dict.
func (d *Dict) Set(key, value any) { d.set(key, value) }

// Delete removes a key, if it is there.
func (d *Dict) Delete(key string) {
	if _, ok := d.Lookup(key); ok {
		d.remove(key)
	}
}

// Lookup returns the value of a text key, and whether the Dict, which may be nil, has it.
func (d *Dict) Lookup(key string) (any, bool) {
	if d == nil {
		return nil, false
	}
	if i, ok := d.find(key); ok {
		return d.values[i], true
	}
	return nil, false
}

// Values returns the values in the order of the keys. Callers must not modify them.
func (d *Dict) Values() []any { return d.values }

// WithValues returns a Dict with the same keys, and one of the values for each.
func (d *Dict) WithValues(values []any) *Dict { return d.withValues(values) }

// All yields the pairs in order. The Dict may be nil.
func (d *Dict) All(yield func(key, value any) bool) {
	for i := 0; d != nil && i < len(d.keys) && yield(d.keys[i], d.values[i]); i++ {
	}
}

// String returns a value as a template prints it.
func String(v any) (text string, err error) {
	err = try(func() { text = str(v) })
	return text, err
}

// ToJSON returns what the filter to_json does without arguments.
func ToJSON(v any) (text string, err error) {
	err = try(func() { text = jsonWriter{comma: ", ", colon: ": ", ascii: true}.value(v, "") })
	return text, err
}

// FromJSON returns what the filter from_json does.
func FromJSON(text string) (v any, err error) {
	err = try(func() { v = exporter{}.value(fromJSON(text)) })
	return v, err
}

// Truth reports whether Python takes a value as true.
func Truth(v any) (ok bool, err error) {
	err = try(func() { ok = truth(v) })
	return ok, err
}

// Equal is Python's ==. Values that cannot be read are not equal.
func Equal(a, b any) (same bool) {
	return try(func() { same = equal(a, b) }) == nil && same
}

// List returns the items of a list or a tuple. Unless the list is final, they may be [Deferred].
func List(v any) ([]any, bool) { return lazySequence(v) }

// FromGo converts Go's integers, strings, slices and maps with string keys, which it sorts,
// to the values of this package. It returns everything else unchanged.
func FromGo(v any) any {
	switch v.(type) {
	case nil, Text, Tuple, Mapping:
		return v
	}
	switch r := reflect.ValueOf(v); {
	case r.CanInt():
		return r.Int()
	case r.CanUint():
		return Integer(new(big.Int).SetUint64(r.Uint()))
	case r.Kind() == reflect.String:
		return r.String()
	case r.Kind() == reflect.Slice:
		list := make([]any, r.Len())
		for i := range list {
			list[i] = FromGo(r.Index(i).Interface())
		}
		return list
	case r.Kind() == reflect.Map:
		pairs, d := map[string]any{}, &Dict{}
		for key, value := range r.Seq2() {
			pairs[key.String()] = FromGo(value.Interface())
		}
		for _, key := range slices.Sorted(maps.Keys(pairs)) {
			d.set(key, pairs[key])
		}
		return d
	}
	return v
}

// OrNone returns text, or none if it is empty.
func OrNone(text string) any {
	if text == "" {
		return nil
	}
	return text
}

// TypeName returns Python's name for the type of a value, such as "int".
func TypeName(v any) (name string) {
	if try(func() { name = pythonType(v) }) != nil {
		return "object"
	}
	return name
}

// IsFunction reports whether a name is that of a built-in function, such as range.
func IsFunction(name string) bool { return isGlobal(name) }
