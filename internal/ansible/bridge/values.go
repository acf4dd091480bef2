package bridge

import (
	"crypto/rand"
	"encoding/json"
	"slices"

	"github.com/hrun-dev/hrun/internal/jinja"
)

const (
	pairsKey = "__hrun_pairs__" // the only key of a mapping whose keys are not all text
	lazyKey  = "__hrun_lazy__"  // the only key of a mapping that stands for a [Lazy]
)

// Lazy is a part of an argument of an [Evaluation], which is computed if the plugin reads it.
type Lazy func() (any, error)

// codec converts values to and from their JSON form.
type codec struct {
	omit string  // stands for omit while a filter or a lookup runs; random, so that no host can print it
	lazy *[]Lazy // those that an evaluation has sent, by their number; nil in any other request
}

func newCodec() codec { return codec{omit: "__omit_place_holder__" + rand.Text()} }

// encode returns a final value as JSON, with the keys of mappings in order.
func (c codec) encode(v any) (json.RawMessage, error) {
	v, err := c.toWire(v)
	if err != nil {
		return nil, err
	}
	text, err := jinja.ToJSON(v)
	return json.RawMessage(text), err
}

func (c codec) toWire(v any) (_ any, err error) {
	switch v := v.(type) {
	case jinja.Omit:
		return c.omit, nil
	case Lazy:
		*c.lazy = append(*c.lazy, v)
		return jinja.DictOf(lazyKey, int64(len(*c.lazy)-1)), nil
	case jinja.Undefined:
		return nil, v
	case *jinja.Dict:
		object, pairs, textual := &jinja.Dict{}, []any{}, true
		for key, item := range v.All {
			if item, err = c.toWire(item); err != nil {
				return nil, err
			}
			_, isText := key.(string)
			object.Set(key, item)
			pairs, textual = append(pairs, []any{key, item}), textual && isText && key != pairsKey && key != lazyKey
		}
		if textual {
			return object, nil
		}
		return jinja.DictOf(pairsKey, pairs), nil
	}
	items, ok := jinja.List(v)
	if !ok {
		return v, nil
	}
	items = slices.Clone(items)
	for i := range items {
		items[i], err = c.toWire(items[i])
		if err != nil {
			return nil, err
		}
	}
	return items, nil
}

// decode is the opposite of encode. Omit only comes back if keepOmit is set, which is not for
// what a host has sent.
func (c codec) decode(raw json.RawMessage, keepOmit bool) (any, error) {
	v, err := jinja.FromJSON(string(raw))
	return c.fromWire(v, keepOmit), err
}

func (c codec) fromWire(v any, keepOmit bool) any {
	switch v := v.(type) {
	case string:
		if v == c.omit && keepOmit {
			return jinja.Omit{}
		}
	case []any:
		for i := range v {
			v[i] = c.fromWire(v[i], keepOmit)
		}
	case *jinja.Dict:
		all := &jinja.Dict{}
		listed, _ := v.Lookup(pairsKey)
		pairs, _ := listed.([]any)
		for _, pair := range pairs {
			if pair, _ := pair.([]any); len(pair) == 2 && isScalar(pair[0]) {
				all.Set(pair[0], c.fromWire(pair[1], keepOmit))
			}
		}
		for key, item := range v.All {
			if key != pairsKey {
				all.Set(key, c.fromWire(item, keepOmit))
			}
		}
		return all
	}
	return v
}

func isScalar(v any) bool {
	switch v.(type) {
	case []any, *jinja.Dict:
		return false
	}
	return true
}
