package decode

import (
	"encoding"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/value"
)

// Encode is the inverse of decoding: it returns a Go value as a node without templates. Nil
// pointers are left out of mappings, and secrets are revealed and marked.
//
// Like may be the node that the value was decoded from. It supplies what Go forgets: the order
// and the types of keys, and which of a struct's zero fields were never given.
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
	addressable := reflect.New(v.Type()) // for methods with a pointer receiver
	addressable.Elem().Set(v)
	switch x := addressable.Interface().(type) {
	case interface{ Reveal() string }:
		return value.Node{Kind: value.Verbatim, Text: x.Reveal(), Secret: true}, nil
	case *time.Duration:
		var was time.Duration
		if Into(like, &was) == nil && was == *x && like.Kind != value.Null { // 90s is not 1m30s to the program that reads it
			return value.Node{Kind: value.Verbatim, Text: like.Text}, nil
		}
		return value.Node{Kind: value.Verbatim, Text: x.String()}, nil
	case encoding.TextMarshaler:
		text, err := x.MarshalText()
		return value.Node{Kind: value.Verbatim, Text: string(text)}, err
	}
	switch like = like.Structured(); v.Kind() {
	case reflect.String:
		return value.Node{Kind: value.Verbatim, Text: v.String()}, nil
	case reflect.Slice, reflect.Array:
		n = value.Node{Kind: value.List, Items: make([]value.Node, v.Len())}
		for i := 0; i < v.Len() && err == nil; i++ {
			n.Items[i], err = encode(v.Index(i), itemLike(like, i, v.Len()), depth+1)
		}
		return n, err
	case reflect.Map, reflect.Struct:
		return encodeMapping(addressable.Elem(), like, depth)
	}
	return value.FromGo(v.Interface())
}

// itemLike returns the item of a list that stands for the i-th of n.
func itemLike(list value.Node, i, n int) value.Node {
	if len(list.Items) != n {
		return value.Node{}
	}
	return list.Items[i]
}

func encodeMapping(v reflect.Value, like value.Node, depth int) (value.Node, error) {
	n := value.Node{Kind: value.Mapping, Form: value.Computed}
	position := map[string]int{}
	for i, e := range like.Pairs {
		position[e.Key] = i - len(like.Pairs) // before the other keys
	}
	add := func(e value.Entry, item reflect.Value) (err error) {
		var was value.Node
		if i, given := position[e.Key]; given {
			was, e.KeyKind = like.Pairs[len(like.Pairs)+i].Value, like.Pairs[len(like.Pairs)+i].KeyKind
		}
		e.Value, err = encode(item, was, depth+1)
		n.Pairs = append(n.Pairs, e)
		return err
	}
	if v.Kind() == reflect.Struct {
		for _, f := range fieldsOf(v) {
			_, given := position[f.name]
			if !given && f.value.IsZero() && (like.Kind == value.Mapping || f.value.Kind() == reflect.Pointer) {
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
