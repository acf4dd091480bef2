package cli

import (
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// nameable is a pointer to a recipe that has instances.
type nameable interface{ SetInstance(name string) }

// instances returns the value of [Recipe.Instance].
func instances[R recipes.Recipe](defaults R) func(*inventory.Inventory, string, string) (recipes.Recipe, error) {
	if _, ok := any(&defaults).(nameable); !ok {
		return nil
	}
	return func(inv *inventory.Inventory, name, variable string) (recipes.Recipe, error) {
		made := defaults
		any(&made).(nameable).SetInstance(name)
		err := inv.Parameters(variable, &made)
		return made, err
	}
}

// named returns the recipe RECIPE@NAME.
func (r Recipe) named(name string) (Recipe, error) {
	switch {
	case r.Instance == nil:
		return Recipe{}, usagef("the recipe %s has no instances: remove @%s", r.Name, name)
	case name == "":
		return Recipe{}, usagef("%s@: the name of the instance is missing", r.Name)
	}
	r.Name += "@" + name
	variable := r.variable()
	r.New = func(inv *inventory.Inventory) (recipes.Recipe, error) {
		if !slices.ContainsFunc(inv.Hosts(), func(h inventory.Host) bool { _, set := h.Vars[variable]; return set }) {
			return nil, fmt.Errorf("%s: there is no such instance: set its parameters under \"all: vars: %s:\"", r.Name, variable)
		}
		return r.Instance(inv, name, variable)
	}
	return r, nil
}
