package jinja

import (
	"regexp"
	"slices"
)

// applyTest evaluates "v is name(arguments)".
func applyTest(name string, v any, c *call) bool {
	return c.run("test "+name, func() any { return test(name, plain(v), c) }).(bool)
}

func test(name string, v any, c *call) bool {
	switch name {
	case "defined":
		return !is[Undefined](v)
	case "undefined":
		return is[Undefined](v)
	case "none":
		return v == nil
	case "true", "false":
		return v == (name == "true")
	case "boolean":
		return is[bool](v)
	case "integer":
		return is[int64](v)
	case "float":
		return is[float64](v)
	case "number":
		return isNumber(v)
	case "string":
		return is[string](v)
	case "mapping":
		return is[Mapping](v)
	case "iterable":
		return defined(v) != nil && !isNumber(v)
	case "sequence":
		if is[view](v) {
			check(errView)
		}
		return is[string](v) || is[[]any](v) || is[Tuple](v) || is[Mapping](v)
	case "truthy", "falsy":
		return truth(v) == (name == "truthy")
	case "even", "odd":
		return as[int64](v)%2 == 0 == (name == "even")
	case "divisibleby":
		return !truth(operate("%", as[int64](v), c.required("num")))
	case "==", "eq", "equalto", "!=", "ne", "<", "lt", "lessthan", "<=", "le", ">", "gt", "greaterthan", ">=", "ge", "in":
		return holds(name, v, c.required("other"))
	case "contains":
		return contains(v, c.required("value"))
	case "subset":
		return subset(items(v), items(c.required("b")))
	case "superset":
		return subset(items(c.required("b")), items(v))
	case "any":
		return slices.ContainsFunc(items(v), truth)
	case "all":
		return !slices.ContainsFunc(items(v), func(item any) bool { return !truth(item) })
	case "match", "search", "regex":
		at := c.env.Budget.compile(c.required("pattern"), str(v), c.flag("ignorecase"), c.flag("multiline")).find(str(v))
		return at != nil && (name != "match" || at[0] == 0)
	case "version", "version_compare":
		other, operator := c.required("version"), str(c.optional("operator", "eq"))
		if operator == "=" {
			operator = "=="
		}
		return holds(operator, int64(compare(version(v), version(other))), int64(0))
	}
	panic(failure{errUnsupported})
}

func subset(a, b []any) bool {
	return !slices.ContainsFunc(a, func(item any) bool { return !contains(b, item) })
}

var versionPart = regexp.MustCompile(`\d+|[a-z]+|[^\da-z.]+`)

// version splits a version like Python's LooseVersion.
func version(v any) []any {
	if !truth(v) {
		panic(failf("a version is empty"))
	}
	return mapped(versionPart.FindAllString(str(v), -1), integerOrText)
}
