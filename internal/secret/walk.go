package secret

import "reflect"

// Part is a value that [Walk] has reached.
type Part struct {
	Value reflect.Value
	Field reflect.StructField // zero unless the value is a field
	In    reflect.Type        // the struct that has the field
	Name  string              // of the closest exported field around it that is not embedded
	Key   bool                // it is the key of a map
}

// Walk calls visit for a value and, as long as visit returns true, for its parts at any
// depth. It follows each pointer once, since the value may be cyclic, and does not look at
// single bytes.
func Walk(value any, visit func(Part) bool) {
	walk(Part{Value: reflect.ValueOf(value)}, map[pointer]bool{}, visit)
}

// pointer includes the type, because a struct and its first field have the same address.
type pointer struct {
	address uintptr
	to      reflect.Type
}

func walk(p Part, followed map[pointer]bool, visit func(Part) bool) {
	v := p.Value
	if !v.IsValid() || !visit(p) {
		return
	}
	switch v.Kind() {
	case reflect.Interface:
		walk(Part{Value: v.Elem(), Name: p.Name}, followed, visit)
	case reflect.Pointer:
		if at := (pointer{v.Pointer(), v.Type()}); !followed[at] {
			followed[at] = true
			walk(Part{Value: v.Elem(), Name: p.Name}, followed, visit)
		}
	case reflect.Struct:
		for field, value := range v.Fields() {
			inner := Part{Value: value, Field: field, In: v.Type(), Name: p.Name}
			if field.IsExported() && !field.Anonymous {
				inner.Name = field.Name
			}
			walk(inner, followed, visit)
		}
	case reflect.Slice, reflect.Array:
		for i := 0; i < v.Len() && v.Type().Elem().Kind() != reflect.Uint8; i++ {
			walk(Part{Value: v.Index(i), Name: p.Name}, followed, visit)
		}
	case reflect.Map:
		at := pointer{v.Pointer(), v.Type()}
		if followed[at] { // it contains itself
			return
		}
		followed[at] = true
		defer delete(followed, at)
		for i := v.MapRange(); i.Next(); {
			walk(Part{Value: i.Key(), Name: p.Name, Key: true}, followed, visit)
			walk(Part{Value: i.Value(), Name: p.Name}, followed, visit)
		}
	}
}

// HasLock reports whether a type is a struct that contains a lock. Such a value, for example
// a client that tasks share, may change concurrently and is not part of a task's data.
func HasLock(t reflect.Type) bool {
	if t.Kind() != reflect.Struct {
		return false
	}
	for f := range t.Fields() {
		if pkg := f.Type.PkgPath(); pkg == "sync" || pkg == "sync/atomic" || HasLock(f.Type) {
			return true
		}
	}
	return false
}
