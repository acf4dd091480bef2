package reuse

import (
	"fmt"
	"reflect"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/program/held"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Snapshot is the content of a value at one time.
type Snapshot struct {
	of     reflect.Value
	read   func(reflect.Value) values
	values values
}

// values has the texts, numbers and booleans that are not zero.
type values map[key]string

// key is the path of a value. In a list, it is the value itself too, since sorting that loses nothing.
type key struct{ path, item string }

// SnapshotOf takes an addressable field of a role.
func SnapshotOf(field reflect.Value) Snapshot { return snapshotOf(field, readField) }

func snapshotOf(v reflect.Value, read func(reflect.Value) values) Snapshot {
	return Snapshot{v, read, read(v)}
}

// IsEmpty reports whether there was nothing to lose.
func (s Snapshot) IsEmpty() bool { return len(s.values) == 0 }

// IsOverwritten reports whether a value has been lost since.
func (s Snapshot) IsOverwritten() bool {
	now := s.read(s.of)
	for key, was := range s.values {
		value, exists := now[key]
		if !exists || !extends(value, was) {
			return true
		}
	}
	return false
}

// extends reports whether a value still has all words of an earlier one, as when a directory is added to PATH.
func extends(now, was string) bool {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	words := func(text string) string { return " " + strings.Join(strings.FieldsFunc(text, isSeparator), " ") + " " }
	return was == "" || now == was || strings.Contains(now, was) && strings.Contains(words(now), words(was))
}

func readField(v reflect.Value) values {
	r := reader{values: values{}, unexported: true}
	r.read("", v)
	return r.values
}

// readTarget takes a map, a slice or a pointer. It leaves out unexported fields, in which a task may keep its own state.
func readTarget(v reflect.Value) values {
	r := reader{values: values{}}
	switch {
	case v.Kind() == reflect.Map:
		for name, value := range v.Seq2() {
			r.values[key{path: name.String()}] = "" // it may have an empty value
			r.read(name.String(), value)
		}
	case v.Kind() == reflect.Slice:
		r.read("", v)
	case v.Elem().Kind() == reflect.Struct:
		r.read("", v.Elem())
	default:
		r.zeros = true // as for a *bool
		r.read("", v.Elem())
	}
	return r.values
}

// reader reads no maps, pointers or structs with a lock, since other goroutines may be writing to those.
type reader struct {
	values            values
	unexported, zeros bool // it also reads those
	inList            bool
	depth             int
}

// maxDepth ends the reading of a list that holds itself.
const maxDepth = 8

func (r reader) read(path string, v reflect.Value) {
	if !v.IsValid() || r.depth > maxDepth {
		return
	}
	r.depth++
	switch v.Kind() {
	case reflect.Map, reflect.Pointer, reflect.Func, reflect.Chan, reflect.UnsafePointer:
	case reflect.Interface:
		r.read(path, v.Elem())
	case reflect.Struct:
		r.fields(path, v)
	case reflect.Slice, reflect.Array:
		r.items(path, v)
	case reflect.String:
		r.add(path, v.String())
	default:
		r.number(path, v)
	}
}

func (r reader) add(path, text string) {
	switch {
	case text == "":
	case r.inList:
		r.values[key{path, text}] = ""
	default:
		r.values[key{path: path}] = text
	}
}

// number calls no String method, since that is the user's code.
func (r reader) number(path string, v reflect.Value) {
	switch {
	case v.IsZero() && !r.zeros:
	case v.CanInt():
		r.add(path, fmt.Sprint(v.Int()))
	case v.CanUint():
		r.add(path, fmt.Sprint(v.Uint()))
	case v.CanFloat():
		r.add(path, fmt.Sprint(v.Float()))
	case v.Kind() == reflect.Bool:
		r.add(path, fmt.Sprint(v.Bool()))
	}
}

func (r reader) fields(path string, v reflect.Value) {
	switch {
	case v.Type() == reflect.TypeFor[sh.Secret]():
		r.add(path, held.Reveal(v))
	case !secret.HasLock(v.Type()):
		for f, field := range v.Fields() {
			if f.IsExported() || f.Anonymous || r.unexported {
				r.read(path+"."+f.Name, field)
			}
		}
	}
}

func (r reader) items(path string, v reflect.Value) {
	if v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8 {
		r.add(path, string(v.Bytes()))
		return
	}
	r.inList = true
	for i := range v.Len() {
		r.read(path, v.Index(i))
	}
}
