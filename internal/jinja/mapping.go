package jinja

import (
	"slices"
	"strings"
)

func mappingFilters() map[string]filterFunc {
	return map[string]filterFunc{
		"combine": func(v any, c *call) any { return combine(v, c) },
		"dict2items": func(v any, c *call) any {
			return dictToItems(as[Mapping](v), c.optional("key_name", "key"), c.optional("value_name", "value"))
		},
		"items2dict": func(v any, c *call) any {
			return itemsToDict(sequenceOf(v), c.optional("key_name", "key"), c.optional("value_name", "value"))
		},
		"items": func(v any, _ *call) any {
			if is[Undefined](v) {
				return []any{}
			}
			return pairsOf(as[Mapping](v))
		},
		"dictsort": dictSort, "subelements": subelements, "rekey_on_member": rekeyOnMember,
	}
}

func pairsOf(m Mapping) []any {
	return mapped(keysOf(m), func(key any) any { return Tuple{key, get(m, key)} })
}

// listOrValues returns the items of a list, or the values of a mapping.
func listOrValues(v any) []any {
	if m, ok := v.(Mapping); ok {
		return mapped(keysOf(m), func(key any) any { return get(m, key) })
	}
	return sequenceOf(v)
}

func dictSort(v any, c *call) any {
	exact, side := c.flag("case_sensitive"), slices.Index([]string{"key", "value"}, c.text("by", "key"))
	if side < 0 {
		panic(failf("it sorts by key or by value"))
	}
	return sorted(pairsOf(as[Mapping](v)), c.flag("reverse"), caseKey(getter(int64(side)), exact))
}

func subelements(v any, c *call) any {
	path, skipMissing, pairs := c.required("subelements"), c.flag("skip_missing"), []any{}
	if dotted, ok := plain(path).(string); ok {
		path = listOf(strings.Split(dotted, "."))
	}
	keys, ok := sequence(defined(path))
	if !ok {
		panic(failf("the key is %s; give a name or a list of names", describe(path)))
	}
	for _, element := range listOrValues(v) {
		inner := element
		for _, key := range keys {
			if !isMissing(inner) {
				inner = get(as[Mapping](inner), key)
			}
		}
		if isMissing(inner) && skipMissing {
			continue
		}
		if isMissing(inner) {
			panic(failf("an item lacks the key; skip_missing=true leaves such items out"))
		}
		for _, item := range sequenceOf(inner) {
			pairs = append(pairs, Tuple{element, item})
		}
	}
	return pairs
}

func rekeyOnMember(v any, c *call) any {
	member, duplicates, d := c.required("key"), c.text("duplicates", "error"), &Dict{}
	if duplicates != "error" && duplicates != "overwrite" {
		panic(failf("duplicates must be error or overwrite"))
	}
	for _, item := range listOrValues(v) {
		key := get(as[Mapping](item), member)
		if isMissing(key) {
			panic(failf("an item lacks the key"))
		}
		if duplicates == "error" && contains(d, key) {
			panic(failf("two items have the same value for the key"))
		}
		d.set(key, item)
	}
	return d
}

func extract(key, container, more any) any {
	keys, ok := more.([]any)
	if !ok && more != nil {
		keys = []any{more}
	}
	return descend(container, append([]any{key}, keys...))
}

func dictToItems(m Mapping, keyName, valueName any) []any {
	return mapped(keysOf(m), func(key any) any { return DictOf(keyName, key, valueName, get(m, key)) })
}

func itemsToDict(all []any, keyName, valueName any) *Dict {
	d := &Dict{}
	for _, m := range mapped(all, as[Mapping]) {
		key, value := get(m, keyName), get(m, valueName)
		if isMissing(key) || isMissing(value) {
			panic(failf("an item lacks its key or value"))
		}
		d.set(key, value)
	}
	return d
}

func combine(v any, c *call) Mapping {
	all := flatten(append([]any{v}, mapped(c.rest(), c.collection)...), 1, true)
	if !c.isCurrent() {
		requireDefined(all)
	}
	recursive, lists := c.flag("recursive"), as[string](c.keyword("list_merge", "replace"))
	if c.inPlaybook() {
		mergeLists(nil, nil, lists) // refuses a typo even if no lists meet
	}
	var result Mapping = &Dict{}
	for _, m := range slices.Backward(all) {
		result = merge(as[Mapping](m), result, recursive, lists)
	}
	return result
}

// merge returns base with the entries of over.
func merge(base, over Mapping, recursive bool, lists string) Mapping {
	if equal(base, over) { // Ansible does not even append lists then
		return over
	}
	d := &Dict{}
	if whole, ok := base.(*Dict); ok {
		values := make([]any, len(whole.values), len(whole.values)+len(keysOf(over)))
		for i, v := range whole.values {
			values[i] = known(v)
		}
		d = whole.withValues(values)
	} else {
		for _, key := range keysOf(base) {
			d.set(key, get(base, key))
		}
	}
	for _, key := range keysOf(over) {
		old, value := get(d, key), get(over, key)
		if recursive && is[Mapping](old) && is[Mapping](value) {
			value = merge(old.(Mapping), value.(Mapping), recursive, lists)
		} else if is[[]any](old) && is[[]any](value) {
			value = mergeLists(items(old), items(value), lists)
		}
		d.set(key, value)
	}
	return d
}

func mergeLists(base, over []any, how string) []any {
	if how == "append_rp" || how == "prepend_rp" {
		base = filtered(base, func(item any) bool { return !contains(over, item) })
	}
	switch how {
	case "replace":
		return over
	case "keep":
		return base
	case "append", "append_rp":
		return slices.Concat(base, over)
	case "prepend", "prepend_rp":
		return slices.Concat(over, base)
	}
	panic(failf("list_merge takes keep, replace, append, append_rp, prepend or prepend_rp"))
}
