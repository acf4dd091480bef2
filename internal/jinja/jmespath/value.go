package jmespath

import (
	"cmp"
	"encoding/json"
	"math/big"
	"slices"
	"strings"
)

// Object is a JSON object whose fields have an order.
type Object interface {
	Names() []string
	Field(name string) any // nil if there is none
}

// record is an object that a query builds.
type record struct {
	names  []string
	fields map[string]any
}

func (r *record) Names() []string       { return r.names }
func (r *record) Field(name string) any { return r.fields[name] }

func (r *record) set(name string, v any) {
	if r.fields == nil {
		r.fields = map[string]any{}
	}
	if _, has := r.fields[name]; !has {
		r.names = append(r.names, name)
	}
	r.fields[name] = v
}

// decode reads a value from valid JSON.
func decode(d *json.Decoder) any {
	t, _ := d.Token()
	if n, ok := t.(json.Number); ok {
		return toNumber(n.String())
	}
	if _, ok := t.(json.Delim); !ok {
		return t
	}
	all := []any{}
	for d.More() {
		all = append(all, decode(d))
	}
	if end, _ := d.Token(); end == json.Delim(']') {
		return all
	}
	r := &record{}
	for pair := range slices.Chunk(all, 2) {
		r.set(pair[0].(string), pair[1])
	}
	return r
}

func each[T any](all []T, f func(T) any) []any {
	out := make([]any, len(all))
	for i, item := range all {
		out[i] = f(item)
	}
	return out
}

func then(first, second expression) expression { return func(v any) any { return second(first(v)) } }

// ofList is null for anything but a list.
func ofList(f func([]any) any) expression {
	return func(v any) any {
		if all, ok := v.([]any); ok {
			return f(all)
		}
		return nil
	}
}

func project(list, item expression) expression {
	return then(list, ofList(func(all []any) any {
		return slices.DeleteFunc(each(all, item), func(v any) bool { return v == nil })
	}))
}

func filter(condition expression) expression {
	return ofList(func(all []any) any {
		return slices.DeleteFunc(slices.Clone(all), func(v any) bool { return !truth(condition(v)) })
	})
}

func index(i int) expression {
	return ofList(func(all []any) any {
		if n := len(all); i >= -n && i < n {
			return all[(i+n)%n]
		}
		return nil
	})
}

func slice(bounds [3]*int) expression {
	return ofList(func(all []any) any {
		n, step, out := len(all), *cmp.Or(bounds[2], new(1)), []any{}
		if step == 0 {
			panic(fault("the step of a slice is zero"))
		}
		ends := [2]int{0, n}
		step = max(-n-1, min(step, n+1))
		if step < 0 {
			ends = [2]int{n - 1, -1}
		}
		low, high := min(ends[0], ends[1]), max(ends[0], ends[1])
		for i, given := range bounds[:2] {
			if given != nil && *given < 0 {
				ends[i] = max(low, *given+n)
			} else if given != nil {
				ends[i] = min(high, *given)
			}
		}
		for i := ends[0]; (ends[1]-i)*step > 0; i += step {
			out = append(out, all[i])
		}
		return out
	})
}

func listOf(items []expression) expression {
	return func(v any) any {
		if v == nil {
			return nil
		}
		return each(items, func(e expression) any { return e(v) })
	}
}

func values(v any) any {
	if o, ok := v.(Object); ok {
		return each(o.Names(), o.Field)
	}
	return nil
}

func flatten(v any) any {
	return ofList(func(all []any) any {
		flat := []any{}
		for _, item := range all {
			if inner, ok := item.([]any); ok {
				flat = append(flat, inner...)
			} else {
				flat = append(flat, item)
			}
		}
		if len(flat) > 1<<22 { // [@,@][] doubles a list
			panic(fault("the result is too large"))
		}
		return flat
	})(v)
}

func truth(v any) bool {
	switch v := v.(type) {
	case []any:
		return len(v) > 0
	case Object:
		return len(v.Names()) > 0
	}
	return v != nil && v != false && v != ""
}

func typeOf(v any) string {
	switch v.(type) {
	case bool:
		return "boolean"
	case int64, float64, json.Number:
		return "number"
	case string:
		return "string"
	case []any:
		return "array"
	case Object:
		return "object"
	case expression:
		return "expression"
	}
	return "null"
}

func float(v any) float64 {
	if i, ok := v.(int64); ok {
		return float64(i)
	}
	if n, ok := v.(json.Number); ok {
		f, _ := n.Float64() // infinite if it is too large
		return f
	}
	return as[float64](v)
}

// integer returns a copy of an integer of any size, if the value is one.
func integer(v any) (*big.Int, bool) {
	switch v := v.(type) {
	case int64:
		return big.NewInt(v), true
	case json.Number:
		return new(big.Int).SetString(string(v), 10)
	}
	return nil, false
}

// narrowed is the opposite of integer.
func narrowed(i *big.Int) any {
	if i.IsInt64() {
		return i.Int64()
	}
	return json.Number(i.String())
}

// order compares two numbers or two strings.
func order(a, b any) int {
	if i, ok := integer(a); ok {
		if j, ok := integer(b); ok {
			return i.Cmp(j)
		}
	}
	if s, ok := a.(string); ok {
		return strings.Compare(s, as[string](b))
	}
	return cmp.Compare(float(a), float(b))
}

func equal(a, b any) bool {
	if typeOf(a) != typeOf(b) {
		return false
	}
	switch a := a.(type) {
	case int64, float64, json.Number:
		return order(a, b) == 0
	case []any:
		return slices.EqualFunc(a, b.([]any), equal)
	case Object:
		other := b.(Object)
		return slices.Equal(slices.Sorted(slices.Values(a.Names())), slices.Sorted(slices.Values(other.Names()))) &&
			equal(values(a), each(a.Names(), other.Field))
	case expression:
		return false
	}
	return a == b
}

func holds(operator string, a, b any) any {
	if operator == "==" || operator == "!=" {
		return equal(a, b) == (operator == "==")
	}
	if kind := typeOf(a); kind != typeOf(b) || kind != "number" && kind != "string" {
		return nil
	}
	return strings.Contains(operator, []string{"<", "=", ">"}[order(a, b)+1])
}
