package jinja

import (
	"slices"
	"strings"
)

// The attributes of Python's types, which Jinja finds as well as keys.
var (
	mappingAttributes = strings.Fields("clear copy fromkeys get items keys pop popitem setdefault update values")
	otherAttributes   = strings.Fields(`append capitalize center clear copy count denominator encode endswith extend find format hex imag
		index insert join lower lstrip numerator partition pop real remove replace reverse rsplit rstrip sort split splitlines startswith
		strip title translate upper zfill`)
)

func refuseAttribute(v any, name string) {
	builtIn := otherAttributes
	if is[Mapping](v) {
		builtIn = mappingAttributes
	}
	if v != nil && !is[Undefined](v) && !is[position](v) && slices.Contains(builtIn, name) {
		panic(failf("%s is a Python method; call it, or write ['%[1]s'] for an existing key", name))
	}
}

// attribute returns v.name.
func attribute(v any, name string) any {
	refuseAttribute(v, name)
	return item(v, name)
}

// item returns v[key], or the zero Undefined.
func item(v, key any) any {
	var found any = Undefined{}
	switch v := plain(v).(type) {
	case Undefined:
		return v
	case position:
		return v.attribute(key)
	case view:
		check(errView)
	case Mapping:
		found = get(v, key)
	case string, []any, Tuple:
		if i, ok := numeric(key).(int64); ok {
			all := items(v)
			if n := int64(len(all)); i >= -n && i < n {
				found = all[(i+n)%n]
			}
		}
	}
	if name, ok := key.(string); ok && isMissing(found) {
		if refuseAttribute(v, name); strings.HasPrefix(name, "__") && strings.HasSuffix(name, "__") {
			panic(failf("Python's special attributes are not supported"))
		}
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
	all, step := items(v), int64(1)
	n := int64(len(all))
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
	panic(failf("expected text or a list, not %s", describe(v)))
}
