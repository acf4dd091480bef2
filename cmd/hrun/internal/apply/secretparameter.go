package apply

import (
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// secretAt reports whether the keys lead to a secret parameter in any of the recipes. If
// a type decodes the rest of the keys itself, any secret in that type counts.
func secretAt(recipes []reflect.Type, keys []string) bool {
	return slices.ContainsFunc(recipes, func(t reflect.Type) bool {
		for _, key := range keys {
			inner := entryType(t, key)
			if inner == nil {
				break
			}
			t = inner
		}
		return mayHoldSecret(t, map[reflect.Type]bool{})
	})
}

// entryType returns the type of an entry of a struct, list or map, or nil.
func entryType(t reflect.Type, key string) reflect.Type {
	switch t.Kind() {
	case reflect.Pointer:
		return entryType(t.Elem(), key)
	case reflect.Slice, reflect.Array, reflect.Map:
		return t.Elem()
	case reflect.Struct:
		for _, f := range reflect.VisibleFields(t) {
			if name, ok := inventory.ParameterName(f); ok && name == key {
				return f.Type
			}
		}
	}
	return nil
}

func mayHoldSecret(t reflect.Type, seen map[reflect.Type]bool) bool {
	if t == reflect.TypeFor[sh.Secret]() || t == reflect.TypeFor[inventory.Password]() {
		return true
	}
	if seen[t] {
		return false
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return mayHoldSecret(t.Elem(), seen)
	case reflect.Struct:
		for f := range t.Fields() {
			if mayHoldSecret(f.Type, seen) {
				return true
			}
		}
	}
	return false
}
