package decode

import (
	"encoding"
	"fmt"
	"reflect"
	"runtime/debug"
	"slices"
	"strings"
)

// Textual returns the type of a part of v that is usually meant as text, but of which [Encode] makes a list
// or a mapping. That is a slice of bytes, an error, or a struct of the standard library that has a String
// method, such as a URL. It returns nil if there is none. Encode must have accepted v, so that it has no cycle.
func Textual(v reflect.Value) reflect.Type {
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	if !v.IsValid() || v.IsZero() || implements[encoding.TextMarshaler](v) || isSecret(v.Type()) {
		return nil
	}
	var parts []reflect.Value
	switch v.Kind() {
	case reflect.Slice, reflect.Array, reflect.Map:
		if v.Kind() == reflect.Slice && v.Type().Elem() == reflect.TypeFor[byte]() && v.Len() > 0 {
			return v.Type()
		}
		for _, item := range v.Seq2() {
			parts = append(parts, item)
		}
	case reflect.Struct:
		hasStandardText := implements[fmt.Stringer](v) && isStandard(v.Type())
		if hasStandardText || implements[error](v) {
			return v.Type()
		}
		for _, f := range fieldsOf(v) {
			parts = append(parts, f.value)
		}
	}
	for _, part := range parts {
		if t := Textual(part); t != nil {
			return t
		}
	}
	return nil
}

func implements[T any](v reflect.Value) bool {
	return reflect.PointerTo(v.Type()).Implements(reflect.TypeFor[T]())
}

// isStandard reports whether a type is from none of the program's modules, whose paths need not have a domain.
func isStandard(t reflect.Type) bool {
	path := t.PkgPath()
	first, _, _ := strings.Cut(path, "/")
	if path == "" || path == "main" || strings.Contains(first, ".") {
		return false
	}
	info, ok := debug.ReadBuildInfo()
	dir := strings.TrimSuffix(path, "_test") + "/"
	has := func(m *debug.Module) bool { return strings.HasPrefix(dir, m.Path+"/") }
	return ok && !has(&info.Main) && !slices.ContainsFunc(info.Deps, has)
}
