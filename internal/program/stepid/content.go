// Package stepid recognizes the steps of a recipe in another build of it.
//
// A position cannot do that, since a loop over a map adds its steps in another order each time. Nor can
// the content alone: it may hold the time, or the user may have fixed a script. So each use has its rule:
// [Match] for results, [Order] for saved plans, and [Family] for pending work. A [Trial] finds the work
// that has really changed.
package stepid

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Content is the data of some values, as texts. It and its sums cover secrets, so they must not be
// shown or stored without a key.
type Content struct {
	Texts   []string
	Secrets []string // those of the texts that are from an [sh.Secret]
	Partial bool     // the values also have a function, a channel or a struct with a lock, which cannot be read
}

// Of returns the content of values, without the fields that digests and definitions leave out.
func Of(values ...any) Content {
	var r reader
	for _, v := range values {
		r.read(reflect.ValueOf(v))
	}
	return r.Content
}

func textOf(text string) Content { return Content{Texts: []string{text}} }

// Sum is equal for equal content.
func (c Content) Sum() string { return Sum(c.Texts...) }

// Sum identifies a list of texts.
func Sum(texts ...string) string {
	sum := sha256.New()
	for _, text := range texts {
		_, _ = fmt.Fprint(sum, len(text), " ") // writing to a hash never fails
		_, _ = io.WriteString(sum, text)
	}
	return hex.EncodeToString(sum.Sum(nil)[:16])
}

// SumOfSet is like [Sum], whatever the order.
func SumOfSet(texts []string) string { return Sum(slices.Sorted(slices.Values(texts))...) }

// reader calls no methods, since those of values in unexported fields cannot be called.
type reader struct {
	Content
	within []uintptr // the pointers and maps around the value, which may hold itself

	follows int
	seen    map[uintptr]bool // see [reader.isKnown]
}

// isKnown reports whether a pointer or a map need not be read again. Values that all refer to each other have
// too many paths to read, so after many follows, each is read only once more.
func (r *reader) isKnown(address uintptr) bool {
	const many = 100_000
	r.follows++
	if r.follows <= many {
		return false
	}
	if r.seen == nil {
		r.seen = map[uintptr]bool{}
	}
	known := r.seen[address]
	r.seen[address] = true
	return known
}

func (r *reader) read(v reflect.Value) {
	switch v.Kind() {
	case reflect.Invalid:
	case reflect.Func, reflect.Chan, reflect.UnsafePointer:
		r.Partial = r.Partial || !v.IsNil()
	case reflect.String:
		r.Texts = append(r.Texts, v.String())
	case reflect.Interface:
		r.read(v.Elem())
	case reflect.Pointer, reflect.Map:
		r.follow(v)
	case reflect.Struct:
		r.fields(v)
	case reflect.Slice, reflect.Array:
		if v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8 {
			r.Texts = append(r.Texts, string(v.Bytes()))
			return
		}
		for i := range v.Len() {
			r.read(v.Index(i))
		}
	default:
		r.Texts = append(r.Texts, fmt.Sprintf("%#v", v))
	}
}

func (r *reader) follow(v reflect.Value) {
	if v.IsNil() || slices.Contains(r.within, v.Pointer()) || r.isKnown(v.Pointer()) {
		return
	}
	r.within = append(r.within, v.Pointer())
	defer func() { r.within = r.within[:len(r.within)-1] }()
	if v.Kind() == reflect.Pointer {
		r.read(v.Elem())
		return
	}
	keys := v.MapKeys()
	slices.SortFunc(keys, func(a, b reflect.Value) int { return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	for _, key := range keys {
		r.read(key)
		r.read(v.MapIndex(key))
	}
}

func (r *reader) fields(v reflect.Value) {
	if v.Type() == reflect.TypeFor[value.Place]() {
		return
	}
	if pkg := v.Type().PkgPath(); pkg == "sync" || pkg == "sync/atomic" || secret.HasLock(v.Type()) {
		r.Partial = true
		return
	}
	for field, f := range v.Fields() {
		if isLeftOut(field) || f.IsZero() {
			continue
		}
		r.Texts = append(r.Texts, field.Name)
		from := len(r.Texts)
		r.read(f)
		if v.Type() == reflect.TypeFor[sh.Secret]() {
			r.Secrets = append(r.Secrets, r.Texts[from:]...)
		}
	}
}

func isLeftOut(field reflect.StructField) bool {
	return field.Tag.Get("digest") == "-" || field.Tag.Get("definition") == "-"
}
