package stepid

import (
	"reflect"
	"strings"

	"github.com/hrun-dev/hrun/internal/secret"
)

// HidesPart reports whether a value has a function or a struct with a lock, and so has more than its [Content].
//
// It only enters the types for which enters is true, and the other types of their packages. What the rest hide is rarely
// content: a logger has a lock, and so has a host of the inventory.
func HidesPart(value any, enters func(reflect.Type) bool) bool {
	s := hiddenSearch{enters: enters}
	return s.finds(reflect.ValueOf(value), "")
}

type hiddenSearch struct {
	enters func(reflect.Type) bool
	seen   map[reference]bool
}

// reference is a pointer, a map or a slice. A struct has the address of its first field, so the type counts too.
type reference struct {
	address uintptr
	of      reflect.Type
	length  int // of a slice
}

// finds reports whether v hides a part. Pkg is the package of the enclosing type, or "" if there is none.
func (s *hiddenSearch) finds(v reflect.Value, pkg string) bool {
	if v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	if !v.IsValid() || !mayHide(v.Type()) {
		return false
	}
	if pkg != "" && isSharedStore(v.Type()) {
		return true
	}
	isFunction := pkg != "" && v.Kind() == reflect.Func // whichever package has named its type
	if own := v.Type().PkgPath(); own != "" && own != pkg && !isFunction {
		if !s.enters(v.Type()) {
			return false
		}
		pkg = own
	}
	switch v.Kind() {
	case reflect.Func:
		return !v.IsNil()
	case reflect.Pointer:
		return s.visit(v) && s.finds(v.Elem(), pkg)
	case reflect.Struct:
		return secret.HasLock(v.Type()) || s.findsInFields(v, pkg)
	case reflect.Array:
		return s.findsInElements(v, pkg)
	}
	return s.visit(v) && s.findsInElements(v, pkg)
}

// isSharedStore reports whether a type of package sync or atomic holds values of any kind.
func isSharedStore(t reflect.Type) bool {
	name, _, _ := strings.Cut(t.PkgPath()+"."+t.Name(), "[")
	return name == "sync.Map" || name == "sync/atomic.Value" || name == "sync/atomic.Pointer"
}

func (s *hiddenSearch) findsInFields(v reflect.Value, pkg string) bool {
	for field, value := range v.Fields() {
		if !isLeftOut(field) && s.finds(value, pkg) {
			return true
		}
	}
	return false
}

func (s *hiddenSearch) findsInElements(v reflect.Value, pkg string) bool {
	for _, element := range v.Seq2() {
		if s.finds(element, pkg) {
			return true
		}
	}
	return false
}

// visit notes a reference, and reports whether it is new.
func (s *hiddenSearch) visit(v reflect.Value) bool {
	key := reference{address: v.Pointer(), of: v.Type()}
	if v.Kind() == reflect.Slice {
		key.length = v.Len()
	}
	if s.seen[key] {
		return false
	}
	if s.seen == nil {
		s.seen = map[reference]bool{}
	}
	s.seen[key] = true
	return true
}

// mayHide reports false for texts and numbers, and for lists and maps of those.
func mayHide(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Array, reflect.Map, reflect.Pointer, reflect.Slice:
		return isComposite(t.Elem().Kind())
	}
	return isComposite(t.Kind())
}

func isComposite(k reflect.Kind) bool {
	switch k {
	case reflect.Array, reflect.Func, reflect.Interface, reflect.Map, reflect.Pointer, reflect.Slice, reflect.Struct:
		return true
	}
	return false
}
