// Package builtin tells hrun's own tasks from those of its users, of which it knows only the interface.
package builtin

import (
	"reflect"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
)

// Is reports whether a task's type is hrun's own, and not from an example or a test. A wrapper that only sets
// variables counts as the task in it.
func Is(t tasks.Task) bool {
	kind := reflect.TypeOf(t)
	if kind.Kind() == reflect.Pointer {
		kind = kind.Elem()
	}
	module := strings.TrimSuffix(reflect.TypeFor[tasks.Change]().PkgPath(), "tasks")
	pkg, inModule := strings.CutPrefix(kind.PkgPath(), module)
	if !inModule || strings.HasPrefix(pkg, "examples/") || strings.HasSuffix(pkg, "_test") {
		return false
	}
	outer, wraps := t.(interface{ Inner() tasks.Task })
	return !wraps || Is(outer.Inner())
}
