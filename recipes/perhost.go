package recipes

import (
	"fmt"
	"reflect"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/inventory"
)

// A Uniform recipe needs the same parameters on all its hosts, as a cluster does. It is
// refused if they differ, whatever the run's limit. So is a recipe that has one as a field.
type Uniform interface {
	Recipe

	// ParameterGroups names the groups whose hosts must agree on the parameters.
	ParameterGroups() []string
}

// PerHost returns a recipe that gives each host the parameters in its own variable. decode
// returns the recipe after calling [inventory.Inventory.Parameters] on its argument. limit
// is the run's host pattern, or empty: hosts outside it may get no tasks.
//
// The recipe is built for each value, with the whole inventory, and each host keeps the
// tasks that were built with its own. Stages with the same name and settings become one.
// The build fails if work that the hosts share depends on the value: a stage that runs
// once, one that creates hosts, or the tasks of a host that the inventory lacks.
func PerHost(inv *inventory.Inventory, variable, limit string, decode func(*inventory.Inventory) (Recipe, error)) (Recipe, error) {
	return perVariant(inv, variable, func() ([]inventory.Host, error) {
		if limit == "" {
			return inv.Hosts(), nil
		}
		return inv.Match(limit)
	}, decode)
}

// perVariant is [PerHost] with a function that returns the hosts within the limit.
func perVariant(inv *inventory.Inventory, variable string, limit func() ([]inventory.Host, error), decode func(*inventory.Inventory) (Recipe, error)) (Recipe, error) {
	all := inv.Variants(variable)
	switch len(all) {
	case 0:
		return decode(inv)
	case 1:
		return decode(all[0].Inventory)
	}
	included, err := limit()
	if err != nil {
		return nil, err
	}
	if len(included) == 0 { // the limit names only the control node
		included = inv.Hosts()
	}
	v := varied{variable: variable, of: map[string]*variant{}, included: map[string]bool{}}
	for _, h := range included {
		v.included[h.Name] = true
	}
	for _, each := range all {
		one := &variant{Variant: each}
		for _, name := range each.Hosts {
			v.of[name] = one
		}
	}
	var decoded []Recipe
	for _, each := range all {
		one := v.of[each.Hosts[0]]
		if !slices.ContainsFunc(each.Hosts, func(name string) bool { return v.included[name] }) {
			if !each.Unset { // its secrets may not be available here, so it is decoded only if needed
				v.outside = append(v.outside, sync.OnceValues(func() (Recipe, error) { return decode(each.Inventory) }))
			}
			continue
		}
		r, err := decode(each.Inventory)
		if r != nil && isUniform(reflect.TypeOf(r), map[reflect.Type]bool{}) {
			if r, err = decode(inv); err != nil || implementsUniform(reflect.TypeOf(r)) {
				return r, err
			}
			return perHost{[]Recipe{r}, variable, func(p *Play) error { return v.buildUniform(p, r) }}, nil
		}
		one.recipe, one.err, v.variants = r, err, append(v.variants, one)
		if err == nil {
			decoded = append(decoded, r)
		}
	}
	if decoded == nil {
		i := max(0, slices.IndexFunc(v.variants, func(one *variant) bool { return !one.Unset }))
		return nil, v.variants[i].fault(v.variants[i].err)
	}
	return perHost{decoded, variable, v.build}, nil
}

type perHost struct {
	Recipes []Recipe // exported so that their secrets are found, like those of any parameter

	variable string
	build    func(*Play) error
}

func (r perHost) Build(p *Play) error { return r.build(p) }

// buildUniform builds a recipe that has a [Uniform] one as a field. It names no groups, so
// the hosts that it changes must have the value.
func (v varied) buildUniform(p *Play, r Recipe) error {
	before := len(p.Stages)
	if err := p.buildRecipe(r); err != nil {
		return err
	}
	for _, s := range p.Stages[before:] {
		for _, h := range s.Hosts {
			if !s.ReadOnly() && !v.shared(h.Host) && v.included[h.Name] && v.of[h.Name].Unset {
				return fmt.Errorf("%s is not set for %s, which would get the parameters of other hosts; set them once, under \"all: vars: %[1]s:\"", v.variable, h.Name)
			}
		}
	}
	return nil
}

func implementsUniform(t reflect.Type) bool {
	return t.Implements(reflect.TypeFor[Uniform]()) || reflect.PointerTo(t).Implements(reflect.TypeFor[Uniform]())
}

func isUniform(t reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[t] {
		return false
	}
	seen[t] = true
	if implementsUniform(t) {
		return true
	}
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		return isUniform(t.Elem(), seen)
	case reflect.Struct:
		for field := range t.Fields() {
			if isUniform(field.Type, seen) {
				return true
			}
		}
	}
	return false
}
