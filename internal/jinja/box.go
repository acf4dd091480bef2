package jinja

import "slices"

// In a template that may call a method such as append, each list and mapping is in a box,
// which copies it on the first write. All names and collections that hold the same box see
// a change, as in Python, but the environment's variables never do.
//
// Only the evaluator sees a *list. Filters and operators get a [snapshot], in which a
// *table is a Mapping like any other and so keeps its identity.

// list is a []any in a box.
type list struct {
	items   []any
	open    bool // items is a copy, and each of them is boxed
	written bool
}

// table is a Mapping in a box.
type table struct {
	base    Mapping // nil after the first write
	entries Dict    // boxed; while there is a base, only the collections that were read
}

// box makes a value writable.
func box(v any) any {
	switch v := v.(type) {
	case []any:
		return &list{items: v}
	case Tuple:
		return Tuple(mapped(v, box))
	case view:
		return view(mapped(v, box))
	case *table, Placeholder:
		return v
	case Mapping:
		return &table{base: v}
	}
	return v
}

// snapshot returns a value without a *list. It must have been measured.
func snapshot(v any) any {
	switch v := v.(type) {
	case *list:
		if !v.open && !slices.ContainsFunc(v.items, isCollection) {
			return v.items
		}
		return mapped(v.live(), snapshot)
	case Tuple:
		return Tuple(mapped(v, snapshot))
	case view:
		return view(mapped(v, snapshot))
	}
	return v
}

// box makes a value writable if the template may write to it.
func (e *evaluation) box(v any) any {
	if e.mutable {
		return box(v)
	}
	return v
}

// unbox prepares a value for code that knows nothing of boxes.
func (e *evaluation) unbox(v any) any {
	if !e.mutable {
		return v
	}
	if _, inner := contents(v); len(inner) > 0 || is[*table](v) {
		e.env.Budget.measure(v)
	}
	return snapshot(v)
}

// live returns the boxed items.
func (l *list) live() []any {
	if !l.open {
		l.items, l.open = mapped(forced(l.items), box), true
	}
	return l.items
}

// liveItems is like items, but keeps boxes.
func liveItems(v any) []any {
	if l, ok := v.(*list); ok {
		return items(l.live())
	}
	return items(v)
}

func (t *table) Keys() ([]any, error) {
	if t.base != nil {
		return t.base.Keys()
	}
	return slices.Clip(t.entries.keys), nil
}

func (t *table) Get(key any) (v any, err error) {
	err = try(func() { v = snapshot(t.live(key)) })
	return v, err
}

// live returns the boxed value of a key, or the zero Undefined.
func (t *table) live(key any) any {
	v := get(&t.entries, key)
	if t.base == nil || !isMissing(v) {
		return v
	}
	v = box(get(t.base, key))
	if is[*list](v) || is[*table](v) || is[Tuple](v) {
		t.entries.set(key, v)
	}
	return v
}

// clone returns a table of its own with the same values.
func (t *table) clone() *table {
	c := &table{}
	for _, key := range keysOf(t) {
		c.entries.set(key, t.live(key))
	}
	return c
}

// writable returns all entries, to be changed.
func (t *table) writable() *Dict {
	if t.base != nil {
		*t = *t.clone()
	}
	return &t.entries
}

// modified reports whether the template has written to any part of a value.
func modified(v any) bool {
	if l, ok := v.(*list); ok && l.written {
		return true
	}
	if t, ok := v.(*table); ok && (t.base == nil || modified(t.base)) {
		return true
	}
	_, inner := contents(v)
	return slices.ContainsFunc(inner, modified)
}
