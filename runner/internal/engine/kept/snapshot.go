package kept

import (
	"bytes"
	"io"
	"reflect"
	"runtime/debug"
	"strings"
	"sync"
	"unsafe"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/recipes"
)

// snapshot is the plain data that some recipes reach. Each build reads that anyway, to find its secrets.
type snapshot struct {
	values values
	maps   map[unsafe.Pointer]reflect.Value
	locked map[cell]int // the lengths of the lists and maps behind a mutex

	module string // of the program, followed by a slash; may be empty
}

func take(all []any) snapshot {
	if all == nil {
		return snapshot{}
	}
	s := snapshot{values{}, map[unsafe.Pointer]reflect.Value{}, map[cell]int{}, mainModule()}
	for _, r := range all {
		s.walk(copyOf(reflect.ValueOf(r)), "", false)
	}
	return s
}

// mainModule returns "" for hrun itself.
func mainModule() string {
	info, ok := debug.ReadBuildInfo()
	if !ok || strings.HasPrefix(reflect.TypeFor[snapshot]().PkgPath(), info.Main.Path) {
		return ""
	}
	return info.Main.Path + "/"
}

// reaches reports whether the snapshot has a variable, or the map of an entry.
func (s snapshot) reaches(c cell) bool {
	if c.entry {
		return s.maps[c.at].IsValid()
	}
	return s.values[c].IsValid()
}

// changed returns the values that their cells no longer have.
func (s snapshot) changed() values {
	found := values{}
	for c, old := range s.values {
		if !identical(old, c.get()) {
			found[c] = old
		}
	}
	for _, m := range s.maps {
		for key := range m.Seq() {
			if c := entry(m, key); !s.values[c].IsValid() {
				found[c] = reflect.Value{}
			}
		}
	}
	return found
}

// walk adds an addressable value, or only what it refers to if it is a copy. Own is the package of the
// closest recipe or role around it.
func (s snapshot) walk(v reflect.Value, own string, inPlace bool) {
	switch v.Kind() {
	case reflect.Invalid:
	case reflect.Struct:
		s.walkStruct(v, own, inPlace)
	case reflect.Array:
		s.walkItems(v, own, inPlace)
	default:
		if inPlace && s.reaches(variable(v)) {
			return
		}
		if inPlace {
			s.values[variable(v)] = copyOf(v)
		}
		s.follow(v, own)
	}
}

func (s snapshot) follow(v reflect.Value, own string) {
	switch v.Kind() {
	case reflect.Pointer:
		s.walk(v.Elem(), own, true)
	case reflect.Interface:
		s.walk(copyOf(v.Elem()), own, false)
	case reflect.Slice:
		s.walkItems(v, own, true)
	case reflect.Map:
		if v.IsNil() || s.maps[v.UnsafePointer()].IsValid() {
			return
		}
		s.maps[v.UnsafePointer()] = copyOf(v)
		for key, value := range v.Seq2() {
			value = copyOf(value)
			s.values[entry(v, key)] = value
			s.walk(value, own, false)
		}
	}
}

// walkItems leaves out the bytes of a large file.
func (s snapshot) walkItems(list reflect.Value, own string, inPlace bool) {
	if list.Type().Elem().Kind() != reflect.Uint8 {
		for _, item := range list.Seq2() {
			s.walk(item, own, inPlace)
		}
		return
	}
	if inPlace && list.Len() > 0 && list.Len() <= 1<<20 {
		c := cell{at: list.Index(0).Addr().UnsafePointer(), of: reflect.ArrayOf(list.Len(), list.Type().Elem())}
		s.values[c] = c.get()
	}
}

// walkStruct leaves out the private state of other packages and of streams, which is not valid by itself.
func (s snapshot) walkStruct(v reflect.Value, own string, inPlace bool) {
	t := v.Type()
	builds := implements[recipes.Recipe](t) || implements[recipes.Role](t)
	if builds {
		own = t.PkgPath()
	}
	isOwn := t.PkgPath() == own || t.PkgPath() == "" || t.PkgPath() == "main" || s.module != "" && strings.HasPrefix(t.PkgPath()+"/", s.module)
	switch {
	case t == reflect.TypeFor[strings.Builder](), t == reflect.TypeFor[bytes.Buffer]():
	case !builds && (implements[io.Reader](t) || implements[io.Writer](t)), !isOwn && !allExported(t):
		return
	case hasLock(t):
		s.measure(v)
		return
	}
	for _, f := range v.Fields() {
		s.walk(settable(f), own, inPlace)
	}
}

// measure only reads a struct that other goroutines may use, and only if it has one mutex, which is free.
func (s snapshot) measure(v reflect.Value) {
	var locks []any
	for field, f := range v.Fields() {
		if field.Type.PkgPath() == "sync" {
			locks = append(locks, settable(f).Addr().Interface())
		}
	}
	if len(locks) != 1 {
		return
	}
	mutex, ok := locks[0].(interface {
		sync.Locker
		TryLock() bool
	})
	held := ok && mutex.TryLock()
	if !held {
		return
	}
	defer mutex.Unlock()
	for _, f := range v.Fields() {
		if f.Kind() == reflect.Slice || f.Kind() == reflect.Map {
			s.locked[variable(f)] = f.Len()
		}
	}
}

// hasLock also counts a pointer to a lock.
func hasLock(t reflect.Type) bool {
	for f := range t.Fields() {
		if f.Type.Implements(reflect.TypeFor[sync.Locker]()) {
			return true
		}
	}
	return secret.HasLock(t)
}

func implements[I any](t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[I]())
}

func allExported(t reflect.Type) bool {
	for f := range t.Fields() {
		if !f.IsExported() {
			return false
		}
	}
	return true
}

func settable(field reflect.Value) reflect.Value {
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem()
}
