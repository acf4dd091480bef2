package binding

import (
	"context"
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/inventory"
)

// Cluster is a recipe that names its variable. The built-in ones read the variables of all clusters
// to find conflicts, so [inventory.Inventory.Unused] does not tell whether one has got its parameters.
type Cluster interface{ Variable() string }

// WarnOfUnbound reports a cluster that is built without the parameters in its variable. The cluster
// calls it, since an [Audit] does not see a recipe that another one includes.
func WarnOfUnbound(ctx context.Context, inv *inventory.Inventory, name string, r Cluster, warn func(string)) {
	ledger, variable, t := ledgerOfBuild(ctx, inv), r.Variable(), reflect.TypeOf(r)
	if ledger.Has(variable) || !lacksParameters(inv, variable, r) {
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

// lacksParameters reports whether a variable sets a field for which a recipe has only a zero or its default.
// A program may also have got the values in another way, as from an earlier copy of the inventory.
func lacksParameters(inv *inventory.Inventory, variable string, recipe any) bool {
	if !isSet(inv, variable) {
		return false
	}
	given := copyOf(recipe)
	set, blank := reflect.New(given.Type()).Elem(), reflect.New(given.Type()).Elem()
	err := Peek(inv, variable, set.Addr().Interface())
	if err != nil && set.IsZero() { // as when hosts disagree
		return true
	}
	defaults := []reflect.Value{blank}
	if hasDefaults(given.Type()) {
		defaults = append(defaults, copyOf(withDefaults(blank).Interface()))
	}
	return slices.ContainsFunc(defaults, func(d reflect.Value) bool { return lacks(given, set, d) })
}

// Peek is like [inventory.Inventory.Parameters], but the variable does not count as decoded.
func Peek(inv *inventory.Inventory, variable string, into any) error {
	view := *inv
	decode.SetLedger(&view, &decode.Ledger{})
	return view.Parameters(variable, into)
}

// lacks reports whether a field that is set has the value of the defaults instead.
func lacks(given, set, defaults reflect.Value) bool {
	if !decode.IsGroup(given.Type()) {
		return !set.IsZero() && !equal(given, set) && equal(given, defaults)
	}
	for i := range given.NumField() {
		if lacks(settable(given.Field(i)), settable(set.Field(i)), settable(defaults.Field(i))) {
			return true
		}
	}
	return false
}

func equal(a, b reflect.Value) bool { return reflect.DeepEqual(a.Interface(), b.Interface()) }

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
