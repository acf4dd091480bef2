package cli

import (
	"reflect"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/binding"
	"github.com/hrun-dev/hrun/internal/value/decode"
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

	source Source                // set by OfSource
	role   *program.CompiledRole // set by OfRole, and then nothing else is
}

// Of registers a recipe under a name. Its parameters are decoded from the inventory
// variable of that name, on top of defaults. If R has a method WithDefaults, pass its result: hrun keeps
// the zeros in defaults, and warns of those that the method would replace.
//
// If *R has a method SetInstance(name string), RECIPE@NAME calls it on a copy of defaults
// and then decodes the variable RECIPE_NAME. See [recipes.Instance].
func Of[R recipes.Recipe](name, doc string, defaults R) Recipe {
	r := Recipe{Name: name, Doc: doc, Defaults: defaults, Instance: instances(defaults)}
	r.New = func(inv *inventory.Inventory) (recipes.Recipe, error) {
		return binding.Override(inv, catalog.Recipe{Name: name}.Variable(), defaults, decode.WarnOf(inv))
	}
	return r
}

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
		return binding.Override(inv, variable, made, decode.WarnOf(inv))
	}
}

// Source is the origin of a recipe that hrun has compiled.
type Source struct {
	Dir    string // absolute, without symbolic links
	Digest string // SHA-256 of the program's local source files
}

// OfSource registers the recipe of "hrun apply ./DIR", whose generated main package calls
// it. The defaults are the result of R's method WithDefaults, if it has one.
func OfSource[R any, P interface {
	*R
	recipes.Recipe
}](name, doc string, source Source) Recipe {
	return Recipe{Name: name, Doc: doc, Defaults: binding.Defaults(P(new(R))), source: source, New: func(inv *inventory.Inventory) (recipes.Recipe, error) {
		return binding.Bind(inv, name, P(new(R)), decode.WarnOf(inv))
	}}
}

// OfRole registers the Go role in a directory, for the playbooks that name it. It cannot be applied directly.
// Defaults may be nil. A program that lists its roles itself only sets the source's Dir, which may
// then be relative to the working directory.
func OfRole[R any, P interface {
	*R
	recipes.Role
}](defaults func() R, source Source) Recipe {
	return Recipe{role: &program.CompiledRole{Dir: paths.Real(source.Dir), Digest: source.Digest, Package: reflect.TypeFor[R]().PkgPath(), New: func() any {
		if defaults == nil {
			return P(new(R))
		}
		return P(new(defaults()))
	}}}
}

// entry returns the recipe as the commands see it.
func (r Recipe) entry() catalog.Recipe {
	return catalog.Recipe{
		Name: r.Name, Doc: r.Doc, Defaults: r.Defaults, DefaultTexts: r.DefaultTexts, New: r.New, Instance: r.Instance,
		Dir: r.source.Dir, Digest: r.source.Digest,
	}
}
