package decode

import (
	"encoding"
	"fmt"
	"io/fs"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/value"
)

// Encode is the inverse of decoding a flat field: it returns a Go value as a node, which has
// templates only where the value has a vars.YAML. Nil pointers are left out of mappings, and
// secrets are revealed and marked.
//
// Like may be the evaluated node that the value was decoded from; a [Rest] has its own. It supplies
// what Go forgets: the order of keys, nulls, the types of scalars, and which of a struct's zero
// fields were never given.
func Encode(v reflect.Value, like value.Node) (value.Node, error) { return encode(v, like, 0) }

func encode(v reflect.Value, like value.Node, depth int) (n value.Node, err error) {
	switch {
	case depth > value.MaxDepth:
		return n, value.ErrDepth
	case v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface:
		if v.IsNil() {
			return n, nil
		}
		return encode(v.Elem(), like, depth+1)
	}
	if IsYAML(v.Type()) {
		return ParseYAML(v.String(), value.Place{File: "vars.YAML"})
	}
	like = like.Typed()
	if spells(like, v) {
		if like.Kind == value.Text {
			like.Kind = value.Verbatim
		}
		like.Secret = like.Secret || isSecret(v.Type())
		return like, nil
	}
	addressable := reflect.New(v.Type()) // for methods with a pointer receiver
	addressable.Elem().Set(v)
	switch x := addressable.Interface().(type) {
	case revealer:
		return value.Node{Kind: value.Verbatim, Text: x.Reveal(), Secret: true}, nil
	case *time.Duration:
		return value.Node{Kind: value.Verbatim, Text: x.String()}, nil
	case *fs.FileMode:
		return value.Node{Kind: value.Verbatim, Text: octal(*x)}, nil
	case encoding.TextMarshaler:
		text, err := x.MarshalText()
		return value.Node{Kind: value.Verbatim, Text: string(text)}, err
	}
	like = like.Structured()
	switch v.Kind() {
	case reflect.String:
		return value.Node{Kind: value.Verbatim, Text: v.String(), Secret: like.IsSource()}, nil
	case reflect.Slice, reflect.Array:
		n = value.Node{Kind: value.List, Items: make([]value.Node, v.Len())}
		for i := 0; i < v.Len() && err == nil; i++ {
			if len(like.Items) == v.Len() {
				n.Items[i], err = encodePart(v.Index(i), like.Items[i], depth)
			} else {
				n.Items[i], err = encode(v.Index(i), value.Node{}, depth+1)
			}
		}
		return n, err
	case reflect.Map, reflect.Struct:
		return encodeMapping(addressable.Elem(), like, depth)
	}
	return value.FromGo(v.Interface())
}

// spells reports whether a scalar decodes to a value.
func spells(n value.Node, v reflect.Value) bool {
	if n.Kind == value.Null || n.Kind >= value.Vault || v.Kind() == reflect.Slice || v.Kind() == reflect.Map {
		return false
	}
	d, was := decoder{flat: true}, reflect.New(v.Type()).Elem()
	d.decode(n, was, "")
	return d.faults == nil && reflect.DeepEqual(was.Interface(), v.Interface())
}

func octal(m fs.FileMode) string {
	bits := uint32(m & 0o7777)
	for flag, bit := range map[fs.FileMode]uint32{fs.ModeSetuid: 0o4000, fs.ModeSetgid: 0o2000, fs.ModeSticky: 0o1000} {
		if m&flag != 0 {
			bits |= bit
		}
	}
	return fmt.Sprintf("0%03o", bits)
}

// encodePart encodes an item or a key that was given, possibly as null.
func encodePart(v reflect.Value, was value.Node, depth int) (value.Node, error) {
	if was.Kind == value.Null && v.IsZero() {
		return was, nil
	}
	return encode(v, was, depth+1)
}

func encodeMapping(v reflect.Value, like value.Node, depth int) (value.Node, error) {
	n := value.Node{Kind: value.Mapping, Form: value.Computed}
	rest := restOf(v)
	if rest != nil && rest.mapping != nil {
		like = *rest.mapping
	}
	position := map[string]int{}
	for i, e := range like.Pairs {
		position[e.Key] = i - len(like.Pairs) // before the other keys
	}
	add := func(e value.Entry, item reflect.Value) (err error) {
		if i, given := position[e.Key]; given {
			e = like.Pairs[len(like.Pairs)+i]
			e.Value, err = encodePart(item, e.Value, depth)
		} else {
			e.Value, err = encode(item, value.Node{}, depth+1)
		}
		n.Pairs = append(n.Pairs, e)
		return err
	}
	if v.Kind() == reflect.Struct {
		fields := fieldsOf(v)
		for _, e := range like.Pairs {
			if i := fieldNamed(fields, e.Key); i >= 0 {
				fields[i].name = e.Key // it may be the alias
			} else if rest != nil && rest.mapping != nil {
				n.Pairs = append(n.Pairs, e)
			}
		}
		for _, f := range fields {
			was, given := like.Get(f.name)
			missing := (f.value.Kind() == reflect.Pointer || IsYAML(f.value.Type())) && (!given || was.Kind != value.Null)
			if f.value.IsZero() && (missing || !given && like.Kind == value.Mapping) {
				continue
			}
			if err := add(value.Entry{Key: f.name}, f.value); err != nil {
				return n, err
			}
		}
	} else {
		for key, item := range v.Seq2() {
			k, err := encode(key, value.Node{}, depth+1)
			if err == nil && k.Kind >= value.List {
				err = fmt.Errorf("a %s cannot be a key", key.Type())
			}
			if err == nil {
				err = add(value.Entry{Key: k.Text, KeyKind: k.Kind}, item)
			}
			if err != nil {
				return n, err
			}
		}
		slices.SortFunc(n.Pairs, func(a, b value.Entry) int { return strings.Compare(a.Key, b.Key) })
	}
	slices.SortStableFunc(n.Pairs, func(a, b value.Entry) int { return position[a.Key] - position[b.Key] })
	return n, nil
}
