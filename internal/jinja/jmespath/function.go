package jmespath

import (
	"encoding/json"
	"fmt"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

type function struct {
	arguments int // negative for one or more
	run       func(args []any) any
}

func unary[A, R any](f func(A) R) function {
	return function{1, func(args []any) any { return f(as[A](args[0])) }}
}

func binary[A, B, R any](f func(A, B) R) function {
	return function{2, func(args []any) any { return f(as[A](args[0]), as[B](args[1])) }}
}

func as[T any](v any) T {
	t, ok := v.(T)
	if _, takesAll := any(&t).(*any); !ok && !takesAll {
		panic(fault("a function of the query does not take the type " + typeOf(v)))
	}
	return t
}

var functions = map[string]function{
	"abs":         unary(abs),
	"avg":         unary(average),
	"ceil":        unary(func(v any) any { return rounded(v, math.Ceil) }),
	"contains":    binary(contains),
	"ends_with":   binary(strings.HasSuffix),
	"floor":       unary(func(v any) any { return rounded(v, math.Floor) }),
	"join":        binary(join),
	"keys":        unary(func(o Object) any { return each(o.Names(), func(name string) any { return name }) }),
	"length":      unary(length),
	"map":         binary(func(e expression, all []any) any { return each(all, e) }),
	"max":         unary(func(all []any) any { return extreme(all, current, -1) }),
	"max_by":      binary(func(all []any, key expression) any { return extreme(all, key, -1) }),
	"merge":       {-1, merge},
	"min":         unary(func(all []any) any { return extreme(all, current, 1) }),
	"min_by":      binary(func(all []any, key expression) any { return extreme(all, key, 1) }),
	"not_null":    {-1, func(args []any) any { return then(project(current, current), index(0))(args) }},
	"reverse":     unary(reverse),
	"sort":        unary(func(all []any) any { return sorted(all, current, 1) }),
	"sort_by":     binary(func(all []any, key expression) any { return sorted(all, key, 1) }),
	"starts_with": binary(strings.HasPrefix),
	"sum":         unary(sum),
	"to_array":    unary(toArray),
	"to_number":   unary(toNumber),
	"to_string":   unary(toString),
	"type":        unary(typeOf),
	"values":      unary(func(o Object) any { return values(o) }),
}

func call(name string, args []expression) expression {
	f, ok := functions[name]
	if !ok {
		panic(fault("the query calls an unknown function"))
	}
	if len(args) == 0 || f.arguments > 0 && len(args) != f.arguments {
		panic(fault("the query calls " + name + " with the wrong number of arguments"))
	}
	return func(v any) any { return f.run(each(args, func(e expression) any { return e(v) })) }
}

func rounded(v any, round func(float64) float64) any {
	if _, whole := integer(v); whole {
		return v
	}
	f := round(float(v))
	if math.IsInf(f, 0) || math.IsNaN(f) {
		panic(fault("a number is not finite"))
	}
	i, _ := big.NewFloat(f).Int(nil)
	return narrowed(i)
}

func abs(v any) any {
	if i, whole := integer(v); whole {
		return narrowed(i.Abs(i))
	}
	return math.Abs(float(v))
}

func sum(all []any) any {
	whole, total, exact := new(big.Int), 0.0, true
	for _, v := range all {
		i, ok := integer(v)
		total, exact = total+float(v), exact && ok
		if exact {
			whole.Add(whole, i)
		}
	}
	if exact {
		return narrowed(whole)
	}
	return total
}

func average(all []any) any {
	if len(all) == 0 {
		return nil
	}
	return float(sum(all)) / float64(len(all))
}

func contains(subject, sought any) bool {
	if s, ok := subject.(string); ok {
		return strings.Contains(s, as[string](sought))
	}
	return slices.ContainsFunc(as[[]any](subject), func(v any) bool { return equal(v, sought) })
}

func join(separator string, all []any) string {
	texts, size := make([]string, len(all)), 0
	for i, v := range all {
		texts[i] = as[string](v)
		size += len(separator) + len(texts[i])
		if size > 64<<20 {
			panic(fault("the result is too large"))
		}
	}
	return strings.Join(texts, separator)
}

func length(v any) int64 {
	switch v := v.(type) {
	case string:
		return int64(utf8.RuneCountInString(v))
	case Object:
		return int64(len(v.Names()))
	}
	return int64(len(as[[]any](v)))
}

func sorted(all []any, key expression, direction int) []any {
	return slices.SortedStableFunc(slices.Values(all), func(a, b any) int { return direction * order(key(a), key(b)) })
}

func extreme(all []any, key expression, direction int) any {
	return index(0)(sorted(all, key, direction))
}

func merge(args []any) any {
	merged := &record{}
	for _, arg := range args {
		for _, name := range as[Object](arg).Names() {
			merged.set(name, arg.(Object).Field(name))
		}
	}
	return merged
}

func reverse(v any) any {
	if s, ok := v.(string); ok {
		runes := []rune(s)
		slices.Reverse(runes)
		return string(runes)
	}
	return slice([3]*int{2: new(-1)})(as[[]any](v))
}

func toArray(v any) any {
	if typeOf(v) == "array" {
		return v
	}
	return []any{v}
}

func toNumber(v any) any {
	s, _ := v.(string)
	if i, err := strconv.ParseInt(strings.TrimSpace(s), 10, 64); err == nil {
		return i
	}
	if f, err := strconv.ParseFloat(strings.TrimSpace(s), 64); err == nil {
		return f
	}
	if typeOf(v) == "number" {
		return v
	}
	return nil
}

func toString(v any) any {
	if typeOf(v) == "string" {
		return v
	}
	return encode(v)
}

func encode(v any) any {
	switch v := v.(type) {
	case []any:
		return "[" + join(",", each(v, encode)) + "]"
	case Object:
		return "{" + join(",", each(v.Names(), func(name string) any { return fmt.Sprint(encode(name), ":", encode(v.Field(name))) })) + "}"
	case float64:
		if v == math.Trunc(v) && math.Abs(v) < 1e16 {
			return fmt.Sprintf("%.1f", v)
		}
	}
	var out strings.Builder
	e := json.NewEncoder(&out)
	e.SetEscapeHTML(false)
	if e.Encode(v) != nil {
		panic(fault("to_string does not take the type " + typeOf(v)))
	}
	return strings.TrimSuffix(out.String(), "\n")
}
