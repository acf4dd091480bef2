package binding

import (
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/value/decode"
)

// A zero field selects its default, but a program keeps the values that it has set, and Go cannot tell
// the two apart. So a recipe that is not bound keeps a zero wherever there is a sign that it is meant:
//
//   - The program has decoded it from the inventory.
//   - It is a boolean, which has no other way to be false.
//   - Another field has its default, so the program seems to have started from WithDefaults.

// gap is a zero field that has a default.
type gap struct {
	name             string
	field, byDefault reflect.Value
}

type gapFinder struct {
	ledger       *decode.Ledger
	gaps         []gap
	fromDefaults bool
}

// find compares a struct with its own defaults, and with those of a zero recipe.
func (f *gapFinder) find(prefix string, given, defaults, initial reflect.Value) {
	for i := range given.NumField() {
		name, named := decode.FieldName(given.Type().Field(i))
		field, byDefault := given.Field(i), defaults.Field(i)
		switch {
		case !field.CanSet():
		case decode.IsGroup(field.Type()) && named:
			f.find(prefix+name+".", field, byDefault, initial.Field(i))
		case decode.IsGroup(field.Type()):
			f.find(prefix, field, byDefault, initial.Field(i))
		case !named:
		case !field.IsZero():
			f.fromDefaults = f.fromDefaults || reflect.DeepEqual(field.Interface(), initial.Field(i).Interface())
		case !byDefault.IsZero() && !f.ledger.SetToZero(given.Type(), name):
			f.gaps = append(f.gaps, gap{prefix + name, field, byDefault})
		}
	}
}

// withDefaults returns the recipe to build, and notes which defaults it has got.
func (a *Audit) withDefaults(recipe any) any {
	made := reflect.Indirect(reflect.ValueOf(recipe))
	if made.Kind() != reflect.Struct || isBuiltIn(made.Type()) || !hasDefaults(made.Type()) {
		return recipe
	}
	if _, buildsCopy := made.Type().MethodByName("Build"); buildsCopy { // otherwise the program may read what Build stores
		made = copyOf(recipe)
	}
	f := gapFinder{ledger: a.ledger}
	f.find("", made, copyOf(Defaults(recipe)), initialDefaults(made.Type()))
	for _, g := range f.gaps {
		if f.fromDefaults || g.field.Kind() == reflect.Bool {
			a.kept = append(a.kept, g.name)
			continue
		}
		g.field.Set(g.byDefault)
		a.filled = append(a.filled, g.name)
	}
	return like(recipe, made)
}

// initialDefaults returns the defaults of a zero recipe, or that itself if WithDefaults cannot take one.
func initialDefaults(t reflect.Type) (initial reflect.Value) {
	initial = reflect.Zero(t)
	defer func() { _ = recover() }()
	return copyOf(Defaults(initial.Interface()))
}

// missing returns the required parameters that are zero. A number is only doubtful, since 0 may be meant.
func (a *Audit) missing(given []decode.Parameter) (missing, doubtful []string) {
	for _, p := range given {
		switch v := p.Value; {
		case !p.Required || !v.IsZero() || v.Kind() == reflect.Bool || slices.Contains(a.kept, p.Name):
		case a.ledger.SetToZero(p.Of, p.Key):
		case v.CanInt() || v.CanUint() || v.CanFloat():
			doubtful = append(doubtful, p.Name)
		default:
			missing = append(missing, p.Name)
		}
	}
	return missing, doubtful
}

// isBuiltIn reports whether the recipe is one of hrun's, whose Build applies its defaults.
func isBuiltIn(t reflect.Type) bool {
	module := strings.TrimSuffix(reflect.TypeFor[Audit]().PkgPath(), "internal/binding")
	return strings.HasPrefix(t.PkgPath(), module+"recipes/") && !strings.HasSuffix(t.PkgPath(), "_test")
}
