package jinja

import (
	"cmp"
	"slices"
	"strings"
)

// holds applies a comparison operator.
func holds(operator string, a, b any) bool {
	if (isNaN(a) || isNaN(b)) && isNumber(a) && isNumber(b) && !strings.HasSuffix(operator, "in") {
		return operator == "!=" || operator == "ne"
	}
	switch operator {
	case "==", "eq", "equalto":
		return equal(a, b)
	case "!=", "ne":
		return !equal(a, b)
	case "<", "lt", "lessthan":
		return compare(a, b) < 0
	case "<=", "le":
		return compare(a, b) <= 0
	case ">", "gt", "greaterthan":
		return compare(a, b) > 0
	case ">=", "ge":
		return compare(a, b) >= 0
	case "in":
		return contains(b, a)
	case "not in":
		return !contains(b, a)
	}
	panic(failf("the operator must be ==, !=, <, <=, > or >=, or one of eq, ne, lt, le, gt and ge"))
}

func equal(a, b any) bool {
	if isBlank(a) || isBlank(b) {
		return isBlank(a) == isBlank(b)
	}
	a, b = defined(a), defined(b)
	if is[string](a) && is[string](b) {
		return a == b
	}
	if is[view](a) || is[view](b) {
		check(errView)
	}
	if isNumber(a) && isNumber(b) {
		return SameKey(a, b)
	}
	if order, ok := compareTimes(a, b); ok {
		return order == 0
	}
	if describe(a) != describe(b) {
		return false
	}
	switch a := a.(type) {
	case []any, Tuple:
		return slices.EqualFunc(items(a), items(b), equal)
	case Mapping:
		return len(items(a)) == len(items(b)) && !slices.ContainsFunc(items(a), func(key any) bool {
			other := get(b.(Mapping), key)
			return isMissing(other) || !equal(get(a, key), other)
		})
	}
	return a == b
}

func compare(a, b any) int {
	a, b = numeric(defined(a)), numeric(defined(b))
	switch {
	case is[int64](a) && is[int64](b):
		return cmp.Compare(a.(int64), b.(int64))
	case isNumber(a) && isNumber(b):
		if isNaN(a) || isNaN(b) {
			return 0
		}
		return exact(a).Cmp(exact(b))
	case is[string](a) && is[string](b):
		return cmp.Compare(str(a), str(b))
	case is[[]any](a) && is[[]any](b), is[Tuple](a) && is[Tuple](b):
		return slices.CompareFunc(items(a), items(b), func(a, b any) int {
			if equal(a, b) {
				return 0
			}
			return compare(a, b)
		})
	}
	if order, ok := compareTimes(a, b); ok {
		return order
	}
	panic(failf("cannot compare %s with %s", describe(a), describe(b)))
}

func contains(container, v any) bool {
	switch c := defined(container).(type) {
	case string:
		return strings.Contains(c, as[string](v))
	case Mapping:
		return !isMissing(get(c, v))
	}
	return slices.ContainsFunc(items(container), func(item any) bool { return equal(item, v) })
}
