// Package reuse finds a map or a slice that a recipe overwrites between the tasks that hold it. A task runs after
// the build, so all of them would get the last values.
//
// A recipe may also fill in a shared map on purpose. So only a string that is lost counts, and not a new key, a
// string that has grown, or another order.
package reuse

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unicode"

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

// Overwrite is a field whose earlier task has lost a value.
type Overwrite struct {
	Field   string
	Earlier program.Caller
}

// Add returns the fields that a task shares with an earlier one, and that were overwritten since. If the task runs,
// it also notes them.
func (t Tracker) Add(task fmt.Stringer, caller program.Caller, runs bool) (found []Overwrite) {
	v := reflect.ValueOf(task)
	if v.Kind() != reflect.Struct {
		return nil
	}
	for i := range v.NumField() {
		field := v.Field(i)
		if !isTracked(field) {
			continue
		}
		earlier, isShared := t[field.Pointer()]
		if isShared && earlier.isOverwritten() {
			found = append(found, Overwrite{v.Type().Field(i).Name, earlier.caller})
			delete(t, field.Pointer())
		}
		if runs {
			t[field.Pointer()] = useOf(field, caller)
		}
	}
	return found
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
		if !exists || !extends(value, was) {
			return true
		}
	}
	return !slices.Equal(u.values, now.values)
}

// extends reports whether a value still has all words of an earlier one, as when a directory is added to PATH.
func extends(now, was string) bool {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	words := func(text string) string { return " " + strings.Join(strings.FieldsFunc(text, isSeparator), " ") + " " }
	return was == "" || strings.Contains(now, was) && strings.Contains(words(now), words(was))
}
