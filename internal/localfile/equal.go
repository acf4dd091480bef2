package localfile

import "reflect"

// Equal is like [reflect.DeepEqual], but ignores hooks.
func Equal(a, b any) bool {
	return reflect.DeepEqual(a, b) || visited{}.equal(reflect.ValueOf(a), reflect.ValueOf(b))
}

// visited has the pairs of references that a comparison has followed, since a value may hold itself.
type visited map[[2]reference]bool

type reference struct {
	to      reflect.Type
	address uintptr
	length  int
}

func referenceOf(v reflect.Value) reference {
	r := reference{to: v.Type(), address: v.Pointer()}
	if v.Kind() != reflect.Pointer {
		r.length = v.Len()
	}
	return r
}

func (seen visited) equal(a, b reflect.Value) bool {
	if !a.IsValid() || !b.IsValid() {
		return a.IsValid() == b.IsValid()
	}
	if a.Type() != b.Type() {
		return false
	}
	switch a.Kind() {
	case reflect.Pointer, reflect.Map, reflect.Slice:
		pair := [2]reference{referenceOf(a), referenceOf(b)}
		if pair[0] == pair[1] || seen[pair] {
			return true
		}
		seen[pair] = true
		return a.IsNil() == b.IsNil() && pair[0].length == pair[1].length && seen.equalParts(a, b)
	case reflect.Struct, reflect.Array, reflect.Interface:
		return a.Type() == reflect.TypeFor[Hook]() || seen.equalParts(a, b)
	case reflect.Func:
		return a.IsNil() && b.IsNil()
	}
	return a.Equal(b)
}

// equalParts takes values of one type and length.
func (seen visited) equalParts(a, b reflect.Value) bool {
	same := true
	switch a.Kind() {
	case reflect.Struct:
		for i := range a.NumField() {
			same = same && seen.equal(a.Field(i), b.Field(i))
		}
	case reflect.Slice, reflect.Array:
		for i := range a.Len() {
			same = same && seen.equal(a.Index(i), b.Index(i))
		}
	case reflect.Map:
		for _, key := range a.MapKeys() {
			same = same && seen.equal(a.MapIndex(key), b.MapIndex(key))
		}
	default:
		return seen.equal(a.Elem(), b.Elem())
	}
	return same
}
