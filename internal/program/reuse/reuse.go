// Package reuse finds a map or a slice that a recipe overwrites between the tasks that hold it. A task runs after
// the build, so all of them would get the last values.
//
// A recipe may also fill in a shared map on purpose. So only a string that is lost counts, and not a new key, a
// string that has grown, or another order.
package reuse

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Tracker has the maps and slices of strings in the tasks of one build, by their addresses.
type Tracker map[uintptr]use

// use is a field of the task that has last held an address.
type use struct {
	field  reflect.Value // it keeps the address in use
	values []string      // of a slice, sorted
	byKey  map[string]string
	caller program.Caller
}

// Add notes the fields of a task. It fails if an earlier task shares one of them, and has lost a value since.
func (t Tracker) Add(task fmt.Stringer, caller program.Caller) error {
	v := reflect.ValueOf(task)
	if v.Kind() != reflect.Struct {
		return nil
	}
	var errs []error
	for i := range v.NumField() {
		field := v.Field(i)
		if !isTracked(field) {
			continue
		}
		earlier, isShared := t[field.Pointer()]
		if isShared && earlier.isOverwritten() {
			errs = append(errs, fmt.Errorf("%s shares its %s with the task from %s, which would get the new values too; give each task its own copy",
				task, v.Type().Field(i).Name, earlier.caller.Short()))
		}
		t[field.Pointer()] = useOf(field, caller)
	}
	return errors.Join(errs...)
}

func isTracked(field reflect.Value) bool {
	switch t := field.Type(); t.Kind() {
	case reflect.Map:
		hasTexts := t.Elem().Kind() == reflect.String || t.Elem() == reflect.TypeFor[sh.Secret]()
		return hasTexts && t.Key().Kind() == reflect.String && field.CanInterface() && field.Len() > 0
	case reflect.Slice:
		return t.Elem().Kind() == reflect.String && field.CanInterface() && field.Len() > 0
	}
	return false
}

// useOf copies what a field holds now.
func useOf(field reflect.Value, caller program.Caller) use {
	u := use{field: field, caller: caller}
	if field.Kind() == reflect.Slice {
		for _, value := range field.Seq2() {
			u.values = append(u.values, value.String())
		}
		slices.Sort(u.values)
		return u
	}
	u.byKey = map[string]string{}
	for key, value := range field.Seq2() {
		u.byKey[key.String()] = textOf(value)
	}
	return u
}

func textOf(v reflect.Value) string {
	if v.Kind() == reflect.String {
		return v.String()
	}
	return v.Interface().(sh.Secret).Reveal()
}

func (u use) isOverwritten() bool {
	now := useOf(u.field, u.caller)
	for key, was := range u.byKey {
		value, exists := now.byKey[key]
		if !exists || !strings.HasPrefix(value, was) {
			return true
		}
	}
	return !slices.Equal(u.values, now.values)
}
