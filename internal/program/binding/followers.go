package binding

import (
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/value/decode"
)

// A field of a built-in recipe has the tag `hrun:"follows"` if its default depends on another parameter.

// clearFollowers removes such defaults from a built-in recipe, so that its Build takes them from the inventory's values.
// It leaves any other recipe alone, since that may read or choose them; see [warnOfDerived].
func clearFollowers(recipe reflect.Value) {
	if !isBuiltIn(recipe.Type()) || !decode.IsGroup(recipe.Type()) || !hasDefaults(recipe.Type()) {
		return
	}
	for _, f := range followersOf(recipe, "") {
		had := reflect.ValueOf(f.value.Interface())
		f.value.SetZero()
		if !withDefaults(recipe).FieldByIndex(f.index).Equal(had) {
			f.value.Set(had)
		}
	}
}

type follower struct {
	field
	index []int // within the recipe
}

func followersOf(group reflect.Value, prefix string, outer ...int) (all []follower) {
	for f, v := range group.Fields() {
		index := slices.Concat(outer, f.Index)
		key, _ := decode.FieldName(f)
		switch {
		case decode.Follows(f):
			all = append(all, follower{field{prefix + f.Name, settable(v), group.Type(), key}, index})
		case f.IsExported() && decode.IsGroup(f.Type):
			all = append(all, followersOf(v, prefix+f.Name+".", index...)...)
		}
	}
	return all
}
