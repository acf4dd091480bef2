package jinja

import (
	"cmp"
	"crypto/rand"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja/syntax"
	"github.com/hrun-dev/hrun/internal/secret/ansiblevault"
)

// Vault is a [Mapping] that knows which of its values are encrypted with ansible-vault.
type Vault interface {
	// Ciphertext returns a value as it is written if it is encrypted, and "" if it is not.
	// It is not ok if that cannot be told, as for a template.
	Ciphertext(key any) (text string, ok bool)
}

// onCiphertext applies unvault and vault_encrypted to a variable or a key as it is written,
// which needs no vault password. If it is not ok, the subject is left to be evaluated.
func (e *evaluation) onCiphertext(n *syntax.Filter, s *scope) (v any, ok bool) {
	if !(n.Test && n.Name == "vault_encrypted" && n.Positional == nil || !n.Test && n.Name == "unvault") {
		return nil, false
	}
	text, ok := e.ciphertext(n.Subject, s)
	switch {
	case n.Test:
		return text != "", ok
	case text == "":
		return nil, false
	}
	c := e.unboxed(e.arguments(&n.Arguments, s))
	return e.propagate(func() any { return applyFilter(n.Name, text, c) }), true
}

func (e *evaluation) ciphertext(x syntax.Expr, s *scope) (text string, ok bool) {
	var of, key any
	switch x := x.(type) {
	case *syntax.Name:
		if _, local := s.local(x.Name); !local && !s.frame.isolated {
			of, key = e.env.Variables, x.Name
		}
	case *syntax.Attribute:
		if isPath(x.Of) {
			of, key = e.eval(x.Of, s), x.Name
		}
	case *syntax.Item:
		if isPath(x.Of) && isPath(x.Key) {
			of, key = e.eval(x.Of, s), e.value(x.Key, s)
		}
	}
	return ciphertextAt(of, key)
}

// ciphertextAt is [Vault.Ciphertext] for any value.
func ciphertextAt(of, key any) (text string, ok bool) {
	if t, boxed := of.(*table); boxed {
		of = t.base
	}
	if vault, ok := of.(Vault); ok && is[string](plain(key)) {
		return vault.Ciphertext(plain(key))
	}
	return "", false
}

// isPath reports whether an expression only reads, so that it can be evaluated twice.
func isPath(x syntax.Expr) bool {
	switch x := x.(type) {
	case *syntax.Attribute:
		return isPath(x.Of)
	case *syntax.Item:
		return isPath(x.Of) && isPath(x.Key)
	}
	return is[*syntax.Name](x) || is[*syntax.Constant](x)
}

// vaultEncrypted is the test for a value that has passed through a template, a loop or set_fact.
func vaultEncrypted(v any, c *call) bool {
	text, ok := defined(v).(string)
	return ok && c.env.Vaulted.Ciphertext(text) != ""
}

func vaultFilter(v any, c *call) any {
	random := recorded(c, "salt", func() (string, error) { return rand.Text(), nil })
	password, salt, id := as[string](c.required("secret")), str(c.optional("salt", random)), c.text("vault_id", "filter_default")
	if salt == "" {
		panic(failf("the salt is empty"))
	}
	text := must(ansiblevault.Encrypt(as[string](v), password, []byte(salt), id))
	if c.flag("wrap_object") { // anywhere but in YAML, current Ansible would give the password
		return c.env.Vaulted.Mark(text, text)
	}
	return text
}

func unvaultFilter(v any, c *call) any {
	text, password := as[string](v), as[string](c.required("secret"))
	text = cmp.Or(c.env.Vaulted.Ciphertext(text), text)
	c.optional("vault_id", nil)
	if !strings.HasPrefix(text, ansiblevault.Header) {
		return text
	}
	decrypted := must(ansiblevault.Decrypt(text, []string{password}))
	if c.env.Conceal != nil {
		c.env.Conceal(decrypted)
	}
	return decrypted
}
