package argspec

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/secret"
)

// InferSecrets takes the values of the options with no_log for secrets, at any depth of an argument spec.
func InferSecrets(v *vars.Run, spec *jinja.Dict, given any) {
	if items, isList := jinja.List(given); isList {
		for _, item := range items {
			InferSecrets(v, spec, item)
		}
		return
	}
	values, _ := given.(*jinja.Dict)
	for name, rules := range spec.All {
		rule, _ := rules.(*jinja.Dict)
		for _, alias := range optionNames(name, rule) {
			if hasNoLogRule(rule) {
				v.Infer(field(values, alias), secret.Named, secret.NoLog, vars.Whole)
			} else if inner, ok := field(rule, "options").(*jinja.Dict); ok {
				InferSecrets(v, inner, field(values, alias))
			}
		}
	}
}

// SuspectVariables is like [InferSecrets] for the variables of those options, whatever they are set to later.
func SuspectVariables(v *vars.Run, spec *jinja.Dict) {
	for name, rules := range spec.All {
		rule, _ := rules.(*jinja.Dict)
		for _, alias := range optionNames(name, rule) {
			if hasNoLogRule(rule) {
				v.Suspect(alias, secret.Named)
				v.Mark(alias, vars.Withheld)
			} else if hasNoLogBelow(rule) {
				v.Mark(alias, vars.Password)
			}
		}
	}
}

func optionNames(name any, rule *jinja.Dict) []string {
	names := []string{fmt.Sprint(name)}
	aliases, _ := field(rule, "aliases").([]any)
	for _, alias := range aliases {
		names = append(names, fmt.Sprint(alias))
	}
	return names
}

func hasNoLogRule(rule *jinja.Dict) bool {
	on, _ := module.Bool(field(rule, "no_log"))
	return on
}

func hasNoLogBelow(rule *jinja.Dict) bool {
	inner, _ := field(rule, "options").(*jinja.Dict)
	for _, rules := range inner.All {
		if rule, _ := rules.(*jinja.Dict); HasSecret(rule) {
			return true
		}
	}
	return false
}

// HasSecret reports whether the rule of an option, or of one within it, has no_log.
func HasSecret(rule *jinja.Dict) bool { return hasNoLogRule(rule) || hasNoLogBelow(rule) }
