package jinja

import (
	"slices"
	"strings"
)

func filtered(all []any, keep func(any) bool) (kept []any) {
	for _, item := range all {
		if keep(item) {
			kept = append(kept, item)
		}
	}
	return kept
}

func pick(all []any, index int64) any {
	if len(all) == 0 {
		return Undefined{Reason: "an empty list has no first or last item"}
	}
	return item(all, index)
}

// count is Python's range.
func count(start, stop, step int64) (all []any) {
	if step == 0 {
		panic(failf("the step is zero"))
	}
	reserve(truncate((float(stop)-float(start))/float(step)), valueBytes)
	for i := start; step > 0 && i < stop || step < 0 && i > stop; i += step {
		all = append(all, i)
	}
	return all
}

// sortKey consumes the arguments that say how to compare items.
func sortKey(c *call) func(any) any {
	exact, attribute := c.flag("case_sensitive"), c.optional("attribute", nil)
	if strings.Contains(str(attribute), ",") {
		panic(failf("only one attribute is supported"))
	}
	read := getter(attribute)
	return func(item any) any {
		key := plain(read(item))
		if s, ok := key.(string); ok && !exact {
			return lower(s)
		}
		return key
	}
}

func sorted(all []any, reverse bool, key func(any) any) []any {
	return slices.SortedStableFunc(slices.Values(all), func(a, b any) int {
		if reverse {
			a, b = b, a
		}
		return compare(key(a), key(b))
	})
}

func isCollection(v any) bool {
	_, ok := sequence(v)
	return ok || is[Mapping](v)
}

// uniqueFilter is like unique, but as in Ansible, case matters if some key is a list or a
// mapping.
func uniqueFilter(all []any, key func(any) any) []any {
	if slices.ContainsFunc(mapped(all, key), func(k any) bool { return is[[]any](k) || is[Mapping](k) }) {
		key = plain
	}
	return unique(all, key)
}

func unique(all []any, key func(any) any) []any {
	var collections []any
	scalars := map[any]bool{}
	return filtered(all, func(item any) (first bool) {
		if k := key(item); !isCollection(k) {
			first, scalars[hashKey(k)] = !scalars[hashKey(k)], true
		} else if first = !contains(collections, k); first {
			collections = append(collections, k)
		}
		return first
	})
}

func sum(all []any, c *call) any {
	read, total := getter(c.optional("attribute", nil)), c.optional("start", int64(0))
	for _, item := range all {
		total = c.env.Budget.charge(operate("+", total, read(item)))
	}
	return total
}

func flatten(all []any, levels int64, skipNulls bool) (flat []any) {
	for _, item := range all {
		switch inner, nested := sequence(item); {
		case is[view](item):
			check(errView)
		case skipNulls && contains([]any{nil, "None", "null"}, item):
		case nested && levels > 0:
			flat = append(flat, flatten(inner, levels-1, skipNulls)...)
		default:
			flat = append(flat, item)
		}
	}
	return flat
}

func zip(first []any, others [][]any) (rows []any) {
	reserve(int64(len(first)), len(others)*valueBytes)
	for i, item := range first {
		row := Tuple{item}
		for _, other := range others {
			if i == len(other) {
				return rows
			}
			row = append(row, other[i])
		}
		rows = append(rows, row)
	}
	return rows
}

func product(left, right []any) (pairs []any) {
	reserve(int64(len(left)), len(right)*3*valueBytes)
	for _, a := range left {
		for _, b := range right {
			pairs = append(pairs, Tuple{a, b})
		}
	}
	return pairs
}

// itemsIfTrue is like items, but takes none and other false values as empty.
func itemsIfTrue(v any) []any {
	if !truth(v) {
		return nil
	}
	return items(v)
}

func mapFilter(v any, c *call) []any {
	if len(c.positional) > 0 {
		name, args := shortName(as[string](c.required("filter"))), c.forward()
		return mapped(itemsIfTrue(v), func(item any) any { return applyFilter(name, item, args()) })
	}
	read, fallback := getter(c.required("attribute")), c.keyword("default", nil)
	return mapped(itemsIfTrue(v), func(item any) any {
		if value := read(item); !is[Undefined](value) || fallback == nil {
			return value
		}
		return fallback
	})
}

func selectFilter(v any, read func(any) any, want bool, c *call) []any {
	name, args := shortName(as[string](c.optional("", "truthy"))), c.forward()
	return filtered(itemsIfTrue(v), func(item any) bool { return applyTest(name, read(item), args()) == want })
}
