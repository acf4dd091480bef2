package jinja

import (
	"math"
	"slices"
	"strings"
	"unicode/utf8"
)

// sequenceFilters are as useful for text as for lists.
func sequenceFilters() map[string]filterFunc {
	return map[string]filterFunc{
		"length": lengthFilter, "count": lengthFilter, "random": randomFilter, "shuffle": shuffleFilter,
		"first": func(v any, _ *call) any { return pick(lazyItems(v), 0) },
		"last":  func(v any, _ *call) any { return pick(lazyItems(v), -1) },
		"reverse": func(v any, _ *call) any {
			if !is[string](plain(v)) {
				v = items(v)
			}
			return slice(v, nil, nil, int64(-1))
		},
		"extract": func(v any, c *call) any { return extract(v, c.required("container"), c.optional("morekeys", nil)) },
	}
}

func listFilters() map[string]filterFunc {
	return map[string]filterFunc{
		"list": func(v any, _ *call) any { return slices.Clone(lazyItems(v)) },
		"join": func(v any, c *call) any {
			return join(str(c.optional("d", "")), mapped(mapped(items(v), getter(c.optional("attribute", nil))), str))
		},
		"sort":   func(v any, c *call) any { return sorted(items(v), c.flag("reverse"), sortKey(c)) },
		"min":    func(v any, c *call) any { return pick(sorted(items(v), false, sortKey(c)), 0) },
		"max":    func(v any, c *call) any { return pick(sorted(items(v), true, sortKey(c)), 0) },
		"sum":    func(v any, c *call) any { return sum(items(v), c) },
		"unique": uniqueFilter,
		"flatten": func(v any, c *call) any {
			return flatten(items(v), c.number("levels", math.MaxInt64), truth(c.optional("skip_nulls", true)))
		},
		"union": setFilter(func(bool, bool) bool { return true }), "intersect": setFilter(func(a, b bool) bool { return a && b }),
		"difference": setFilter(func(_, b bool) bool { return !b }), "symmetric_difference": setFilter(func(a, b bool) bool { return a != b }),
		"zip": zipFilter, "zip_longest": zipLongest, "product": productFilter,
		"permutations": func(v any, c *call) any { return arrange(items(v), c.number("r", int64(len(items(v)))), true) },
		"combinations": func(v any, c *call) any { return arrange(items(v), as[int64](c.required("r")), false) },
		"batch":        batchFilter, "slice": sliceFilter, "groupby": groupBy,
		"map":        func(v any, c *call) any { return mapFilter(v, c) },
		"select":     func(v any, c *call) any { return selectFilter(v, getter(nil), true, c) },
		"reject":     func(v any, c *call) any { return selectFilter(v, getter(nil), false, c) },
		"selectattr": func(v any, c *call) any { return selectFilter(v, c.getter(c.required("attribute")), true, c) },
		"rejectattr": func(v any, c *call) any { return selectFilter(v, c.getter(c.required("attribute")), false, c) },
	}
}

// sequenceOf is like items, but refuses text and mappings.
func sequenceOf(v any) []any {
	all, ok := sequence(defined(v))
	if !ok {
		panic(failf("expected a list, not %s", describe(v)))
	}
	return all
}

func lengthFilter(v any, _ *call) any {
	if s, ok := plain(v).(string); ok {
		return int64(utf8.RuneCountInString(s))
	}
	return int64(len(lazyItems(v)))
}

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
	for i := start; step > 0 && i < stop || step < 0 && i > stop; i += step {
		if i == start {
			reserve(truncate((float(stop)-float(start))/float(step)), valueBytes)
		}
		all = append(all, i)
		if i+step > i != (step > 0) { // the next one would wrap around
			break
		}
	}
	return all
}

// sortKey consumes the arguments that say how to compare items.
func sortKey(c *call) func(any) any {
	exact, attribute := c.flag("case_sensitive"), c.optional("attribute", nil)
	if names, ok := plain(attribute).(string); ok && strings.Contains(names, ",") {
		keys := mapped(strings.Split(names, ","), func(name string) func(any) any { return caseKey(getter(name), exact) })
		return func(item any) any { return Tuple(mapped(keys, func(key func(any) any) any { return key(item) })) }
	}
	return caseKey(getter(attribute), exact)
}

func caseKey(read func(any) any, exact bool) func(any) any {
	return func(item any) any {
		key := plain(read(item))
		if s, ok := key.(string); ok && !exact {
			return strings.ToLower(s)
		}
		return key
	}
}

func sorted(all []any, reverse bool, key func(any) any) []any {
	if len(all) < 2 {
		return slices.Clone(all)
	}
	keyed := mapped(all, func(item any) [2]any { return [2]any{key(item), item} })
	slices.SortStableFunc(keyed, func(a, b [2]any) int {
		if reverse {
			a, b = b, a
		}
		return compare(a[0], b[0])
	})
	return mapped(keyed, func(pair [2]any) any { return pair[1] })
}

func isCollection(v any) bool {
	_, ok := lazySequence(v)
	return ok || is[Mapping](v)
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
		case skipNulls && !nested && !is[Mapping](item) && contains([]any{nil, "None", "null"}, item):
		case nested && levels > 0:
			flat = append(flat, flatten(inner, levels-1, skipNulls)...)
		default:
			flat = append(flat, item)
		}
	}
	return flat
}

func positiveCount(v any) int {
	n := as[int64](v)
	reserve(n, valueBytes)
	if n < 1 {
		panic(failf("the count must be positive"))
	}
	return int(n)
}

func batchFilter(v any, c *call) any {
	size, fill, rows := positiveCount(c.required("linecount")), c.optional("fill_with", nil), []any{}
	for row := range slices.Chunk(items(v), size) {
		for row = slices.Clone(row); fill != nil && len(row) < size; {
			row = append(row, fill)
		}
		rows = append(rows, row)
	}
	return rows
}

func sliceFilter(v any, c *call) any {
	all, columns, fill := items(v), make([]any, positiveCount(c.required("slices"))), c.optional("fill_with", nil)
	size, longer := len(all)/len(columns), len(all)%len(columns)
	for i := range columns {
		column := slices.Clone(all[i*size+min(i, longer) : (i+1)*size+min(i+1, longer)])
		if fill != nil && i >= longer {
			column = append(column, fill)
		}
		columns[i] = column
	}
	return columns
}

func groupBy(v any, c *call) any {
	read := withDefault(c.getter(c.required("attribute")), c.optional("default", nil))
	key, groups := caseKey(read, c.flag("case_sensitive")), []any{}
	for rest := sorted(items(v), false, key); len(rest) > 0; {
		size := 1
		for size < len(rest) && equal(key(rest[0]), key(rest[size])) {
			size++
		}
		groups, rest = append(groups, Tuple{read(rest[0]), rest[:size:size]}), rest[size:]
	}
	return groups
}

// groupField turns the names that the pairs of groupby have into indexes.
func groupField(v, key any) any {
	if pair, ok := v.(Tuple); ok && len(pair) == 2 && (key == "grouper" || key == "list") {
		return int64(slices.Index([]any{"grouper", "list"}, key))
	}
	return key
}

func withDefault(read func(any) any, fallback any) func(any) any {
	return func(item any) any {
		if value := read(item); !is[Undefined](value) || fallback == nil {
			return value
		}
		return fallback
	}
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
		name, args := as[string](c.required("filter")), c.forward()
		return mapped(itemsIfTrue(v), func(item any) any { return applyFilter(name, item, args()) })
	}
	read := withDefault(c.getter(c.required("attribute")), c.keyword("default", nil))
	return mapped(itemsIfTrue(v), read)
}

func selectFilter(v any, read func(any) any, want bool, c *call) []any {
	if c.isCurrent() && slices.ContainsFunc(c.positional, is[Undefined]) && !truth(v) {
		c.tolerate("a test for the items of an empty list is given an undefined value, which Ansible no longer accepts")
	}
	name, args := as[string](c.optional("", "truthy")), c.forward()
	return filtered(itemsIfTrue(v), func(item any) bool { return applyTest(name, read(item), args()) == want })
}
