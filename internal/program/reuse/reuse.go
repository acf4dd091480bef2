// Package reuse finds the values that a recipe overwrites for another task or host, such as a map that its tasks
// share. A task runs after the build, so all of them would get the last values.
//
// A recipe may also fill in a shared map on purpose. So only a value that is lost counts, and not a new key, a
// string that has grown, or another order.
package reuse

import (
	"reflect"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Tracker has the maps, slices and pointers in the tasks of one build, by their addresses.
type Tracker map[uintptr]use

// use is what the last task to hold an address had there.
type use struct {
	Snapshot // it keeps the address in use
	caller   program.Caller
}

// Overwrite is a field whose earlier task has lost a value.
type Overwrite struct {
	Field   string // empty if the task itself is a pointer, and is shared
	Earlier program.Caller
	Certain bool // otherwise the recipe may be collecting values for all its tasks
}

// Add returns the fields that a task, an action or the like shares with an earlier one, and that were overwritten since.
// If the task runs, it also notes them.
func (t Tracker) Add(task any, caller program.Caller, runs bool) (found []Overwrite) {
	add := func(name string, v reflect.Value) {
		earlier, isShared := t[v.Pointer()]
		change := Kept
		if isShared {
			change = earlier.Change()
		}
		if change != Kept {
			found = append(found, Overwrite{name, earlier.caller, change == Replaced || change == Revised && hasOnlyTexts(v.Type())})
			delete(t, v.Pointer())
		}
		if runs {
			t[v.Pointer()] = use{snapshotOf(v, readTarget), caller}
		}
	}
	v := reflect.ValueOf(task)
	if v.Kind() == reflect.Pointer && v.Elem().Kind() == reflect.Struct && !secret.HasLock(v.Elem().Type()) {
		add("", v)
		v = v.Elem()
	}
	if v.Kind() != reflect.Struct || found != nil {
		return found
	}
	for i := range v.NumField() {
		if field := v.Field(i); isTracked(field, v.Type()) {
			add(v.Type().Field(i).Name, reflect.ValueOf(field.Interface())) // a pointer's field may get another map
		}
	}
	return found
}

// isTracked leaves out what a user's task may have to count its calls, since a run writes to that.
func isTracked(field reflect.Value, task reflect.Type) bool {
	if !field.CanInterface() {
		return false
	}
	switch t := field.Type(); t.Kind() {
	case reflect.Map:
		return hasOnlyTexts(t) && field.Len() > 0
	case reflect.Slice:
		return field.Len() > 0 && (hasOnlyTexts(t) || field.Len() <= maxItems && isOwn(task))
	case reflect.Pointer:
		return !field.IsNil() && isOwn(task)
	}
	return false
}

func isOwn(t reflect.Type) bool { return program.IsOwn(t.PkgPath() + ".") }

// hasOnlyTexts reports whether a type is a list of strings, or a map from strings to strings, secrets or such lists.
func hasOnlyTexts(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Slice:
		return t.Elem().Kind() == reflect.String
	case reflect.Map:
		of := t.Elem()
		isList := of.Kind() == reflect.Slice && hasOnlyTexts(of)
		return t.Key().Kind() == reflect.String && (of.Kind() == reflect.String || of == reflect.TypeFor[sh.Secret]() || isList)
	}
	return false
}
