package explain

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
)

// Mask returns a text without secrets.
type Mask func(string) string

// plain returns a value for encoding/json, without secrets. If hidden is set, all of it is one,
// except for switches and the names of other variables.
func (m Mask) plain(n value.Node, hidden bool) any {
	if n.Form == value.Omitted {
		return "(omit)"
	}
	return m.node(n, hidden).Plain("", false)
}

func (m Mask) node(n value.Node, hidden bool) value.Node {
	n = n.Typed()
	_, encrypted := n.Ciphertext()
	switch {
	case n.Kind <= value.Boolean:
	case encrypted, n.Kind < value.List && (n.Secret || n.Place.Sealed || hidden && jinja.Reference(n.Text) == ""):
		return value.Node{Kind: value.Verbatim, Text: secret.Placeholder}
	case n.Kind < value.List:
		if shown := m(n.Text); shown != n.Text {
			return value.Node{Kind: value.Verbatim, Text: shown}
		}
	}
	n.Items, n.Pairs = slices.Clone(n.Items), slices.Clone(n.Pairs)
	for i, item := range n.Items {
		n.Items[i] = m.node(item, hidden)
	}
	for i, e := range n.Pairs {
		n.Pairs[i].Key, n.Pairs[i].Value = m(e.Key), m.node(e.Value, hidden || redact.IsName(e.Key))
	}
	return n
}

// shown returns a known variable's value without secrets. A line may be part of a secret that has several.
func (m Mask) shown(v *Variable) any {
	isPartOfSecret := v.partOf != "" && !strings.Contains(m(v.partOf), m(v.Value.Text))
	return m.plain(v.Value, v.secret || isPartOfSecret)
}

// hideSources hides the candidates that an unknown secret may be made of. It has no value by which they
// could be masked.
func (v *Variable) hideSources() {
	if !v.secret || v.Status != Unknown {
		return
	}
	for _, used := range v.Uses {
		if used.Status == Unknown && !used.secret {
			used.secret = true
			used.hideSources()
		}
	}
}

// hideWithUses hides what a task with no_log writes, and the variables that would give it away.
func (v *Variable) hideWithUses() {
	if v.noLog {
		return
	}
	v.noLog = true
	v.secret = true
	for _, used := range v.Uses {
		used.hideWithUses()
	}
}

// andKeys returns a mask that also hides private keys, as a diff does.
func (m Mask) andKeys() Mask {
	return func(text string) string {
		_, shown := redact.Keys("", m(text))
		return shown
	}
}
