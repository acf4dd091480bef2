// Package argspec applies the argument spec of a role, from its meta/argument_specs.yml: it checks
// arguments against the spec, and finds those that are secret.
package argspec

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// Check returns what is wrong with the given arguments. It quotes no values, which may be secret. As in
// Ansible, it neither converts values nor fills in defaults.
func Check(spec, given *jinja.Dict) (faults []string) { return checkOptions(spec, given, "") }

// checkOptions checks a mapping, whose keys are shown after the prefix.
func checkOptions(spec, given *jinja.Dict, prefix string) (faults []string) {
	var known []any
	var missing []string
	for name, rules := range spec.All {
		rule, _ := rules.(*jinja.Dict)
		aliases, _ := field(rule, "aliases").([]any)
		var v any
		defined := false
		for _, alias := range append([]any{name}, aliases...) {
			own, has := given.Lookup(fmt.Sprint(alias))
			known = append(known, alias)
			if v == nil {
				v = own
			}
			defined = defined || has
		}
		if required, _ := module.Bool(field(rule, "required")); !defined && required {
			missing = append(missing, prefix+fmt.Sprint(name))
		} else if v != nil || required {
			faults = append(faults, checkOption(rule, v, prefix+fmt.Sprint(name))...)
		}
	}
	slices.Sort(missing)
	if missing != nil {
		faults = slices.Insert(faults, 0, "missing required arguments: "+strings.Join(missing, ", "))
	}
	for name := range given.All {
		if !slices.Contains(known, name) {
			faults = append(faults, fmt.Sprintf("%s%v is not a supported argument", prefix, name))
		}
	}
	return faults
}

func checkOption(rule *jinja.Dict, v any, name string) (faults []string) {
	kind, _ := field(rule, "type").(string)
	if !fits(cmp.Or(kind, "str"), v) {
		return []string{fmt.Sprintf("argument %s cannot be converted to %s", name, kind)}
	}
	items, isList := v.([]any)
	if elements, _ := field(rule, "elements").(string); !isList || kind != "list" {
		items = []any{v}
	} else if slices.ContainsFunc(items, func(item any) bool { return !fits(elements, item) }) {
		return []string{fmt.Sprintf("an element of %s cannot be converted to %s", name, elements)}
	}
	choices, _ := field(rule, "choices").([]any)
	options, _ := field(rule, "options").(*jinja.Dict)
	for _, item := range items {
		if choices != nil && !slices.ContainsFunc(choices, func(choice any) bool { return sameChoice(choice, item) }) {
			listed, _ := jinja.String(choices)
			faults = append(faults, fmt.Sprintf("%s must be one of: %s", name, listed))
		}
		if d, ok := item.(*jinja.Dict); ok && options != nil {
			faults = append(faults, checkOptions(options, d, name+".")...)
		}
	}
	return faults
}

func sameChoice(choice, v any) bool {
	a, isBool := module.Bool(choice)
	b, alsoBool := module.Bool(v)
	return fmt.Sprint(choice) == fmt.Sprint(v) || isBool && alsoBool && a == b
}

// fits reports whether Ansible could convert a value to a type.
func fits(kind string, v any) bool {
	_, isMapping := v.(jinja.Mapping)
	switch text := strings.TrimSpace(fmt.Sprint(v)); kind {
	case "bool":
		_, ok := module.Bool(v)
		return ok
	case "int", "float":
		f, err := strconv.ParseFloat(text, 64)
		_, isBool := v.(bool)
		return isBool || err == nil && (kind == "float" || f == float64(int64(f)))
	case "list":
		return !isMapping && v != nil
	case "dict":
		_, isText := v.(string)
		return isMapping || isText && (strings.HasPrefix(text, "{") || strings.Contains(text, "="))
	}
	return true
}

func field(d *jinja.Dict, key string) any {
	v, _ := d.Lookup(key)
	return v
}
