package jinja

import "slices"

// Deferred is an item of a list that is not evaluated until it is read, because that fails or
// has effects. Its value is that of a key in a mapping, which computes it once.
type Deferred struct {
	Of  Mapping
	Key any
}

// Value evaluates the item.
func (d Deferred) Value() (any, error) {
	v, err := d.Of.Get(d.Key)
	if err == nil {
		_, err = d.Of.Keys() // which fails if the value contains itself
	}
	return v, err
}

// forced returns items of which none is [Deferred].
func forced(all []any) []any {
	if !slices.ContainsFunc(all, is[Deferred]) {
		return all
	}
	return mapped(all, known)
}

// lazyItems is like items, for code that picks or moves items without reading them.
func lazyItems(v any) []any {
	if all, ok := lazySequence(v); ok {
		return all
	}
	return items(v)
}
