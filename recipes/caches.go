package recipes

import (
	"fmt"
	"path"
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/recipes/internal/filetrace"
	"github.com/hrun-dev/hrun/recipes/internal/packagefiles"
)

// builtRecipe is a recipe of the play, with its parameters.
type builtRecipe struct {
	Recipe
	preset map[string]bool // the parameters that were not empty before the first build
}

// noteRecipe precedes its Build.
func (p *Play) noteRecipe(r Recipe) {
	type presetOf struct {
		typ   reflect.Type
		index int
	}
	preset := program.PerJob(p.Context(), presetOf{reflect.TypeOf(r), len(p.built)}, func() map[string]bool {
		isSet := map[string]bool{}
		for field, value := range structOf(r).Fields() {
			isSet[field.Name] = field.IsExported() && value.Kind() != reflect.Struct && !value.IsZero()
		}
		return isSet
	})
	p.built = append(p.built, builtRecipe{r, preset})
}

// caches implements [program.Outline.Caches].
func (p *Play) caches() (all []cachedfile.Cache) {
	type cachesOf packagefiles.Package
	seen := map[packagefiles.Package]bool{}
	for _, file := range p.sourceFiles() {
		text := p.readSource(file)
		if seen[text.pkg] {
			continue
		}
		seen[text.pkg] = true
		found := program.PerJob(p.Context(), cachesOf(text.pkg), func() []filetrace.Cache { return filetrace.Caches(text.files) })
		for _, c := range found {
			if c.Owner == "" || p.keepsFieldsOf(c.Owner) {
				all = append(all, p.describeCache(c, file))
			}
		}
	}
	return all
}

// describeCache takes any file of the cache's package.
func (p *Play) describeCache(c filetrace.Cache, file string) cachedfile.Cache {
	line := func(call filetrace.Call) string { return fmt.Sprint(call.File, ":", call.Line) }
	described := cachedfile.Cache{Line: path.Join(path.Base(path.Dir(file)), line(c.At)), Uses: map[string]bool{}, StagesBefore: c.StagesBefore}
	described.Preset = slices.ContainsFunc(p.built, func(r builtRecipe) bool { return pointsTo(r.Recipe, c.Owner) && r.preset[c.Tested] })
	for call := range c.Calls {
		described.Uses[line(call)] = true
	}
	described.Paths, described.Complete = c.Paths(filetrace.Inputs{Dir: p.readSource(file).pkg.Dir, Fields: p.fieldValues})
	return described
}

// keepsFieldsOf reports whether all builds share a recipe of the named type.
func (p *Play) keepsFieldsOf(typeName string) bool {
	return slices.ContainsFunc(program.OutlineOf(p.Context()).Recipes, func(given any) bool {
		_, r := unwrap(given.(Recipe))
		return pointsTo(r, typeName)
	})
}

// fieldValues returns the strings that the play's recipes, or its Go role, have in a field of their own.
func (p *Play) fieldValues(name string) (values []string) {
	values = slices.Clone(program.OutlineOf(p.Context()).RoleFields[name])
	for _, r := range p.built {
		for field, value := range structOf(r.Recipe).Fields() {
			if field.Name == name && value.Kind() == reflect.String {
				values = append(values, value.String())
			}
		}
	}
	return values
}

// structOf returns an empty struct for a recipe of any other kind.
func structOf(r Recipe) reflect.Value {
	v := reflect.Indirect(reflect.ValueOf(r))
	if v.Kind() != reflect.Struct {
		return reflect.ValueOf(struct{}{})
	}
	return v
}
