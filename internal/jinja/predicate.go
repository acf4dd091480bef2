package jinja

import (
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/jinja/version"
)

// testFunc computes "v is name(arguments)".
type testFunc func(v any, c *call) bool

// applyTest evaluates "v is name(arguments)".
func applyTest(name string, v any, c *call) bool {
	return c.run("test "+name, func() any {
		f := tests()[builtinName(name)]
		if own := c.plugin(name, true, f != nil); own != nil {
			return truth(own(v, c))
		} else if f == nil {
			check(NoPlugin{unknownName(name, TestNames()), name, true})
		}
		c.noteVolatile(name, isPureTest)
		result := f(plain(v), c)
		c.rejectTypos(testParameters, name)
		if is[Undefined](v) && !strings.HasSuffix(name, "defined") {
			c.tolerate("the test " + name + " is given an undefined value, which Ansible no longer accepts")
		}
		return result
	}).(bool)
}

func testTable() map[string]testFunc {
	table := map[string]testFunc{}
	for _, part := range []map[string]testFunc{typeTests(), valueTests(), resultTests(), regexTests(), fileTests()} {
		maps.Copy(table, part)
	}
	for _, name := range strings.Fields("== eq equalto != ne < lt lessthan <= le > gt greaterthan >= ge") {
		table[name] = func(v any, c *call) bool { return holds(name, v, c.required("other")) }
	}
	for alias, name := range map[string]string{
		"version_compare": "version", "issubset": "subset", "issuperset": "superset", "isnan": "nan",
		"change": "changed", "failure": "failed", "success": "succeeded", "successful": "succeeded", "skip": "skipped",
		"is_abs": "abs", "is_dir": "directory", "is_file": "file", "is_link": "link", "is_mount": "mount", "is_same_file": "same_file",
	} {
		table[alias] = table[name]
	}
	return table
}

func simpleTest(f func(any) bool) testFunc { return func(v any, _ *call) bool { return f(v) } }
func oppositeTest(f testFunc) testFunc     { return func(v any, c *call) bool { return !f(v, c) } }

func typeTests() map[string]testFunc {
	return map[string]testFunc{
		"defined":   oppositeTest(simpleTest(is[Undefined])),
		"undefined": simpleTest(is[Undefined]),
		"none":      func(v any, _ *call) bool { return v == nil },
		"true":      func(v any, _ *call) bool { return v == true },
		"false":     func(v any, _ *call) bool { return v == false },
		"boolean":   simpleTest(is[bool]),
		"integer":   func(v any, _ *call) bool { return is[int64](v) || is[BigInt](v) },
		"float":     simpleTest(is[float64]),
		"number":    simpleTest(isNumber),
		"string":    simpleTest(is[string]),
		"mapping":   simpleTest(is[Mapping]),
		"iterable":  func(v any, _ *call) bool { return is[string](defined(v)) || isCollection(v) },
		"sequence": func(v any, c *call) bool {
			if is[view](v) && !c.inPlaybook() {
				check(errView)
			}
			return is[string](v) || isCollection(v)
		},
		"callable": simpleTest(isCallable),
		"filter":   func(v any, c *call) bool { return c.knows(str(v), false) },
		"test":     func(v any, c *call) bool { return c.knows(str(v), true) },
	}
}

func valueTests() map[string]testFunc {
	return map[string]testFunc{
		"truthy":      truthyTest,
		"falsy":       oppositeTest(truthyTest),
		"even":        func(v any, _ *call) bool { return equal(remainderOf(v, int64(2)), int64(0)) },
		"odd":         func(v any, _ *call) bool { return equal(remainderOf(v, int64(2)), int64(1)) },
		"divisibleby": func(v any, c *call) bool { return !truth(remainderOf(v, c.required("num"))) },
		"nan":         func(v any, _ *call) bool { return isNaN(defined(v)) },
		"lower":       func(v any, _ *call) bool { return hasOnlyCase(str(v), unicode.IsLower, unicode.IsUpper) },
		"upper":       func(v any, _ *call) bool { return hasOnlyCase(str(v), unicode.IsUpper, unicode.IsLower) },
		"sameas":      sameAsTest,
		"in":          func(v any, c *call) bool { return holds("in", v, c.required("seq")) },
		"contains":    func(v any, c *call) bool { return contains(v, c.required("value")) },
		"subset": func(v any, c *call) bool {
			return subset(items(c.collection(v)), items(c.collection(c.required("b"))), c)
		},
		"superset": func(v any, c *call) bool {
			return subset(items(c.collection(c.required("b"))), items(c.collection(v)), c)
		},
		"any": func(v any, _ *call) bool { return slices.ContainsFunc(items(v), truth) },
		"all": func(v any, _ *call) bool {
			return !slices.ContainsFunc(items(v), func(item any) bool { return !truth(item) })
		},
		"vault_encrypted": vaultEncrypted,
		"version":         versionTest,
		"uri":             uriTest,
		"url": func(v any, c *call) bool {
			parts := splitURL(str(v))
			return uriTest(v, c) && (parts.netloc != "" || parts.scheme == "file")
		},
		"urn": func(v any, _ *call) bool { return splitURL(str(v)).scheme == "urn" },
	}
}

func remainderOf(v, divisor any) any {
	if !isNumber(defined(v)) {
		panic(failf("expected a number, not %s", describe(v)))
	}
	return operate("%", v, divisor)
}

func hasOnlyCase(s string, wanted, other func(rune) bool) bool {
	return strings.ContainsFunc(s, wanted) && !strings.ContainsFunc(s, other)
}

func truthyTest(v any, c *call) bool {
	if text, ok := v.(string); c.flag("convert_bool") && ok {
		return text != "" && !slices.Contains([]string{"n", "no", "off", "0", "false", "f"}, strings.ToLower(strings.TrimSpace(text)))
	}
	return truth(v)
}

// sameAsTest takes equal values of one type as the same, since values have no identity.
func sameAsTest(v any, c *call) bool {
	other := c.required("other")
	return !is[Undefined](v) && describe(v) == describe(other) && equal(v, other)
}

func subset(a, b []any, c *call) bool {
	for _, item := range slices.Concat(a, b) {
		if is[[]any](defined(item)) || is[Mapping](item) {
			panic(failf("lists and mappings cannot be the items of a set"))
		}
	}
	has := membership(b, c)
	return !slices.ContainsFunc(a, func(item any) bool { return !has(item) })
}

func uriTest(v any, c *call) bool {
	schemes, scheme := c.optional("schemes", nil), splitURL(str(v)).scheme
	return !truth(schemes) || contains(schemes, scheme)
}

func versionTest(v any, c *call) bool {
	other, operator, strict, scheme := c.required("version"), c.text("operator", "eq"), c.optional("strict", nil), c.text("version_type", "")
	switch {
	case !truth(v):
		panic(failf("the version value cannot be empty"))
	case !truth(other):
		panic(failf("the other version is empty, so there is nothing to compare with"))
	case strict != nil && scheme != "":
		panic(failf("give either strict or version_type"))
	case truth(strict):
		scheme = "strict"
	case scheme == "":
		scheme = "loose"
	}
	switch operator {
	case "=":
		operator = "=="
	case "<>":
		operator = "!="
	}
	return holds(operator, int64(must(version.Compare(str(v), str(other), scheme))), int64(0))
}

// resultTests read only the keys that decide them, since the others may be unknown.
func resultTests() map[string]testFunc {
	flag := func(key string, absent bool) testFunc {
		return func(v any, _ *call) bool {
			value := resultField(v, key)
			return isMissing(value) && absent || !isMissing(value) && truth(value)
		}
	}
	return map[string]testFunc{
		"changed": simpleTest(hasChanged), "skipped": flag("skipped", false), "timedout": flag("timedout", false),
		"failed": flag("failed", false), "succeeded": oppositeTest(flag("failed", false)),
		"unreachable": flag("unreachable", false), "reachable": oppositeTest(flag("unreachable", false)),
		"started": flag("started", true), "finished": flag("finished", true),
	}
}

func resultField(result any, key string) any { return get(as[Mapping](result), key) }

func hasChanged(result any) bool {
	if changed := resultField(result, "changed"); !isMissing(changed) {
		return truth(changed)
	}
	results, _ := sequence(resultField(result, "results"))
	return slices.ContainsFunc(results, func(item any) bool { return is[Mapping](known(item)) && hasChanged(item) })
}
