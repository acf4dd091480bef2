package cli

import (
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// Recipe is a recipe that can be named on the command line.
type Recipe struct {
	Name     string         // "hapx", or "hapx/verify" for one that shares the parameters of hapx
	Doc      string         // one-line description
	Defaults recipes.Recipe // with every parameter at its default

	// New returns the recipe with its parameters from the inventory. It is called for each
	// value that the hosts have; see [recipes.PerHost].
	New func(*inventory.Inventory) (recipes.Recipe, error)

	// DefaultTexts describes defaults that Defaults cannot hold, such as "one per CPU",
	// by parameter name. It only affects the output of "hrun recipes", and may be nil.
	DefaultTexts map[string]string

	// Instance is like New for RECIPE@NAME, whose parameters are in the given variable. It
	// is nil if the recipe has no instances.
	Instance func(inv *inventory.Inventory, name, variable string) (recipes.Recipe, error)

	source Source // set by OfSource
}

// Of registers a recipe under a name. Its parameters are decoded from the inventory
// variable of that name, on top of defaults.
//
// If *R has a method SetInstance(name string), RECIPE@NAME calls it on a copy of defaults
// and then decodes the variable RECIPE_NAME. See [recipes.Instance].
func Of[R recipes.Recipe](name, doc string, defaults R) Recipe {
	r := Recipe{Name: name, Doc: doc, Defaults: defaults, Instance: instances(defaults)}
	r.New = func(inv *inventory.Inventory) (recipes.Recipe, error) {
		made := defaults
		err := inv.Parameters(r.variable(), &made)
		return made, err
	}
	return r
}

// variable is the name of the inventory variable that holds the parameters.
func (r Recipe) variable() string {
	name, instance, named := strings.Cut(r.Name, "@")
	name, _, _ = strings.Cut(name, "/")
	if named {
		return name + "_" + instance
	}
	return name
}

// recipe looks up a recipe by directory, or by name with or without the "recipes/" prefix.
func (p *Program) recipe(written string) (Recipe, error) {
	if isPath(written) {
		for _, r := range p.Recipes {
			if r.source.Dir == resolved(written) {
				return r, nil
			}
		}
		return Recipe{}, &PathRecipeError{written}
	}
	name := strings.TrimSuffix(strings.TrimPrefix(written, "recipes/"), "/")
	var names []string
	for _, r := range p.Recipes {
		if r.Name == name {
			return r, nil
		}
		if instance, ok := strings.CutPrefix(name, r.Name+"@"); ok {
			return r.named(instance)
		}
		names = append(names, r.Name)
	}
	return Recipe{}, p.unknownRecipe(&UnknownRecipeError{written, inventory.Nearest(name, names)})
}

// ready looks up the recipes and decodes their parameters for the hosts within the limit.
func (p *Program) ready(inv *inventory.Inventory, names []string, limit string) ([]recipes.Recipe, error) {
	found := make([]Recipe, 0, len(names))
	for _, name := range names { // report unknown names before invalid parameters
		r, err := p.recipe(name)
		if err != nil {
			return nil, err
		}
		found = append(found, r)
	}
	ready := make([]recipes.Recipe, 0, len(names))
	for _, f := range found {
		r, err := recipes.PerHost(inv, f.variable(), limit, f.New)
		if err != nil {
			return nil, err
		}
		ready = append(ready, recipes.Named{Name: f.Name, Recipe: r})
	}
	return ready, nil
}
