package binding

import (
	"reflect"
	"strings"

	"github.com/hrun-dev/hrun/internal/value/decode"
)

// A program may mean a zero, and Go cannot tell that from a field that is left out. So a recipe that is
// not bound keeps its zeros.

// lackingDefaults returns the zero parameters that have a default, unless the inventory has set them to zero.
func (a *Audit) lackingDefaults(recipe any, given []decode.Parameter) (names []string) {
	if t := copyOf(recipe).Type(); isBuiltIn(t) || !hasDefaults(t) {
		return nil
	}
	hasDefault := map[string]bool{}
	for _, p := range decode.Parameters(copyOf(Defaults(recipe)), nil) {
		hasDefault[p.Name] = !p.Value.IsZero()
	}
	for _, p := range given {
		if p.Value.IsZero() && hasDefault[p.Name] && !a.ledger.SetToZero(p.Of, p.Key) {
			names = append(names, p.Name)
		}
	}
	return names
}

// missing returns the required parameters that are zero. A number is only doubtful, since 0 may be meant.
func (a *Audit) missing(given []decode.Parameter) (missing, doubtful []string) {
	for _, p := range given {
		switch v := p.Value; {
		case !p.Required || !v.IsZero() || v.Kind() == reflect.Bool:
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
	module := strings.TrimSuffix(reflect.TypeFor[Audit]().PkgPath(), "internal/program/binding")
	return strings.HasPrefix(t.PkgPath(), module+"recipes/") && !strings.HasSuffix(t.PkgPath(), "_test")
}
