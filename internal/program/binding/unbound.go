package binding

import (
	"reflect"
	"strings"

	"github.com/hrun-dev/hrun/internal/value/decode"
)

// A program may mean a zero, and Go cannot tell that from a field that is left out. So a recipe that is
// not bound keeps its zeros.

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
