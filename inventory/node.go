package inventory

import (
	"fmt"
	"slices"
	"strings"
)

// place is a source position.
type place struct {
	file string // "" if it was set by a program
	line int    // 1-based; 0 for the whole file
	base string // relative paths in values start here; "" is the working directory

	sealed    bool // the file is encrypted as a whole
	extra     bool // from -e or -e @FILE
	config    bool // from ansible.cfg or the environment
	generated bool // from a dynamic inventory
}

func (p place) String() string {
	if p.line == 0 {
		return p.file
	}
	return fmt.Sprintf("%s:%d", p.file, p.line)
}

// faultf returns an error that begins with the place.
func (p place) faultf(format string, args ...any) error {
	err := fmt.Errorf(format, args...)
	if p.file == "" {
		return err
	}
	return fmt.Errorf("%s: %w", p, err)
}

// kind is the kind of a node.
type kind uint8

const (
	null kind = iota
	boolean
	number
	text
	verbatim // text that is never a template (tag !unsafe)
	vault    // text that ansible-vault has encrypted
	list
	mapping
)

func (k kind) String() string {
	return [...]string{"nothing", "true or false", "a number", "text", "text", "an encrypted value", "a list", "a mapping"}[k]
}

// form refines a kind, for the sake of templates.
type form uint8

const (
	asWritten  form = iota
	pythonText      // text under [group:vars] that Ansible reads as a Python literal
	finalText       // text that a template does not convert to a list or a mapping
	tuple           // a list that a template prints in parentheses
	computed        // a mapping from a template, which is never a value source
	omitted         // null from Ansible's variable omit
)

// node is a parsed value from any format. Scalars keep their original text, so that 1.10
// and 0644 are preserved.
type node struct {
	place  place
	kind   kind
	form   form
	secret bool    // read from a value source, or derived from a secret
	text   string  // of a scalar
	items  []node  // of a list
	pairs  []entry // of a mapping, in the order of the file
}

// entry is one pair of a mapping.
type entry struct {
	place place // of the key
	key   string
	value node

	keyKind   kind // only matters if it is number or boolean
	secretKey bool // a template derived the key from a secret
}

// pair returns an entry with a text key.
func pair(at place, key string, value node) entry { return entry{place: at, key: key, value: value} }

// typed returns the node with the type that it has in Ansible.
func (n node) typed() node {
	if n.form == pythonText {
		n, _ = literal(n.text, n.place)
	}
	return n
}

// structured returns the list or the mapping that text spells, as it does under
// [group:vars], or else the node itself.
func (n node) structured() node {
	if n.kind == text {
		if written, ok := literal(n.text, n.place); ok && written.kind >= list {
			return written
		}
	}
	return n
}

// same reports whether two nodes are equal, ignoring positions. A number equals its
// text, because INI files do not distinguish them.
func (n node) same(o node) bool {
	if n.kind >= list || o.kind >= list || n.kind == null || o.kind == null {
		if n.kind != o.kind {
			return false
		}
	}
	if n.text != o.text || len(n.items) != len(o.items) || len(n.pairs) != len(o.pairs) {
		return false
	}
	for i := range n.items {
		if !n.items[i].same(o.items[i]) {
			return false
		}
	}
	for _, e := range n.pairs {
		if other, ok := o.get(e.key); !ok || !e.value.same(other) {
			return false
		}
	}
	return true
}

// get returns the value of a key of a mapping.
func (n node) get(key string) (node, bool) {
	for _, e := range n.pairs {
		if e.key == key {
			return e.value, true
		}
	}
	return node{}, false
}

// scalar returns the text of a scalar that needs no decryption or templating.
func (n node) scalar() (string, error) {
	switch n.kind {
	case list, mapping:
		return "", fmt.Errorf("it is %s, not a single value%s", n.kind, n.nearSource())
	case vault:
		return "", errVault
	case text:
		if n.isTemplate() {
			return "", errTemplate
		}
	}
	return n.text, nil
}

// digits returns the text without a number's digit separators.
func (n node) digits() string {
	if n.kind != number {
		return n.text
	}
	return strings.ReplaceAll(n.text, "_", "")
}

// nearSource returns a hint if a mapping looks like an attempted value source.
func (n node) nearSource() string {
	if n.isSource() {
		return "; only passwords and recipe parameters can be read from a value source"
	}
	for _, e := range n.pairs {
		if slices.Contains(sourceKinds, e.key) {
			return "; a value source must be exactly one of {env: NAME}, {file: PATH}, {command: [PROGRAM, ARGUMENT]}, {prompt: TEXT} or {secret: NAME}"
		}
	}
	return ""
}
