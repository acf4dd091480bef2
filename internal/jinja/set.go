package jinja

import "slices"

// uniqueFilter is like unique, but as in Ansible, case matters if some key is a list or a
// mapping.
func uniqueFilter(v any, c *call) any {
	all, peek := items(v), *c
	ignoreCase := peek.optional("case_sensitive", nil) == false
	key := sortKey(c)
	if slices.ContainsFunc(mapped(all, key), func(k any) bool { return is[[]any](k) || is[Mapping](k) }) {
		key = plain
		if ignoreCase {
			panic(failf("lists and mappings are only compared exactly, and with case_sensitive=false it cannot fall back to that"))
		}
	}
	return unique(all, key, c.env.Budget)
}

// search is contains, for loops that would otherwise take quadratic time without a limit.
func search(all []any, v any, b *Budget) bool {
	b.labor(len(all) / 2)
	return slices.ContainsFunc(all, func(item any) bool { return equal(item, v) })
}

func unique(all []any, key func(any) any, b *Budget) []any {
	var collections []any
	scalars := map[any]bool{}
	return filtered(all, func(item any) (first bool) {
		if k := key(item); !isCollection(k) {
			first, scalars[hashKey(k)] = !scalars[hashKey(k)], true
		} else {
			first = !search(collections, k, b)
			if first {
				collections = append(collections, k)
			}
		}
		return first
	})
}

// setFilter keeps the items of two lists, in order, by which of the lists has them.
func setFilter(keep func(inFirst, inSecond bool) bool) filterFunc {
	return func(v any, c *call) any {
		other := c.collection(c.required("b"))
		if !c.inPlaybook() { // for other types, Ansible 2.14 has rules of its own
			sequenceOf(v)
			if keep(false, true) {
				sequenceOf(other)
			}
		}
		inFirst, inSecond := membership(v, c), membership(other, c)
		all := items(v)
		if keep(false, true) {
			all = slices.Concat(all, items(other))
		}
		return unique(filtered(all, func(item any) bool { return keep(inFirst(item), inSecond(item)) }), plain, c.env.Budget)
	}
}

// membership returns a test for "in" that does not search a list of scalars each time.
func membership(container any, c *call) func(any) bool {
	if !c.inPlaybook() && !is[[]any](container) {
		return func(item any) bool { return contains(container, item) }
	}
	all, scalars := items(container), map[any]bool{}
	for _, item := range all {
		if !isCollection(item) {
			scalars[hashKey(item)] = true
		}
	}
	return func(item any) bool {
		if isCollection(item) {
			return search(all, item, c.env.Budget)
		}
		return scalars[hashKey(item)]
	}
}
