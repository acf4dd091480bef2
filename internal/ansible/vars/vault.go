package vars

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// HoldsSecret reports whether a text is a secret, or contains a long one or a !vault value of any length.
func (r *Run) HoldsSecret(text string) bool {
	for plain := range r.decrypted.all.Range {
		if plain != "" && strings.Contains(text, plain.(string)) {
			return true
		}
	}
	return len(r.secrets.within(text)) > 0
}

// inClear returns the value of a template as older releases have it. They print it and read it back,
// after which nothing in it is a !vault value.
func (v *View) inClear(got any) any {
	if !v.holdsVaulted(got) {
		return got
	}
	switch got := got.(type) {
	case string:
		return strings.Clone(got)
	case *mapping:
		of := got.of
		of.clear = true
		return &mapping{view: got.view, pairs: got.pairs, of: of}
	case *jinja.Dict:
		all := &jinja.Dict{}
		for key, item := range got.All {
			all.Set(v.inClear(key), v.inClear(item))
		}
		return all
	}
	items, _ := jinja.List(got)
	all := make([]any, len(items))
	for i, item := range items {
		all[i] = v.inClear(item)
	}
	return all
}

func (v *View) holdsVaulted(got any) bool {
	switch got := got.(type) {
	case string:
		return v.run.vaulted.Ciphertext(got) != ""
	case *mapping:
		return !got.of.clear && hasCiphertext(value.Node{Pairs: got.pairs})
	case *jinja.Dict:
		for key, item := range got.All {
			if v.holdsVaulted(key) || v.holdsVaulted(item) {
				return true
			}
		}
	}
	items, _ := jinja.List(got)
	return slices.ContainsFunc(items, v.holdsVaulted)
}

func hasCiphertext(n value.Node) bool {
	_, encrypted := n.Ciphertext()
	return encrypted || slices.ContainsFunc(n.Items, hasCiphertext) ||
		slices.ContainsFunc(n.Pairs, func(e value.Entry) bool { return hasCiphertext(e.Value) })
}

// Ciphertext implements [jinja.Vault].
func (m variables) Ciphertext(key any) (string, bool) {
	name, _ := key.(string)
	if _, local := m.view.scope.Locals.Lookup(name); local {
		return "", false
	}
	d, ok := m.view.declared(name)
	if !ok || d.isFinal {
		return "", false
	}
	return ciphertext(d.node)
}

// Ciphertext implements [jinja.Vault].
func (m *mapping) Ciphertext(key any) (string, bool) {
	found, _ := m.positions().Get(key)
	if i, ok := found.(int); ok && !m.of.clear {
		return ciphertext(m.pairs[i].Value)
	}
	return "", false
}

func ciphertext(n value.Node) (string, bool) {
	n = n.Typed()
	if text, encrypted := n.Ciphertext(); encrypted {
		return text, true
	}
	return "", !isTemplate(n) && n.Kind != value.Verbatim && pending(n) == nil
}
