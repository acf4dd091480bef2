package jinja

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/text/spelling"
)

// filterFunc computes "v | name(arguments)".
type filterFunc func(v any, c *call) any

// filters and tests return constant tables, which are built on first use. They are assigned
// in init because some filters call others by name.
var (
	filters func() map[string]filterFunc
	tests   func() map[string]testFunc
)

func init() { filters, tests = sync.OnceValue(filterTable), sync.OnceValue(testTable) }

func filterTable() map[string]filterFunc {
	all := map[string]filterFunc{}
	for _, table := range []map[string]filterFunc{
		choiceFilters(), numberFilters(), textFilters(), encodingFilters(), regexFilters(), pathFilters(), dataFilters(), sequenceFilters(),
		timeFilters(), communityFilters(),
	} {
		maps.Copy(all, table)
	}
	for _, table := range []map[string]filterFunc{listFilters(), mappingFilters()} {
		for name, f := range table {
			all[name] = func(v any, c *call) any { return f(c.collection(v), c) }
		}
	}
	return all
}

// builtinName removes the collection from the name of one of Ansible's own plugins.
func builtinName(name string) string {
	return strings.TrimPrefix(strings.TrimPrefix(name, "ansible.builtin."), "ansible.legacy.")
}

func hasFilter(name string) bool { return filters()[builtinName(name)] != nil }
func hasTest(name string) bool   { return tests()[builtinName(name)] != nil }

// unknownName is the error for a filter or a test that is not among the names.
func unknownName(name string, names []string) error {
	return fmt.Errorf("%w%s", errUnsupported, spelling.Suggestion(spelling.Nearest(builtinName(name), names)))
}

// FilterNames returns the names of the filters, sorted. Ansible's own have their short name.
func FilterNames() []string { return slices.Sorted(maps.Keys(filters())) }

// TestNames is like [FilterNames] for tests.
func TestNames() []string { return slices.Sorted(maps.Keys(tests())) }

// applyFilter evaluates "v | name(arguments)".
func applyFilter(name string, v any, c *call) any {
	return c.run("filter "+name, func() any {
		f := filters()[builtinName(name)]
		if own := c.plugin(name, false, f != nil); own != nil {
			f = own
		} else if f == nil {
			check(NoPlugin{unknownName(name, FilterNames()), name, false})
		}
		c.noteVolatile(name, isPureFilter)
		given := *c
		result := f(v, c)
		c.rejectTypos(filterParameters, name)
		if all, ok := result.(view); ok {
			result = []any(all)
		}
		given.derived(v, result)
		if c.makesText(name, v) {
			return c.env.Vaulted.unmarked(result)
		}
		return result
	})
}

// inPlaybook is false for the inventory of a Go recipe, which has the values of Ansible 2.14.
func (c *call) inPlaybook() bool { return c.env.Query != nil }

// isCurrent reports whether values are those of Ansible 2.19 and later.
func (c *call) isCurrent() bool { return c.inPlaybook() && !c.env.Legacy }

func (c *call) tolerate(warning string) {
	if c.env.Warn != nil {
		c.env.Warn(warning)
	}
}

// collection reads text as the list or mapping that it spells. Before Ansible 2.19, the
// variable that holds the text would have been one.
func (c *call) collection(v any) any {
	if text, ok := v.(string); ok && c.isCurrent() && Rereadable(v) && c.env.Printed != nil && c.env.Printed("", v) {
		if parsed, ok := Literal(text); ok {
			c.tolerate("a filter takes text as the list or mapping that it spells, which Ansible no longer does; add from_yaml")
			return parsed
		}
	}
	return v
}

// text consumes an argument that must be text. None stands for the fallback.
func (c *call) text(name, fallback string) string {
	if v := c.optional(name, nil); v != nil {
		return as[string](v)
	}
	return fallback
}

// number is like integer, but none stands for the fallback.
func (c *call) number(name string, fallback int64) int64 {
	if v := c.optional(name, nil); v != nil {
		return as[int64](numeric(v))
	}
	return fallback
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

// onText makes a filter of a function of text.
func onText[T any](f func(string) T) filterFunc {
	return func(v any, _ *call) any { return f(as[string](v)) }
}

// onPrinted is like onText, but takes any value as it is printed.
func onPrinted[T any](f func(string) T) filterFunc {
	return func(v any, _ *call) any { return f(str(v)) }
}

func choiceFilters() map[string]filterFunc {
	return map[string]filterFunc{
		"default": defaultFilter, "d": defaultFilter, "mandatory": mandatoryFilter, "ternary": ternaryFilter,
		"type_debug": func(v any, _ *call) any { return pythonType(v) },
		"attr":       attrFilter,
	}
}

func defaultFilter(v any, c *call) any {
	fallback, ifFalse := c.optional("default_value", ""), c.flag("boolean")
	if is[Undefined](v) || is[Omit](v) && c.inPlaybook() || ifFalse && !truth(v) {
		return fallback
	}
	return v
}

func mandatoryFilter(v any, c *call) any {
	message := c.optional("msg", nil)
	switch u, missing := v.(Undefined); {
	case !missing:
		return v
	case message != nil && c.inPlaybook(): // the errors of an inventory quote no values
		panic(failf("%s", str(message)))
	default:
		panic(failf("%v", try(func() { defined(u) })))
	}
}

func ternaryFilter(v any, c *call) any {
	switch yes, no, none := c.required("true_val"), c.required("false_val"), c.optional("none_val", nil); {
	case v == nil && none != nil:
		return known(none)
	case truth(v):
		return known(yes)
	default:
		return known(no)
	}
}

// attrFilter reads an attribute, but never a key.
func attrFilter(v any, c *call) any {
	name := as[string](c.required("name"))
	if is[object](defined(v)) || hasMethod(v, name) || groupField(v, name) != name {
		return descend(v, []any{name})
	}
	return Undefined{Reason: describe(v) + " has no such attribute"}
}

func pythonType(v any) string {
	switch plain(v).(type) {
	case nil:
		return "NoneType"
	case bool:
		return "bool"
	case int64, BigInt:
		return "int"
	case float64:
		return "float"
	case string:
		return "str"
	case Tuple:
		return "tuple"
	case []any, view:
		return "list"
	case Mapping:
		return "dict"
	case datetime:
		return "datetime"
	case timedelta:
		return "timedelta"
	case Undefined:
		return "UndefinedMarker"
	}
	return "object"
}
