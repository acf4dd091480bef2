package binding

import (
	"context"
	"reflect"

	"github.com/hrun-dev/hrun/inventory"
)

// Cluster is a recipe that names its variable. The built-in ones read the variables of all clusters
// to find conflicts, so [inventory.Inventory.Unused] does not tell whether one has got its parameters.
type Cluster interface{ Variable() string }

// WarnOfUnbound reports a cluster that is built without the parameters in its variable. The cluster
// calls it, since an [Audit] does not see a recipe that another one includes.
func WarnOfUnbound(ctx context.Context, inv *inventory.Inventory, name string, r Cluster, warn func(string)) {
	ledger, variable, t := ledgerOfBuild(ctx, inv), r.Variable(), reflect.TypeOf(r)
	if ledger.Has(variable) || !isSet(inv, variable) {
		return
	}
	for decoded := range ledger.Types() {
		if holds(decoded, t, map[reflect.Type]bool{}) { // its parameters may be from another variable
			return
		}
	}
	warn(unboundWarning(variable, name, bindAdvice(variable)))
	ledger.NoteReported(variable) // so that the audit does not repeat the warning
}

// holds reports whether a value of one type can contain a value of another.
func holds(outer, inner reflect.Type, seen map[reflect.Type]bool) bool {
	if outer == inner || seen[outer] {
		return outer == inner
	}
	seen[outer] = true
	switch outer.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		return holds(outer.Elem(), inner, seen)
	case reflect.Struct:
		for f := range outer.Fields() {
			if holds(f.Type, inner, seen) {
				return true
			}
		}
	}
	return false
}
