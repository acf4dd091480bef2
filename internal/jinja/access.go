package jinja

import (
	"strings"
	"unicode/utf8"
)

// object is a value that exists only inside a template, such as loop.
type object interface {
	// attribute returns the zero Undefined if there is none of that name.
	attribute(name string) any

	// describe names the object for an error.
	describe() string
}

// item returns v[key], or the zero Undefined.
func item(v, key any) any {
	var found any = Undefined{}
	switch v := plain(v).(type) {
	case Undefined:
		return v
	case object:
		if name, ok := plain(key).(string); ok {
			found = v.attribute(name)
		}
	case view:
		check(errView)
	case Mapping:
		found = get(v, key)
	case string, []any, Tuple:
		key = groupField(v, key)
		if i, ok := numeric(key).(int64); ok {
			all := lazyItems(v)
			if n := int64(len(all)); i >= -n && i < n {
				found = known(all[(i+n)%n])
			}
		}
	}
	switch name, ok := key.(string); {
	case !ok || !isMissing(found):
	case hasMethod(v, name):
		return &method{v, name}
	case strings.HasPrefix(name, "__") && strings.HasSuffix(name, "__"):
		panic(lackf("Python's special attributes are not supported"))
	}
	return found
}

// descend follows keys into a value.
func descend(v any, keys []any) any {
	for _, key := range keys {
		v = item(v, key)
	}
	if isMissing(v) {
		return Undefined{Reason: "an item lacks the attribute that a filter asks for"}
	}
	return v
}

// getter returns the function that reads a dotted attribute, as filters take it. Nil
// selects the value itself.
func getter(attribute any) func(any) any {
	var keys []any
	if path, ok := defined(attribute).(string); ok {
		keys = mapped(strings.Split(path, "."), integerOrText)
	} else if attribute != nil {
		keys = []any{attribute}
	}
	return func(v any) any { return descend(v, keys) }
}

func integerOrText(s string) any {
	if s != "" && strings.Trim(s, "0123456789") == "" {
		return parseInt(s, 10)
	}
	return s
}

// slice returns v[start:stop:stride]; each bound may be nil.
func slice(v, start, stop, stride any) any {
	if is[Undefined](v) {
		return v
	}
	var all []any
	text, _ := plain(v).(string)
	n, step := int64(len(text)), int64(1)
	bytewise := stride == nil && text != "" && utf8.RuneCountInString(text) == len(text)
	if !bytewise {
		all = lazyItems(v)
		n = int64(len(all))
	}
	if stride != nil {
		step = max(-n-1, min(as[int64](stride), n+1))
	}
	first, end := int64(0), n
	if step < 0 {
		first, end = n-1, -1
	}
	bound := func(given any, fallback int64) int64 {
		if given == nil {
			return fallback
		}
		i := as[int64](given)
		if i < 0 {
			i += n
		}
		return max(min(first, end), min(i, max(first, end)))
	}
	if bytewise {
		from := bound(start, first)
		return text[from:max(from, bound(stop, end))]
	}
	return like(v, mapped(count(bound(start, first), bound(stop, end), step), func(i any) any { return all[i.(int64)] }))
}

// like returns the items as a value of the same type as v.
func like(v any, all []any) any {
	switch plain(v).(type) {
	case string:
		return strings.Join(mapped(all, str), "")
	case Tuple:
		return Tuple(all)
	case []any:
		return all
	}
	panic(mismatchf("expected text or a list, not %s", describe(v)))
}
