package jinja

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/spelling"
)

// method is a method of one of Python's types, bound to its value.
type method struct {
	of   any
	name string
}

func (m *method) attribute(string) any { return Undefined{} }

func (m *method) describe() string {
	return "the method " + m.name + " (write ['" + m.name + "'] for a key)"
}

// The attributes of Python's types. Jinja finds them as well as keys.
var (
	mappingMethods = strings.Fields("clear copy fromkeys get items keys pop popitem setdefault update values")
	listMethods    = strings.Fields("append clear copy count extend index insert pop remove reverse sort")
	tupleMethods   = strings.Fields("count index")
	numberMethods  = strings.Fields("bit_length denominator hex imag is_integer numerator real")
	stringMethods  = strings.Fields(`capitalize casefold center count encode endswith expandtabs find format format_map index
		isalnum isalpha isascii isdecimal isdigit isidentifier islower isnumeric isprintable isspace istitle isupper join ljust lower lstrip
		maketrans partition removeprefix removesuffix replace rfind rindex rjust rpartition rsplit rstrip split splitlines startswith strip
		swapcase title translate upper zfill`)
)

func methodsOf(v any) []string {
	switch v.(type) {
	case string, Text:
		return stringMethods
	case []any, *list:
		return listMethods
	case Tuple:
		return tupleMethods
	case bool, int64, BigInt, float64:
		return numberMethods
	case Mapping:
		return mappingMethods
	}
	return nil
}

func hasMethod(v any, name string) bool { return slices.Contains(methodsOf(v), name) }

// hasBytesMethod reports whether a call is one on bytes, for which text stands. Unlike the
// methods of text, these must not hide that a key is missing.
func hasBytesMethod(v any, name string) bool {
	return is[string](plain(v)) && (name == "decode" || name == "hex")
}

func nearestMethod(v any, name string) string {
	return spelling.Suggestion(spelling.Nearest(name, methodsOf(v)))
}

// isMutator reports whether a method of that name changes its list or mapping.
func isMutator(name string) bool {
	switch name {
	case "append", "clear", "extend", "insert", "pop", "popitem", "remove", "reverse", "setdefault", "sort", "update":
		return true
	}
	return false
}

func (e *evaluation) callMethod(m *method, c *call) any {
	var v any
	c.run("method "+m.name+" of "+describe(m.of), func() any {
		given := *c
		v = e.dispatch(m, c)
		given.derived(m.of, v)
		if is[string](plain(m.of)) {
			c.rejectAllBut(textMethodParameters)
			v = e.env.Vaulted.unmarked(v)
		}
		return nil
	})
	if _, inner := contents(v); is[string](v) || inner != nil && m.name != "get" && !isMutator(m.name) {
		e.env.Budget.charge(v)
	}
	return v
}

func (e *evaluation) dispatch(m *method, c *call) any {
	if isMutator(m.name) {
		switch of := m.of.(type) {
		case *list:
			return e.changeList(m.name, of, c)
		case *table:
			return e.changeTable(m.name, of, c)
		}
		panic(failf("this value cannot be changed"))
	}
	switch of := plain(m.of).(type) {
	case string:
		return e.box(textMethod(m.name, of, e.unboxed(c)))
	case Mapping:
		return e.readMapping(m.name, of, c)
	case []any, *list, Tuple:
		if m.name == "copy" {
			return e.list(slices.Clone(liveItems(of)))
		}
		all, v := items(e.unbox(of)), e.unboxed(c).required("value")
		if m.name == "count" {
			return int64(len(filtered(all, func(item any) bool { return equal(item, v) })))
		}
		from, to := bounds(len(all), c)
		return int64(from) + index(all[from:max(from, to)], v)
	}
	panic(lackf("%w", errUnsupported))
}

// bounds consumes the optional start and end of a search.
func bounds(length int, c *call) (from, to int) {
	bound := func(name string, fallback int) int {
		given := c.optional(name, nil)
		if given == nil {
			return fallback
		}
		i := int(as[int64](numeric(given)))
		if i < 0 {
			i = max(i+length, 0)
		}
		return min(i, length)
	}
	return bound("start", 0), bound("end", length)
}

func index(all []any, v any) int64 {
	i := slices.IndexFunc(all, func(item any) bool { return equal(item, v) })
	if i < 0 {
		panic(failf("the value is not in the list"))
	}
	return int64(i)
}

// liveValue is like get, but keeps a box.
func liveValue(m Mapping, key any) any {
	if t, ok := m.(*table); ok {
		return t.live(key)
	}
	return get(m, key)
}

func (e *evaluation) readMapping(name string, m Mapping, c *call) any {
	switch name {
	case "keys":
		return e.view(slices.Clone(keysOf(m)))
	case "values":
		return e.view(mapped(keysOf(m), func(key any) any { return liveValue(m, key) }))
	case "items":
		return e.view(mapped(keysOf(m), func(key any) any { return Tuple{key, liveValue(m, key)} }))
	case "get":
		key := c.required("key")
		value, fallback := liveValue(m, key), c.optional("default", nil)
		if isMissing(value) {
			e.env.noteAbsent(m, key)
			return fallback
		}
		return value
	case "copy":
		return e.dict(update(&Dict{}, &call{positional: []any{m}}))
	}
	d := &Dict{} // fromkeys
	keys, value := liveItems(c.required("iterable")), c.optional("value", nil)
	for _, key := range keys {
		d.set(key, value)
	}
	return e.dict(d)
}

func (e *evaluation) changeList(name string, l *list, c *call) (result any) {
	all := l.live()
	switch n := int64(len(all)); name {
	case "append":
		all = append(all, c.required("object"))
	case "extend":
		all = append(all, liveItems(e.collection(c.required("iterable")))...)
	case "insert":
		i := as[int64](c.required("index"))
		if i < 0 {
			i += n
		}
		all = slices.Insert(all, int(max(0, min(i, n))), c.required("object"))
	case "pop":
		i := c.integer("index", -1)
		if i < -n || i >= n {
			panic(failf("the list has no such item"))
		}
		i = (i + n) % n
		result = known(all[i])
		all = slices.Delete(all, int(i), int(i)+1)
	case "remove":
		i := int(index(items(e.unbox(l)), e.unbox(c.required("value"))))
		all = slices.Delete(all, i, i+1)
	case "clear":
		all = []any{}
	case "reverse":
		slices.Reverse(all)
	case "sort":
		all = sorted(all, truth(c.keyword("reverse", false)), e.unbox)
	}
	if name != "append" {
		e.env.Budget.labor(len(all) / 16)
	}
	reserve(int64(len(all)), valueBytes)
	l.items, l.written = all, true
	return result
}

func (e *evaluation) changeTable(name string, t *table, c *call) (result any) {
	switch d := t.writable(); name {
	case "update":
		if len(c.positional) > 0 {
			c.positional[0] = e.collection(c.positional[0])
		}
		update(d, c)
		reserve(int64(len(d.keys)), 4*valueBytes)
	case "setdefault":
		key, fallback := c.required("key"), c.optional("default", nil)
		result = get(d, key)
		if isMissing(result) {
			d.set(key, fallback)
			return fallback
		}
	case "pop":
		key, fallback := c.required("key"), c.optional("default", Undefined{})
		result = get(d, key)
		switch {
		case !isMissing(result):
			e.env.Budget.labor(len(d.keys))
			d.remove(key)
		case isMissing(fallback):
			panic(failf("the mapping has no such key"))
		default:
			return fallback
		}
	case "popitem":
		if len(d.keys) == 0 {
			panic(failf("the mapping is empty"))
		}
		key := d.keys[len(d.keys)-1]
		result = Tuple{key, get(d, key)}
		d.remove(key)
	case "clear":
		*d = Dict{}
	}
	return result
}
