package kept

import (
	"bytes"
	"io"
	"reflect"
	"runtime/debug"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/recipes"
)

// class says how a snapshot treats a struct.
type class int

const (
	plain   class = iota // field by field
	whole                // as one value, like a time
	shared               // other goroutines may use it, so it is only measured
	private              // not at all: restoring it could corrupt a stream or another package's state
)

// types classifies structs.
type types struct {
	module  string // of the program, followed by a slash; empty for hrun itself
	classes map[typeIn]classIn
}

// Own is the package of the closest recipe or role: around the struct, and for its fields.
type (
	typeIn struct {
		of  reflect.Type
		own string
	}
	classIn struct {
		class
		own string
	}
)

func newTypes() *types {
	all := &types{classes: map[typeIn]classIn{}}
	info, ok := debug.ReadBuildInfo()
	if ok && !strings.HasPrefix(reflect.TypeFor[types]().PkgPath(), info.Main.Path) {
		all.module = info.Main.Path + "/"
	}
	return all
}

func (all *types) classOf(t reflect.Type, own string) classIn {
	c, known := all.classes[typeIn{t, own}]
	if !known {
		c = all.classify(t, own)
		all.classes[typeIn{t, own}] = c
	}
	return c
}

func (all *types) classify(t reflect.Type, own string) classIn {
	pkg := t.PkgPath()
	builds := implements[recipes.Recipe](t) || implements[recipes.Role](t)
	if builds {
		own = pkg
	}
	ofProgram := pkg == own || pkg == "" || pkg == "main" || all.module != "" && strings.HasPrefix(pkg+"/", all.module)
	open := ofProgram || allExported(t)
	switch {
	case t == reflect.TypeFor[strings.Builder](), t == reflect.TypeFor[bytes.Buffer]():
		return classIn{plain, own}
	case !builds && (implements[io.Reader](t) || implements[io.Writer](t)):
		return classIn{private, own}
	case open && hasLock(t):
		return classIn{shared, own}
	case open:
		return classIn{plain, own}
	case t.NumMethod() > 0 && !hasLock(t): // its methods take a copy
		return classIn{whole, own}
	}
	return classIn{private, own}
}

// hasLock also counts a pointer to a lock.
func hasLock(t reflect.Type) bool {
	for f := range t.Fields() {
		if f.Type == reflect.TypeFor[sync.Locker]() || f.Type.Kind() == reflect.Pointer && f.Type.Elem().PkgPath() == "sync" {
			return true
		}
	}
	return secret.HasLock(t)
}

// isFlat reports whether the values of a type refer to nothing that can change.
func isFlat(t reflect.Type) bool {
	if t.Kind() != reflect.Struct {
		return t.Kind() == reflect.String || t.Kind() <= reflect.Complex128
	}
	for f := range t.Fields() {
		if !isFlat(f.Type) {
			return false
		}
	}
	return !hasLock(t) && !strings.HasPrefix(t.PkgPath(), "sync")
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
