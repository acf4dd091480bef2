package inventory

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Value is a variable's value and its source. Encrypted values and those with
// password-like names print as "(secret)". Templates are kept as they are written; see
// [Host.Evaluate].
type Value struct {
	Source string // file:line; "-e" for an extra variable; "" if it was set by a program

	name       string
	node       node
	owner      *owner // nil if a program set it
	overridden *Value // the next weaker value, if any
}

// NewValue converts a Go value, so that a program can set variables. Its strings may come
// from anyone, so templates in them are never evaluated, and fail when they are used.
func NewValue(v any) (Value, error) {
	n, err := nodeOf(reflect.ValueOf(v), 0)
	if err != nil {
		return Value{}, fmt.Errorf("value of type %T: %w", v, err)
	}
	return Value{node: n}, nil
}

func newValue(name string, n node) Value {
	return Value{Source: n.place.String(), name: name, node: n}
}

// origin describes the source, including a dotted -e that has changed a part.
func (v Value) origin() string {
	source := cmp.Or(v.Source, "the program")
	if i := slices.IndexFunc(v.node.pairs, func(e entry) bool { return e.place.extra }); i >= 0 && !v.node.place.extra {
		return source + " and " + v.node.pairs[i].place.String()
	}
	return source
}

// YAML returns the value as YAML: a scalar or an empty collection is one line
// without a newline at its end, anything else a block.
func (v Value) YAML() string {
	v.use()
	out, err := yaml.Dump(yamlNode(v.node.plain(v.name, true)), yaml.WithLineWidth(-1))
	if err != nil {
		return fmt.Sprintf("(%v)", err)
	}
	return strings.TrimSuffix(string(out), "\n")
}

// yamlNode converts the result of plain to a YAML tree, with numbers unchanged and keys
// sorted.
func yamlNode(plain any) *yaml.Node {
	n := &yaml.Node{}
	switch plain := plain.(type) {
	case json.Number:
		n.Kind, n.Value = yaml.ScalarNode, plain.String()
	case []any:
		n.Kind = yaml.SequenceNode
		for _, item := range plain {
			n.Content = append(n.Content, yamlNode(item))
		}
	case map[string]any:
		n.Kind = yaml.MappingNode
		for _, key := range slices.Sorted(maps.Keys(plain)) {
			n.Content = append(n.Content, yamlNode(key), yamlNode(plain[key]))
		}
	case string:
		n.SetString(strings.ToValidUTF8(plain, "\uFFFD"))
		if kindOf(&yaml.Node{Value: plain}) != text { // YAML 1.1 has more words than the library quotes
			n.Style = yaml.DoubleQuotedStyle
		}
	default:
		if err := n.Encode(plain); err != nil {
			n.SetString(fmt.Sprint(plain))
		}
	}
	return n
}

// String is the same as YAML.
func (v Value) String() string { return v.YAML() }

// GoString is the same as YAML.
func (v Value) GoString() string { return v.YAML() }

// MarshalJSON returns the value as JSON, with sorted keys.
func (v Value) MarshalJSON() ([]byte, error) {
	v.use()
	return json.Marshal(v.node.plain(v.name, true))
}

// plain returns the node as nil, bool, json.Number, string, []any or
// map[string]any. If mask is set, what is named like a password is masked.
func (n node) plain(name string, mask bool) any {
	if n.kind == vault || mask && n.kind != null && n.kind < list && (n.secret || n.place.sealed || isSecret(name)) {
		return masked
	}
	switch n.kind {
	case null:
		return nil
	case boolean:
		b, _ := parseBool(n.text)
		return b
	case number:
		digits := n.digits()
		if json.Valid([]byte(digits)) {
			return json.Number(digits)
		}
		if i, err := strconv.ParseInt(digits, 0, 64); err == nil {
			return i // 0644, 0x1f
		}
		if f, err := strconv.ParseFloat(digits, 64); err == nil && !math.IsInf(f, 0) && !math.IsNaN(f) {
			return f // 1. and .5
		}
	case list:
		all := make([]any, len(n.items))
		for i, item := range n.items {
			all[i] = item.plain(name, mask)
		}
		return all
	case mapping:
		all := make(map[string]any, len(n.pairs))
		for _, e := range n.pairs {
			key := e.key
			if mask && e.secretKey {
				key = masked
			}
			all[key] = e.value.plain(secretIn(name, e.key), mask)
		}
		return all
	}
	return n.text
}

// secretIn returns the name that decides whether a key is masked. Everything nested in a
// secret is secret.
func secretIn(outer, key string) string {
	if isSecret(outer) {
		return outer
	}
	return key
}
