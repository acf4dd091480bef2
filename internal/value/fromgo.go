package value

import (
	"encoding"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
)

// FromGo converts a Go value. It bypasses YAML, so strings are preserved exactly.
func FromGo(v any) (Node, error) { return nodeOf(reflect.ValueOf(v), 0) }

func nodeOf(v reflect.Value, depth int) (Node, error) {
	if depth > MaxDepth {
		return Node{}, ErrDepth
	}
	if !v.IsValid() {
		return Node{}, nil
	}
	if nilable := v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface; nilable && v.IsNil() {
		return Node{}, nil
	}
	if v.CanInterface() {
		if n, ok, err := marshalled(v.Interface(), depth); ok || err != nil {
			return n, err
		}
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		return nodeOf(v.Elem(), depth+1)
	case reflect.Bool:
		return Node{Kind: Boolean, Text: strconv.FormatBool(v.Bool())}, nil
	case reflect.String:
		return Node{Kind: Text, Text: v.String()}, nil
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return Node{Kind: Number, Text: strconv.FormatInt(v.Int(), 10)}, nil
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return Node{Kind: Number, Text: strconv.FormatUint(v.Uint(), 10)}, nil
	case reflect.Float32, reflect.Float64:
		return Node{Kind: Number, Text: floatText(v.Float(), v.Type().Bits())}, nil
	case reflect.Slice, reflect.Array:
		n := Node{Kind: List}
		for i := range v.Len() {
			item, err := nodeOf(v.Index(i), depth+1)
			if err != nil {
				return Node{}, err
			}
			n.Items = append(n.Items, item)
		}
		return n, nil
	case reflect.Map:
		return mapNode(v, depth)
	case reflect.Struct:
		var all pairs
		err := structPairs(v, depth, &all)
		return Node{Kind: Mapping, Pairs: all.all}, err
	}
	return Node{}, fmt.Errorf("a %s cannot be represented in an inventory", v.Type())
}

// marshalled converts a value that has its own marshaler.
func marshalled(v any, depth int) (n Node, ok bool, err error) {
	switch v := v.(type) {
	case time.Duration:
		return Node{Kind: Text, Text: v.String()}, true, nil
	case interface{ MarshalYAML() (any, error) }:
		inner, err := v.MarshalYAML()
		if err != nil {
			return Node{}, true, err
		}
		n, err = nodeOf(reflect.ValueOf(inner), depth+1)
		return n, true, err
	case interface{ MarshalYAML() ([]byte, error) }:
		written, err := v.MarshalYAML()
		if err != nil {
			return Node{}, true, err
		}
		n, err = ParseYAML(written, Place{})
		return n.At(Place{}), true, err
	case encoding.TextMarshaler:
		written, err := v.MarshalText()
		return Node{Kind: Text, Text: string(written)}, true, err
	}
	return Node{}, false, nil
}

// floatText formats a number so that it parses as a float again.
func floatText(f float64, bits int) string {
	switch {
	case math.IsNaN(f):
		return ".nan"
	case math.IsInf(f, 1):
		return ".inf"
	case math.IsInf(f, -1):
		return "-.inf"
	}
	written := strconv.FormatFloat(f, 'g', -1, bits)
	if !strings.ContainsAny(written, ".e") {
		written += ".0"
	}
	return written
}

func mapNode(v reflect.Value, depth int) (Node, error) {
	var all pairs
	for _, key := range v.MapKeys() {
		value, err := nodeOf(v.MapIndex(key), depth+1)
		if err != nil {
			return Node{}, err
		}
		if !all.add(Entry{Key: fmt.Sprint(key.Interface()), Value: value}) {
			return Node{}, fmt.Errorf("two keys of a %s both encode as %v", v.Type(), key)
		}
	}
	slices.SortFunc(all.all, func(a, b Entry) int { return strings.Compare(a.Key, b.Key) })
	return Node{Kind: Mapping, Pairs: all.all}, nil
}

// structPairs adds the fields of a struct under the names in their yaml tags, or
// else json tags, or else their own names in lower case.
func structPairs(v reflect.Value, depth int, into *pairs) error {
	for i := range v.NumField() {
		field := v.Type().Field(i)
		tag, given := field.Tag.Lookup("yaml")
		if !given {
			tag = field.Tag.Get("json")
		}
		options := strings.Split(tag, ",")
		name := options[0]
		if !field.IsExported() || name == "-" || slices.Contains(options[1:], "omitempty") && v.Field(i).IsZero() {
			continue
		}
		if slices.Contains(options[1:], "inline") && field.Type.Kind() == reflect.Struct {
			if err := structPairs(v.Field(i), depth+1, into); err != nil {
				return err
			}
			continue
		}
		if name == "" {
			name = strings.ToLower(field.Name)
		}
		value, err := nodeOf(v.Field(i), depth+1)
		if err != nil {
			return err
		}
		if !into.add(Entry{Key: name, Value: value}) {
			return fmt.Errorf("two fields of a %s are called %q", v.Type(), name)
		}
	}
	return nil
}
