package project

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/value"
)

func mapping(at value.Place, pairs ...value.Entry) value.Node {
	return value.Node{Place: at, Kind: value.Mapping, Pairs: pairs}
}

func verbatimPair(key, text string) value.Entry {
	return value.Entry{Key: key, Value: value.Node{Kind: value.Verbatim, Text: text}}
}

// verbatim returns a copy in which no text is a template.
func verbatim(n value.Node) value.Node {
	if n.Kind == value.Text {
		n.Kind = value.Verbatim
	}
	n.Items, n.Pairs = slices.Clone(n.Items), slices.Clone(n.Pairs)
	for i := range n.Items {
		n.Items[i] = verbatim(n.Items[i])
	}
	for i := range n.Pairs {
		n.Pairs[i].Value = verbatim(n.Pairs[i].Value)
	}
	return n
}

func isText(n value.Node) bool { return n.Kind == value.Text || n.Kind == value.Verbatim }

// describe names the kind of a value for an error.
func describe(n value.Node) string {
	if isText(n) && n.Text == "" {
		return "empty text"
	}
	return n.Kind.String()
}

// items returns the items of a list, or else the value alone, without nulls.
func items(n value.Node) []value.Node {
	all := []value.Node{n}
	if n.Kind == value.List {
		all = slices.Clone(n.Items)
	}
	all = slices.DeleteFunc(all, func(item value.Node) bool { return item.Kind == value.Null })
	if len(all) == 0 {
		return nil
	}
	return slices.Clip(all)
}

// without returns a copy of a mapping that lacks the keys.
func without(n value.Node, keys ...string) value.Node {
	n.Pairs = slices.DeleteFunc(slices.Clone(n.Pairs), func(e value.Entry) bool { return slices.Contains(keys, e.Key) })
	return n
}

// overlay returns the pairs of both mappings, of which over wins. Either may be nil.
func overlay(base, over *value.Node) *value.Node {
	if base == nil {
		return over
	}
	if over == nil {
		return base
	}
	all := *base
	all.Pairs = slices.Clone(all.Pairs)
	index := make(map[string]int, len(all.Pairs))
	for i, e := range all.Pairs {
		index[e.Key] = i
	}
	for _, e := range over.Pairs {
		if i, ok := index[e.Key]; ok {
			all.Pairs[i] = e
		} else {
			all.Pairs = append(all.Pairs, e)
		}
	}
	return &all
}

// get returns the value of a key, or null at the mapping's place.
func get(n value.Node, key string) value.Node {
	if v, ok := n.Get(key); ok {
		return v
	}
	return value.Node{Place: n.Place}
}

func has(n value.Node, key string) bool {
	_, ok := n.Get(key)
	return ok
}
