// Package value is the model of Ansible's variables, with its readers. A [Node] remembers
// the file and line that it comes from, and the text of its scalars.
//
// [ParseYAML] reads YAML and JSON, [ParseLiteral] Python literals, [FromGo] Go values, and
// [DecryptVault] what ansible-vault has encrypted. This package reads no files and knows no
// hosts. Its subpackages do the rest:
//   - source reads files, and values such as {env: NAME} and !vault
//   - template evaluates the templates in a node
//   - decode fills Go values
//
// These packages may import jinja and secret, but neither config nor the inventory.
package value

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/stable"
)

// Kind is the kind of a node.
type Kind uint8

// The kinds. Those below List are scalars.
const (
	Null Kind = iota
	Boolean
	Number
	Text
	Verbatim // text that is never a template (tag !unsafe)
	Vault    // text that ansible-vault has encrypted
	List
	Mapping
)

// String describes the kind for error messages.
func (k Kind) String() string {
	return [...]string{"nothing", "true or false", "a number", "text", "text", "an encrypted value", "a list", "a mapping"}[k]
}

// Form refines a kind, for the sake of templates.
type Form uint8

// The forms.
const (
	AsWritten   Form = iota
	PythonText       // text under [group:vars] that Ansible reads as a Python literal
	FinalText        // text that a template does not convert to a list or a mapping
	Tuple            // a list that a template prints in parentheses
	Computed         // a mapping from a template, which is never a value source
	Omitted          // null from Ansible's variable omit
	Sexagesimal      // unquoted text such as 1:30, which a playbook reads as a number
	Pending          // null for a value that is not known yet; the text names its cause
)

// Node is a parsed value from any format. Scalars keep their original text, so that 1.10
// and 0644 are preserved. The zero value is null.
type Node struct {
	Place  Place
	Kind   Kind
	Form   Form
	Secret bool    // read from a value source, or derived from a secret
	Text   string  // of a scalar
	Items  []Node  // of a list
	Pairs  []Entry // of a mapping, in the order of the file
}

// Entry is one pair of a mapping.
type Entry struct {
	Place Place // of the key
	Key   string
	Value Node

	KeyKind   Kind // only matters if it is number or boolean
	SecretKey bool // a template derived the key from a secret
}

// Pair returns an entry with a text key.
func Pair(at Place, key string, value Node) Entry { return Entry{Place: at, Key: key, Value: value} }

// Typed returns the node with the type that it has in Ansible.
func (n Node) Typed() Node {
	if n.Form == PythonText {
		n, _ = literal(n.Text, n.Place)
	}
	return n
}

// Structured returns the list or the mapping that text spells, as it does under
// [group:vars], or else the node itself.
func (n Node) Structured() Node {
	if n.Kind == Text {
		if written, ok := literal(n.Text, n.Place); ok && written.Kind >= List {
			return written
		}
	}
	return n
}

// Same reports whether two nodes are equal, ignoring positions. A number equals its
// text, because INI files do not distinguish them.
func (n Node) Same(o Node) bool {
	if n.Kind >= List || o.Kind >= List || n.Kind == Null || o.Kind == Null {
		if n.Kind != o.Kind {
			return false
		}
	}
	if n.Text != o.Text || len(n.Items) != len(o.Items) || len(n.Pairs) != len(o.Pairs) {
		return false
	}
	for i := range n.Items {
		if !n.Items[i].Same(o.Items[i]) {
			return false
		}
	}
	for _, e := range n.Pairs {
		if other, ok := o.Get(e.Key); !ok || !e.Value.Same(other) {
			return false
		}
	}
	return true
}

// Get returns the value of a key of a mapping.
func (n Node) Get(key string) (Node, bool) {
	for _, e := range n.Pairs {
		if e.Key == key {
			return e.Value, true
		}
	}
	return Node{}, false
}

// Scalar returns the text of a scalar that needs no decryption or templating.
func (n Node) Scalar() (string, error) {
	switch n.Kind {
	case List, Mapping:
		return "", fmt.Errorf("it is %s, not a single value%s", n.Kind, n.nearSource())
	case Vault:
		return "", ErrVault
	case Text:
		if n.IsTemplate() {
			return "", ErrTemplate
		}
	}
	return n.Text, nil
}

// Digits returns the text without a number's digit separators.
func (n Node) Digits() string {
	if n.Kind != Number {
		return n.Text
	}
	return strings.ReplaceAll(n.Text, "_", "")
}

// IsTemplate reports whether the node is text with a template.
func (n Node) IsTemplate() bool { return n.Kind == Text && jinja.IsTemplate(n.Text) }

// HasTemplate reports whether there is a template anywhere in the node.
func (n Node) HasTemplate() bool {
	return n.IsTemplate() || slices.ContainsFunc(n.Items, Node.HasTemplate) ||
		slices.ContainsFunc(n.Pairs, func(e Entry) bool { return e.Value.HasTemplate() })
}

// Fingerprint writes what decides the meaning of a value. In a value source, that includes
// the directory where its paths start.
func (n Node) Fingerprint(w io.Writer) { n.fingerprint(w, false) }

func (n Node) fingerprint(w io.Writer, source bool) {
	source = source || n.IsSource()
	if source {
		_, _ = io.WriteString(w, stable.Quote(n.Place.Base))
	}
	head := fmt.Appendf(make([]byte, 0, len(n.Text)+16), "%d", n.Kind)
	head = stable.AppendQuote(head, n.Text)
	_, _ = w.Write(fmt.Appendf(head, "%d,%d;", len(n.Items), len(n.Pairs)))
	for _, item := range n.Items {
		item.fingerprint(w, source)
	}
	if len(n.Pairs) == 0 {
		return
	}
	for _, e := range slices.SortedFunc(slices.Values(n.Pairs), func(a, b Entry) int { return cmp.Compare(a.Key, b.Key) }) {
		_, _ = io.WriteString(w, stable.Quote(e.Key))
		e.Value.fingerprint(w, source)
	}
}
