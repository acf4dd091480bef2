package stepid

import (
	"reflect"
	"strings"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/tasks"
)

// HidesPart reports whether a value has a function or a struct with a lock, and so has more than its [Content].
//
// It does not enter the types of the packages that are skipped, nor those that only serve a program, such as a logger.
func HidesPart(value any, skips func(pkg string) bool) bool {
	v := reflect.Indirect(reflect.ValueOf(value))
	if !v.IsValid() {
		return false
	}
	s := hiddenSearch{skips: skips, own: v.Type().PkgPath()}
	return s.finds(v)
}

type hiddenSearch struct {
	skips func(pkg string) bool
	own   string // the package of the value
	seen  map[reference]bool
}

// reference is a pointer, a map or a slice. A struct has the address of its first field, so the type counts too.
type reference struct {
	address uintptr
	of      reflect.Type
	length  int // of a slice
}

func (s *hiddenSearch) finds(v reflect.Value) bool {
	if v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	if !v.IsValid() || !mayHide(v.Type()) {
		return false
	}
	if isSharedStore(v.Type()) {
		return true
	}
	if v.Kind() != reflect.Func && (s.skips(v.Type().PkgPath()) || s.hasNoContent(v.Type())) {
		return false
	}
	switch v.Kind() {
	case reflect.Func:
		return !v.IsNil()
	case reflect.Pointer:
		return s.visit(v) && s.finds(v.Elem())
	case reflect.Struct:
		return secret.HasLock(v.Type()) || s.findsInFields(v)
	case reflect.Array:
		return s.findsInElements(v)
	}
	return s.visit(v) && s.findsInElements(v)
}

// isSharedStore reports whether a type of package sync or atomic holds values of any kind.
func isSharedStore(t reflect.Type) bool {
	name, _, _ := strings.Cut(t.PkgPath()+"."+t.Name(), "[")
	return name == "sync.Map" || name == "sync/atomic.Value" || name == "sync/atomic.Pointer"
}

// hasNoContent reports whether a type is a logger, a lock, or a handle for something outside the program.
func (s *hiddenSearch) hasNoContent(t reflect.Type) bool {
	switch t.PkgPath() {
	case "context", "database/sql", "log/slog", "net", "net/http", "os", "sync", "sync/atomic", "testing":
		return true
	}
	isTask := reflect.PointerTo(t).Implements(reflect.TypeFor[tasks.Task]())
	return strings.HasSuffix(t.Name(), "Logger") && t.PkgPath() != s.own && !isTask
}

func (s *hiddenSearch) findsInFields(v reflect.Value) bool {
	for field, value := range v.Fields() {
		if !isLeftOut(field) && s.finds(value) {
			return true
		}
	}
	return false
}

func (s *hiddenSearch) findsInElements(v reflect.Value) bool {
	for _, element := range v.Seq2() {
		if s.finds(element) {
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
