package jinja

import (
	"maps"
	"math"
	"slices"
	"strings"
)

// Text is a string that stays one even if it spells a list, such as the result of to_json.
type Text string

// Tuple is a Python tuple.
type Tuple []any

// view is the result of range, keys, values or items, which is not quite a list.
type view []any

// Omit is the value of Ansible's variable omit, which leaves a parameter unset.
type Omit struct{}

// Undefined stands for a value that does not exist, and is the error of using it.
type Undefined struct {
	Reason string // empty for a key that a Mapping does not have

	blank    bool   // from an "if" without "else", which prints as nothing
	variable string // that is not set
}

func (u Undefined) Error() string { return u.Reason }

// Variable returns the name of the variable that is not set, or "" if something else is missing.
func (u Undefined) Variable() string { return u.variable }

// Mapping is a Python dictionary, whose values may be computed on demand.
type Mapping interface {
	// Keys returns the keys in order.
	Keys() ([]any, error)

	// Get returns the value of a key, or the zero [Undefined].
	Get(key any) (any, error)
}

// Placeholder is a Mapping that stands for a string when it is used as text.
type Placeholder interface {
	Mapping
	Text() (string, error)
}

// Dict is a Mapping that keeps the order of its keys. The zero value is empty.
type Dict struct {
	keys, values []any
	index        map[any]int // of the keys that shared lacks
	shared       map[any]int // of the first keys; copies have it too, so it never changes
}

// find returns the position of a key that [hashKey] has returned.
func (d *Dict) find(key any) (int, bool) {
	if i, ok := d.index[key]; ok || d.shared == nil {
		return i, ok
	}
	i, ok := d.shared[key]
	return i, ok
}

// withValues returns a Dict with the same keys. It hashes few of them, since a loop that adds one
// key at a time makes a copy for each.
func (d *Dict) withValues(values []any) *Dict {
	const mostUnshared = 32
	c := &Dict{keys: slices.Clip(d.keys), values: values, shared: d.shared}
	if len(d.index) <= mostUnshared {
		c.index = maps.Clone(d.index)
		return c
	}
	c.shared = d.wholeIndex()
	return c
}

func (d *Dict) wholeIndex() map[any]int {
	if d.shared == nil {
		return maps.Clone(d.index)
	}
	all := maps.Clone(d.shared)
	maps.Copy(all, d.index)
	return all
}

func DictOf(pairs ...any) *Dict {
	d := &Dict{}
	for i := 0; i < len(pairs); i += 2 {
		d.set(pairs[i], pairs[i+1])
	}
	return d
}

func (d *Dict) Keys() ([]any, error) { return d.keys, nil }

func (d *Dict) Get(key any) (any, error) {
	if i, ok := d.find(hashKey(key)); ok {
		return d.values[i], nil
	}
	return Undefined{}, nil
}

func (d *Dict) set(key, value any) {
	if isNaN(key) { // it could never be found again
		key = "nan"
	}
	if i, ok := d.find(hashKey(key)); ok {
		d.values[i] = value
		return
	}
	if d.index == nil {
		d.index = map[any]int{}
	}
	d.index[hashKey(key)] = len(d.keys)
	d.keys, d.values = append(d.keys, plain(key)), append(d.values, value)
}

// remove deletes a key that the Dict has.
func (d *Dict) remove(key any) {
	if d.shared != nil {
		d.index, d.shared = d.wholeIndex(), nil
	}
	at := d.index[hashKey(key)]
	delete(d.index, hashKey(key))
	d.keys, d.values = slices.Concat(d.keys[:at], d.keys[at+1:]), slices.Delete(d.values, at, at+1) // a loop may hold the keys
	for i := at; i < len(d.keys); i++ {
		d.index[hashKey(d.keys[i])] = i
	}
}

// SameKey reports whether two scalars are the same key. In Python, 1, 1.0 and True are.
func SameKey(a, b any) bool { return hashKey(a) == hashKey(b) }

func hashKey(key any) any {
	if is[string](key) {
		return key
	}
	switch k := numeric(defined(key)).(type) {
	case nil, string, int64, BigInt:
		return k
	case float64:
		if k == math.Trunc(k) && isFinite(k) {
			return wholePart(k)
		}
		return k
	}
	panic(failf("%s cannot be a key", describe(key)))
}

func keysOf(m Mapping) []any {
	keys, err := m.Keys()
	check(err)
	return keys
}

func get(m Mapping, key any) any {
	if !is[string](key) {
		key = hashKey(key)
	}
	value, err := m.Get(key)
	if err != nil && isUndefined(err) {
		return Undefined{Reason: err.Error()}
	}
	check(err)
	return known(value)
}

// known evaluates a [Deferred], and ends the evaluation if a value is [Unknown].
func known(v any) any {
	switch v := v.(type) {
	case Unknown:
		check(v)
	case Deferred:
		return known(must(v.Value()))
	}
	return v
}

func isBlank(v any) bool {
	u, ok := v.(Undefined)
	return ok && u.blank
}

func isMissing(v any) bool { return v == Undefined{} }

func is[T any](v any) bool {
	_, ok := v.(T)
	return ok
}

// as returns a value that must have a certain type.
func as[T any](v any) T {
	t, ok := defined(v).(T)
	if !ok {
		want := "a mapping" // the only interface, whose zero value is nil
		if any(t) != nil {
			want = describe(t)
		}
		panic(mismatchf("expected %s, not %s", want, describe(v)))
	}
	return t
}

// plain turns a Text into a string.
func plain(v any) any {
	if t, ok := v.(Text); ok {
		return string(t)
	}
	return known(v)
}

// defined is like plain, but fails if there is no value.
func defined(v any) any {
	switch u, ok := v.(Undefined); {
	case u.blank:
		panic(failf(`an "if" without "else" has no value`))
	case ok:
		check(u)
	}
	return plain(v)
}

// requireDefined fails if any part of a value is undefined.
func requireDefined(v any) {
	inner, _ := sequence(defined(v))
	if d, ok := v.(*Dict); ok {
		inner = d.values
	}
	for _, item := range inner {
		if is[view](item) {
			check(errView)
		}
		requireDefined(item)
	}
}

// numeric turns a boolean into the integer that it is in Python.
func numeric(v any) any {
	switch v {
	case true:
		return int64(1)
	case false:
		return int64(0)
	}
	return v
}

// sequence returns the items of a list, a tuple or a view.
func sequence(v any) ([]any, bool) {
	all, ok := lazySequence(v)
	return forced(all), ok
}

// lazySequence is like sequence, but items may be [Deferred].
func lazySequence(v any) ([]any, bool) {
	switch v := v.(type) {
	case []any:
		return v, true
	case Tuple:
		return v, true
	case view:
		return v, true
	}
	return nil, false
}

// items returns what a loop over the value visits.
func items(v any) []any {
	if isBlank(v) {
		return nil
	}
	switch v := defined(v).(type) {
	case string:
		reserve(int64(len(v)), valueBytes)
		return listOf(strings.Split(v, ""))
	case Mapping:
		return keysOf(v)
	}
	if all, ok := sequence(v); ok {
		for _, item := range all {
			known(item)
		}
		return all
	}
	panic(mismatchf("expected a list, but this '%s' object is not iterable", pythonType(v)))
}

func mapped[T, U any](all []T, f func(T) U) []U {
	out := make([]U, len(all))
	for i, item := range all {
		out[i] = f(item)
	}
	return out
}

func listOf(all []string) []any { return mapped(all, func(s string) any { return s }) }

func truth(v any) bool {
	if isBlank(v) {
		return false
	}
	switch v := defined(v).(type) {
	case nil:
		return false
	case bool:
		return v
	case []any:
		return len(v) > 0
	case *list:
		return len(v.items) > 0
	case timedelta:
		return v != 0
	case Omit, BigInt, object:
		return true
	case int64:
		return v != 0
	case float64:
		return v != 0
	case string:
		return v != ""
	}
	return len(items(v)) > 0
}

// describe names the type of a value for an error.
func describe(v any) string {
	switch v := plain(v).(type) {
	case object:
		return v.describe()
	case nil:
		return "none"
	case bool:
		return "a boolean"
	case int64:
		return "an integer"
	case BigInt:
		return "an integer beyond 64 bits"
	case float64:
		return "a float"
	case string:
		return "text"
	case []any, *list:
		return "a list"
	case Tuple:
		return "a tuple"
	case view:
		return "an iterator"
	case Mapping:
		return "a mapping"
	case Omit:
		return "omit"
	}
	return "an undefined value"
}
