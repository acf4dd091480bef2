package binding

import (
	"reflect"

	"github.com/hrun-dev/hrun/internal/value/decode"
)

// detach makes a settable value share no data with another. It copies the parameters at any depth, and clears the
// other references, which may lead to anything. Outer has the pointers that lead to the value, to end a cycle.
func detach(v reflect.Value, outer map[uintptr]bool) {
	switch kind := v.Kind(); {
	case v.IsZero():
	case decode.IsGroup(v.Type()):
		detachFields(v, outer)
	case kind == reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		for _, item := range v.Seq2() {
			detach(item, outer)
		}
	case kind == reflect.Map:
		own := reflect.MakeMap(v.Type())
		for key, item := range v.Seq2() {
			own.SetMapIndex(key, detached(item, outer))
		}
		v.Set(own)
	case kind == reflect.Pointer && !outer[v.Pointer()]:
		address := v.Pointer()
		outer[address] = true
		v.Set(detached(v.Elem(), outer).Addr().Convert(v.Type()))
		delete(outer, address)
	case isReference(v):
		v.SetZero()
	}
}

func detachFields(group reflect.Value, outer map[uintptr]bool) {
	for f, v := range group.Fields() {
		_, isParameter := decode.FieldName(f)
		if isParameter || !isReference(v) {
			detach(settable(v), outer)
		} else {
			settable(v).SetZero()
		}
	}
}

func detached(v reflect.Value, outer map[uintptr]bool) reflect.Value {
	own := reflect.New(v.Type()).Elem()
	own.Set(v)
	detach(own, outer)
	return own
}
