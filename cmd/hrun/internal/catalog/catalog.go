// Package catalog finds the recipes that a command line names, and decodes their
// parameters.
package catalog

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// Catalog holds the recipes of a program.
type Catalog struct {
	OnlyPlaybooks bool // every name is that of a playbook

	Recipes []Recipe
	Roles   []program.CompiledRole
	Compile bool // directories are accepted as recipes
}

// MayRecompile reports whether the program is hrun itself, or one that it has compiled.
func (c Catalog) MayRecompile() bool {
	return c.Compile || slices.ContainsFunc(c.Recipes, func(r Recipe) bool { return r.Digest != "" }) ||
		slices.ContainsFunc(c.Roles, func(r program.CompiledRole) bool { return r.Digest != "" })
}

// Recipe is a recipe that can be named on the command line. See cli.Recipe for the fields.
type Recipe struct {
	Name, Doc    string
	Defaults     recipes.Recipe
	DefaultTexts map[string]string
	New          func(*inventory.Inventory) (recipes.Recipe, error)
	Instance     func(inv *inventory.Inventory, name, variable string) (recipes.Recipe, error)

	Dir, Digest string // of a recipe that hrun has compiled; see cli.Source
}

// Variable is the name of the inventory variable that holds the parameters.
func (r Recipe) Variable() string {
	name, instance, named := strings.Cut(r.Name, "@")
	name, _, _ = strings.Cut(name, "/")
	if named {
		return name + "_" + instance
	}
	return name
}

// Find looks up a recipe by directory, or by name with or without the "recipes/" prefix.
func (c Catalog) Find(written string) (Recipe, error) {
	if IsPath(written) {
		for _, r := range c.Recipes {
			if r.Dir == paths.Real(written) {
				return r, nil
			}
		}
		return Recipe{}, &cmderr.PathRecipeError{Path: written}
	}
	name := strings.TrimSuffix(strings.TrimPrefix(written, "recipes/"), "/")
	var names []string
	for _, r := range c.Recipes {
		if r.Name == name {
			return r, nil
		}
		if instance, ok := strings.CutPrefix(name, r.Name+"@"); ok {
			return r.instance(instance)
		}
		names = append(names, r.Name)
	}
	return Recipe{}, c.unknownRecipe(&cmderr.UnknownRecipeError{Name: written, Nearest: inventory.Nearest(name, names)})
}

// Decode looks up the recipes and decodes their parameters for the hosts within the limit.
func (c Catalog) Decode(inv *inventory.Inventory, names []string, limit string) ([]recipes.Recipe, error) {
	found := make([]Recipe, 0, len(names))
	for _, name := range names { // report unknown names before invalid parameters
		r, err := c.Find(name)
		if err != nil {
			return nil, err
		}
		found = append(found, r)
	}
	decoded := make([]recipes.Recipe, 0, len(names))
	for _, f := range found {
		r, err := recipes.PerHost(inv, f.Variable(), limit, f.New)
		if err != nil {
			return nil, err
		}
		decoded = append(decoded, recipes.Named{Name: f.Name, Recipe: r})
	}
	return decoded, nil
}

// instance returns the recipe RECIPE@NAME.
func (r Recipe) instance(name string) (Recipe, error) {
	switch {
	case r.Instance == nil:
		return Recipe{}, cmderr.Usagef("the recipe %s has no instances: remove @%s", r.Name, name)
	case name == "":
		return Recipe{}, cmderr.Usagef("%s@: the name of the instance is missing", r.Name)
	}
	r.Name += "@" + name
	variable := r.Variable()
	r.New = func(inv *inventory.Inventory) (recipes.Recipe, error) {
		if !slices.ContainsFunc(inv.Hosts(), func(h inventory.Host) bool { _, set := h.Vars[variable]; return set }) {
			return nil, fmt.Errorf("%s: there is no such instance: set its parameters under \"all: vars: %s:\"", r.Name, variable)
		}
		return r.Instance(inv, name, variable)
	}
	return r, nil
}
