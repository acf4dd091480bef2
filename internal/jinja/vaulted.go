package jinja

import (
	"strings"
	"sync"
	"unsafe"
)

// Vaulted knows which strings are !vault values, so that to_yaml can write them encrypted. The zero
// value is ready, and safe for concurrent use.
//
// It goes by a string's address, not by its text. As with Ansible's tags, a value so stays marked on
// its way through lists, loops and set_fact, while an equal text from elsewhere is not. That matters:
// "to_json | from_json" is how a playbook asks for clear text.
type Vaulted struct {
	mu          sync.RWMutex
	ciphertexts map[identity]string
	texts       map[string]string // by ciphertext and text
}

type identity struct {
	start  *byte
	length int
}

func identityOf(text string) identity { return identity{unsafe.StringData(text), len(text)} }

// Mark returns a copy of the text that stands for the ciphertext. An empty one cannot be marked.
func (v *Vaulted) Mark(text, ciphertext string) string {
	if v == nil || text == "" {
		return text
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	key := ciphertext + "\x00" + text
	if v.texts == nil {
		v.ciphertexts, v.texts = map[identity]string{}, map[string]string{}
	}
	if v.texts[key] == "" {
		text = strings.Clone(text)
		v.texts[key], v.ciphertexts[identityOf(text)] = text, ciphertext
	}
	return v.texts[key]
}

// Ciphertext returns what a marked string stands for, and "" for any other.
func (v *Vaulted) Ciphertext(text string) string {
	if v == nil {
		return ""
	}
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.ciphertexts[identityOf(text)]
}

// unmarked is for the result of an operation on text. Python makes a new string where Go may
// return the one that it was given.
func (v *Vaulted) unmarked(result any) any {
	switch t := result.(type) {
	case string:
		if v.Ciphertext(t) != "" {
			return strings.Clone(t)
		}
	case Text:
		if v.Ciphertext(string(t)) != "" {
			return Text(strings.Clone(string(t)))
		}
	case []any:
		if len(t) == 1 && is[string](t[0]) { // as from split
			return []any{v.unmarked(t[0])}
		}
	}
	return result
}

// makesText reports whether a filter's result is never a !vault value.
func (c *call) makesText(filter string, subject any) bool {
	switch builtinName(filter) {
	case "join":
		return true
	case "string", "quote", "expanduser":
		return c.env.Legacy
	case "default", "d", "mandatory", "ternary", "extract", "int", "float", "truncate", "vault":
		return false
	}
	return is[string](subject) || is[Text](subject)
}
