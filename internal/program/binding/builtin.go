package binding

import (
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/value/decode"
)

// clearDerived removes the defaults that the built-in recipes within a value fit to the inventory in Build. It keeps
// other values of those fields, and does not follow references, which the program shares.
//
// Such a field has the tag `hrun:"derived"`. One with `hrun:"follows"` is only cleared on request, since an enclosing
// recipe may read it.
func clearDerived(v reflect.Value, followers bool) {
	if !decode.IsGroup(v.Type()) {
		return
	}
	_, isRecipe := v.Type().MethodByName("Build")
	if !isRecipe || !isBuiltIn(v.Type()) || !hasDefaults(v.Type()) {
		for _, field := range v.Fields() {
			clearDerived(settable(field), followers)
		}
		return
	}
	for _, index := range derivedIndexes(v.Type(), nil, followers) {
		field := v.FieldByIndex(index)
		had := reflect.ValueOf(field.Interface())
		field.SetZero()
		if !withDefaults(v).FieldByIndex(index).Equal(had) {
			field.Set(had)
		}
	}
}

func derivedIndexes(t reflect.Type, outer []int, followers bool) (all [][]int) {
	for f := range t.Fields() {
		index := slices.Concat(outer, f.Index)
		switch {
		case decode.HasOption(f, "derived"), followers && decode.HasOption(f, "follows"):
			all = append(all, index)
		case f.IsExported() && decode.IsGroup(f.Type):
			all = append(all, derivedIndexes(f.Type, index, followers)...)
		}
	}
	return all
}
