package vars

import (
	"strings"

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

func (r *Run) isDecrypted(text string) bool {
	_, ok := r.decrypted.get(text)
	return ok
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
	if i, ok := found.(int); ok {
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
