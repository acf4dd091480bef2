package module

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
)

// Args are the evaluated arguments of a call, by the names of their parameters. The methods
// convert as Ansible does, and return the parameter's default for null or an argument that is not
// given. After an invalid value they return the zero value, and [Args.Err] and every task of the call fail.
type Args struct {
	module    Module
	values    map[string]any
	violation error // of the schema
	err       error // that the module has found
}

// Err returns the first error in the arguments.
func (a *Args) Err() error { return cmp.Or(a.violation, a.err) }

// Invalid records an error in the arguments.
func (a *Args) Invalid(format string, args ...any) {
	a.err = cmp.Or(a.err, fmt.Errorf(format, args...))
}

// Value returns an argument as a value of package jinja, or nil.
func (a *Args) Value(name string) any {
	if text, ok := a.values[name].(jinja.Text); ok {
		return string(text)
	}
	return a.values[name]
}

func (a *Args) param(name string) Param {
	p, _ := a.module.Param(name)
	return p
}

func (a *Args) orDefault(name string) any {
	if a.Has(name) {
		return a.Value(name)
	}
	return jinja.FromGo(a.param(name).Default)
}

// IsNull reports whether an argument is given as null.
func (a *Args) IsNull(name string) bool {
	v, written := a.values[name]
	return written && v == nil
}

// Replace gives an argument another value.
func (a *Args) Replace(name string, v any) { a.values[name] = v }

// Empty reports whether there are no arguments.
func (a *Args) Empty() bool { return len(a.values) == 0 }

// Has reports whether an argument is given, and is not null.
func (a *Args) Has(name string) bool { return a.values[name] != nil }

// Require records an error unless all the arguments are given. It is for conditions that no [Rule] expresses.
func (a *Args) Require(names ...string) {
	if missing := a.missing(names); len(missing) > 0 {
		a.err = cmp.Or(a.err, errMissing(missing))
	}
}

// Exclusive records an error if more than one of the arguments is given.
func (a *Args) Exclusive(names ...string) { a.err = cmp.Or(a.err, Exclusive(names...).Check(a)) }

// String returns an argument as text, or "".
func (a *Args) String(name string) string { return a.text(name, a.orDefault(name)) }

func (a *Args) text(name string, v any) string {
	if v == nil {
		return ""
	}
	text, err := jinja.String(v)
	if err != nil {
		a.Invalid("%s: %w", name, err)
	}
	return text
}

// Choice returns one of the choices. The first is the default, and may be "".
func (a *Args) Choice(name string, choices ...string) string {
	if !a.Has(name) {
		return choices[0]
	}
	p := a.param(name)
	p.Choices = slices.DeleteFunc(slices.Clone(choices), func(choice string) bool { return choice == "" })
	choice, err := p.choose(a.Value(name), a.String(name))
	a.err = cmp.Or(a.err, err)
	return choice
}

// Bool returns a boolean argument.
func (a *Args) Bool(name string, fallback bool) bool {
	if a.IsNull(name) && a.param(name).Lenient {
		return false
	}
	if !a.Has(name) {
		return fallback
	}
	b, ok := Bool(a.Value(name))
	if !ok && !a.param(name).Lenient {
		a.Invalid("%s must be true or false, not %q", name, a.String(name))
	}
	return b
}

// Bool converts a value that Ansible accepts as a boolean.
func Bool(v any) (b, ok bool) {
	switch strings.ToLower(strings.TrimSpace(fmt.Sprint(v))) {
	case "y", "yes", "on", "1", "true", "t":
		return true, true
	case "n", "no", "off", "0", "false", "f":
		return false, true
	}
	return false, false
}

// Int returns an integer argument.
func (a *Args) Int(name string, fallback int) int {
	if !a.Has(name) {
		return fallback
	}
	switch v := a.Value(name).(type) {
	case int64:
		return int(v)
	case bool: // which Python takes for a number
		if v {
			return 1
		}
		return 0
	}
	n, err := strconv.ParseFloat(strings.ReplaceAll(strings.TrimSpace(a.String(name)), "_", ""), 64)
	if _, isFloat := a.Value(name).(float64); isFloat && a.param(name).Lenient {
		n = math.Trunc(n)
	}
	switch {
	case err != nil || n != math.Trunc(n) || math.IsInf(n, 0):
		a.Invalid("%s must be an integer, not %q", name, a.String(name))
	case math.Abs(n) > 1<<53:
		a.Unsupported("%s is too large for hrun", name)
	default:
		return int(n)
	}
	return 0
}

// List returns a list argument. Text is split at commas, and another scalar is one item.
func (a *Args) List(name string) []any {
	switch v := a.orDefault(name).(type) {
	case nil:
		return nil
	case []any:
		return v
	case jinja.Tuple:
		return v
	case string:
		return jinja.FromGo(strings.Split(v, ",")).([]any)
	case jinja.Mapping:
		a.Invalid("%s must be a list, not a mapping", name)
		return nil
	}
	return []any{a.String(name)}
}

// Dicts is like [Args.List] for a list of mappings.
func (a *Args) Dicts(name string) (all []*jinja.Dict) {
	for _, item := range a.List(name) {
		all = append(all, cmp.Or(a.dict(name, item), &jinja.Dict{}))
	}
	return all
}

// Strings is like [Args.List], with each item as text.
func (a *Args) Strings(name string) (all []string) {
	for _, item := range a.List(name) {
		all = append(all, a.text(name, item))
	}
	return all
}

// Dict returns a mapping argument, or nil.
func (a *Args) Dict(name string) *jinja.Dict { return a.dict(name, a.Value(name)) }

func (a *Args) dict(name string, value any) *jinja.Dict {
	if text, ok := value.(jinja.Text); ok {
		value = string(text)
	}
	switch v := value.(type) {
	case nil:
		return nil
	case *jinja.Dict:
		return v
	case string:
		spelled, _ := jinja.Literal(v)
		if d, ok := spelled.(*jinja.Dict); ok {
			return d
		}
		if !strings.HasPrefix(v, "{") && strings.Contains(v, "=") {
			a.Unsupported("hrun does not read the mapping %s in the form key=value", name)
			return nil
		}
	}
	a.Invalid("%s must be a mapping", name)
	return nil
}
