package value

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/secret"
)

// Plain returns the node as nil, bool, json.Number, string, []any or
// map[string]any. If mask is set, what is named like a password is masked.
func (n Node) Plain(name string, mask bool) any {
	if n.Kind == Vault || mask && n.Kind != Null && n.Kind < List && (n.Secret || n.Place.Sealed || secret.IsName(name)) {
		return secret.Placeholder
	}
	switch n.Kind {
	case Null:
		return nil
	case Boolean:
		b, _ := ParseBool(n.Text)
		return b
	case Number:
		digits := n.Digits()
		if json.Valid([]byte(digits)) {
			return json.Number(digits)
		}
		switch i, _ := jinja.ParseInteger(digits, 0); i := i.(type) { // 0644, 0x1f
		case int64:
			return i
		case jinja.BigInt:
			return json.Number(i.String())
		}
		if f, err := strconv.ParseFloat(digits, 64); err == nil && !math.IsInf(f, 0) && !math.IsNaN(f) {
			return f // 1. and .5
		}
	case List:
		all := make([]any, len(n.Items))
		for i, item := range n.Items {
			all[i] = item.Plain(name, mask)
		}
		return all
	case Mapping:
		all := make(map[string]any, len(n.Pairs))
		for _, e := range n.Pairs {
			key := e.Key
			if mask && e.SecretKey {
				key = secret.Placeholder
			}
			all[key] = e.Value.Plain(secret.InnerName(name, e.Key), mask)
		}
		return all
	}
	return n.Text
}

// Python returns a scalar as Ansible has it.
func (n Node) Python() (any, error) {
	switch {
	case n.Form == Omitted:
		return jinja.Omit{}, nil
	case n.Form == FinalText:
		return jinja.Text(n.Text), nil
	case n.Kind != Number:
		return n.Plain("", false), nil
	}
	if i, ok := jinja.ParseInteger(n.Text, 0); ok {
		return i, nil
	}
	f, err := strconv.ParseFloat(n.Digits(), 64)
	if err != nil || math.IsInf(f, 0) || !strings.ContainsAny(n.Text, ".eE") {
		return nil, jinja.ErrRange
	}
	return f, nil
}

// PythonKey returns the key as Ansible has it: 80 and "80" are different keys.
func (e Entry) PythonKey() any {
	if e.KeyKind == Boolean || e.KeyKind == Number {
		if key, err := (Node{Kind: e.KeyKind, Text: e.Key}).Python(); err == nil {
			return key
		}
	}
	return e.Key
}

// YAML returns the value of the named variable as YAML, with its secrets masked and
// without a final newline.
func (n Node) YAML(name string) string {
	out, err := yaml.Dump(yamlNode(n.Plain(name, true)), yaml.WithLineWidth(-1))
	if err != nil {
		return fmt.Sprintf("(%v)", err)
	}
	return strings.TrimSuffix(string(out), "\n")
}

// yamlNode converts the result of [Node.Plain] to a YAML tree, with numbers unchanged and keys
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
		if kindOf(&yaml.Node{Value: plain}) != Text { // YAML 1.1 has more words than the library quotes
			n.Style = yaml.DoubleQuotedStyle
		}
	default:
		if err := n.Encode(plain); err != nil {
			n.SetString(fmt.Sprint(plain))
		}
	}
	return n
}
