package module

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Rule is a condition on several arguments of a call.
type Rule struct {
	Text   string   // a sentence for the documentation
	Params []string // all that Check reads
	Check  func(*Args) error
}

// Exclusive allows at most one of the arguments.
func Exclusive(names ...string) Rule {
	return Rule{"Give at most one of " + list(names) + ".", names, func(a *Args) error {
		if len(names)-len(a.missing(names)) > 1 {
			return errors.New("parameters are mutually exclusive: " + strings.Join(names, "|"))
		}
		return nil
	}}
}

// OneOf requires at least one of the arguments. As in Ansible, null is enough.
func OneOf(names ...string) Rule {
	return Rule{"Give at least one of " + list(names) + ".", names, func(a *Args) error {
		for _, name := range names {
			if _, written := a.values[name]; written {
				return nil
			}
		}
		return errors.New("one of the following is required: " + strings.Join(names, ", "))
	}}
}

// Together requires all of the arguments, or none.
func Together(names ...string) Rule {
	return Rule{"Give all or none of " + list(names) + ".", names, func(a *Args) error {
		if missing := a.missing(names); len(missing) > 0 && len(missing) < len(names) {
			return errors.New("parameters are required together: " + strings.Join(names, ", "))
		}
		return nil
	}}
}

// RequiredBy requires the others if the argument name is given.
func RequiredBy(name string, others ...string) Rule {
	return Rule{name + " needs " + list(others) + ".", append([]string{name}, others...), func(a *Args) error {
		if missing := a.missing(others); a.Has(name) && len(missing) > 0 {
			return fmt.Errorf("%w, which %s needs", errMissing(missing), name)
		}
		return nil
	}}
}

// RequiredIf requires the others if the argument name, or else its default, is a text or a boolean.
func RequiredIf(name string, value any, others ...string) Rule {
	condition := fmt.Sprint(name, "=", value)
	return Rule{condition + " needs " + list(others) + ".", append([]string{name}, others...), func(a *Args) error {
		actual := a.orDefault(name)
		if _, isFlag := value.(bool); isFlag {
			actual, _ = Bool(actual)
		}
		if missing := a.missing(others); actual == value && len(missing) > 0 {
			return fmt.Errorf("%w, which %s needs", errMissing(missing), condition)
		}
		return nil
	}}
}

func (a *Args) missing(names []string) []string { return slices.DeleteFunc(slices.Clone(names), a.Has) }

func errMissing(names []string) error {
	return errors.New("missing required arguments: " + strings.Join(names, ", "))
}

func list(names []string) string {
	text := strings.ReplaceAll(strings.Join(names, ", "), FreeForm, "free-form text")
	if others, last, found := strings.CutLast(text, ", "); found {
		return others + " and " + last
	}
	return text
}
