package module

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
)

// Bind returns the arguments, or an error for one that the module does not implement. If they
// violate its schema, [Args.Err] says how.
func (m Module) Bind(given *jinja.Dict) (*Args, error) { return m.BindPart(given, nil) }

// BindPart is like [Module.Bind] while some arguments are not known, and may have any value or
// none. Unknown has their names or aliases, or [Any] if every name that is not given may be one.
func (m Module) BindPart(given *jinja.Dict, unknown []string) (*Args, error) {
	a := &Args{module: m, values: map[string]any{}}
	ranks := map[string]int{}
	for key, v := range given.All {
		name := fmt.Sprint(key)
		if err := m.Accepts(name); err != nil {
			return nil, err
		}
		p, _ := m.Param(name)
		if rank := 1 + slices.Index(p.Aliases, name); v != (jinja.Omit{}) && rank >= ranks[p.Name] {
			a.values[p.Name], ranks[p.Name] = v, rank
		}
	}
	a.violation = a.validate(func(p Param) bool {
		if slices.Contains(unknown, Any) && !a.Has(p.Name) {
			return false
		}
		return !slices.ContainsFunc(unknown, func(name string) bool { return name == p.Name || slices.Contains(p.Aliases, name) })
	})
	return a, nil
}

// Inherit takes the arguments that are not given from defaults.
func (a *Args) Inherit(defaults *Args) {
	for name, v := range defaults.values {
		if !a.Has(name) {
			a.values[name] = v
		}
	}
	a.violation = a.validate(func(Param) bool { return true })
}

// validate checks the known arguments against the schema. What Ansible would refuse too comes
// before what only hrun cannot do.
func (a *Args) validate(known func(Param) bool) error {
	var missing []string
	var faults []error
	for _, p := range a.module.Params {
		switch {
		case !known(p):
		case a.Has(p.Name):
			faults = append(faults, a.fault(p))
		case p.Required:
			missing = append(missing, p.Name)
		case a.IsNull(p.Name):
			faults = append(faults, p.nullFault())
		}
	}
	switch {
	case missing != nil && a.module.Missing != "":
		return errors.New(a.module.Missing)
	case missing != nil:
		return errMissing(missing)
	}
	isUnknown := func(name string) bool {
		p, _ := a.module.Param(name)
		return !known(p)
	}
	for _, r := range a.module.Rules {
		if !slices.ContainsFunc(r.Params, isUnknown) {
			faults = append(faults, r.Check(a))
		}
	}
	invalid := cmp.Or(slices.DeleteFunc(slices.Clone(faults), IsUnsupported)...)
	return cmp.Or(invalid, cmp.Or(faults...))
}

// fault returns why an argument that is given does not fit its parameter, or nil.
func (a *Args) fault(p Param) error {
	trial := &Args{module: a.module, values: a.values}
	items := []any{a.Value(p.Name)}
	switch p.Type {
	case Boolean:
		trial.Bool(p.Name, false)
	case Integer:
		trial.Int(p.Name, 0)
	case List:
		items = trial.List(p.Name)
		if p.OnlyEmpty && len(items) > 0 {
			trial.Unsupported("hrun does not implement %s", p.Name)
		}
		for _, item := range items {
			one := &Args{module: a.module, values: map[string]any{p.Name: item}}
			trial.err = cmp.Or(trial.err, one.fault(Param{Name: p.Name, Type: p.Items, Keys: p.Keys}))
		}
	case Mapping:
		if d := trial.Dict(p.Name); d != nil && p.Keys != nil {
			for key := range d.All {
				if !slices.Contains(p.Keys, fmt.Sprint(key)) {
					trial.Invalid("%s has the key %q, but takes only: %s", p.Name, fmt.Sprint(key), strings.Join(p.Keys, ", "))
				}
			}
		}
	}
	if p.Choices != nil {
		for _, item := range items {
			_, err := p.choose(item, trial.text(p.Name, item))
			trial.err = cmp.Or(trial.err, err)
		}
	}
	return trial.err
}
