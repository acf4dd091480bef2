package jinja

import (
	"encoding/base64"
	"math"
	"slices"
	"strings"
)

// applyFilter evaluates "v | name(arguments)".
func applyFilter(name string, v any, c *call) any {
	return c.run("filter "+name, func() any {
		result := filter(name, v, c)
		if all, ok := result.(view); ok {
			return []any(all)
		}
		return result
	})
}

func filter(name string, v any, c *call) any {
	switch name {
	// Choices.
	case "default", "d":
		if fallback, ifFalse := c.optional("default_value", ""), c.flag("boolean"); is[Undefined](v) || ifFalse && !truth(v) {
			return fallback
		}
		return v
	case "mandatory":
		c.optional("msg", nil) // a value, which errors do not quote
		if err := try(func() { defined(v) }); err != nil {
			panic(failf("%v", err))
		}
		return v
	case "ternary":
		return ternary(v, c.required("true_val"), c.required("false_val"), c.optional("none_val", nil))

	// Conversions and numbers.
	case "bool":
		return toBool(defined(v))
	case "int":
		return toInt(defined(v), c.optional("default", int64(0)))
	case "float":
		return toFloat(defined(v), c.optional("default", 0.0))
	case "string":
		return Text(str(v))
	case "list":
		return items(v)
	case "abs":
		if math.Signbit(float(v)) {
			return negate(v)
		}
		return numeric(v)
	case "round":
		return round(v, c.integer("precision", 0), as[string](c.optional("method", "common")))
	case "to_json":
		return toJSON(v, c.keyword("indent", nil), truth(c.keyword("sort_keys", false)))
	case "to_nice_json":
		return toJSON(v, c.integer("indent", 4), truth(c.optional("sort_keys", true)))
	case "from_json":
		return fromJSON(as[string](v))

	// Text.
	case "lower", "upper", "capitalize":
		return textMethod(name, str(v), c)
	case "trim":
		return textMethod("strip", str(v), c)
	case "split":
		return textMethod(name, as[string](v), c)
	case "replace":
		return replace(str(v), str(c.required("old")), str(c.required("new")), c.integer("count", -1))
	case "format":
		return percent(str(v), c.rest())
	case "indent":
		return indent(as[string](v), c.integer("width", 4), c.flag("first"), c.flag("blank"))
	case "quote":
		return shellQuote(v)
	case "urlencode":
		return urlEncode(v)
	case "basename":
		path := as[string](v)
		return path[strings.LastIndexByte(path, '/')+1:]
	case "dirname":
		return dirname(as[string](v))
	case "expanduser":
		return expandUser(as[string](v), c.env)
	case "b64encode":
		return base64.StdEncoding.EncodeToString([]byte(str(v)))
	case "b64decode":
		return fromBase64(str(v))
	case "hash":
		return digest(str(v), as[string](c.optional("hashtype", "sha1")))
	case "md5", "sha1", "checksum":
		return digest(str(v), name)
	case "regex_replace":
		return regexReplace(str(v), c)
	case "regex_search":
		return regexSearch(str(v), c)
	case "regex_findall":
		return regexFindAll(str(v), c)
	case "regex_escape":
		return special.ReplaceAllString(str(v), `\$0`)

	// Lists.
	case "length", "count":
		return int64(len(items(v)))
	case "first":
		return pick(items(v), 0)
	case "last":
		return pick(items(v), -1)
	case "reverse":
		if !is[string](plain(v)) {
			v = items(v)
		}
		return slice(v, nil, nil, int64(-1))
	case "join":
		return join(str(c.optional("d", "")), mapped(mapped(items(v), getter(c.optional("attribute", nil))), str))
	case "sort":
		return sorted(items(v), c.flag("reverse"), sortKey(c))
	case "min", "max":
		return pick(sorted(items(v), name == "max", sortKey(c)), 0)
	case "sum":
		return sum(items(v), c)
	case "unique":
		return uniqueFilter(items(v), sortKey(c))
	case "union":
		return unique(slices.Concat(as[[]any](v), as[[]any](c.required("b"))), plain)
	case "intersect", "difference":
		other := c.required("b")
		return unique(filtered(as[[]any](v), func(item any) bool { return contains(other, item) == (name == "intersect") }), plain)
	case "flatten":
		return flatten(items(v), c.integer("levels", math.MaxInt64), truth(c.optional("skip_nulls", true)))
	case "zip":
		return zip(items(v), mapped(c.rest(), items))
	case "product":
		return product(items(v), items(c.required("other")))
	case "map":
		return mapFilter(v, c)
	case "select", "reject":
		return selectFilter(v, getter(nil), name == "select", c)
	case "selectattr", "rejectattr":
		return selectFilter(v, getter(c.required("attribute")), name == "selectattr", c)

	// Mappings.
	case "extract":
		return extract(v, c.required("container"), c.optional("morekeys", nil))
	case "combine":
		return combine(v, c)
	case "dict2items":
		return dictToItems(as[Mapping](v), c.optional("key_name", "key"), c.optional("value_name", "value"))
	case "items2dict":
		return itemsToDict(as[[]any](v), c.optional("key_name", "key"), c.optional("value_name", "value"))
	}
	panic(failure{errUnsupported})
}

func ternary(v, yes, no, none any) any {
	switch {
	case v == nil && none != nil:
		return none
	case truth(v):
		return yes
	}
	return no
}
