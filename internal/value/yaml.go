package value

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
	"go.yaml.in/yaml/v4/plugin/loaderlimits"

	"github.com/hrun-dev/hrun/internal/diag/yamlerror"
	"github.com/hrun-dev/hrun/internal/pycompat/pyliteral"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// MaxDepth is how deep lists and mappings may be nested.
const MaxDepth = pyliteral.MaxDepth

// ErrDepth reports that a value exceeds [MaxDepth].
var ErrDepth = fmt.Errorf("lists and mappings are nested deeper than the limit of %d levels", MaxDepth)

// ParseYAML parses one YAML or JSON document. Empty input is null.
func ParseYAML(data []byte, at Place) (Node, error) { return ParseLenientYAML(data, at, nil) }

// ParseLenientYAML is like [ParseYAML], but like Ansible it warns of a duplicate key and uses
// its last value, and puts the keys of a merge first. If warn is nil, it does neither.
func ParseLenientYAML(data []byte, at Place, warn func(string)) (Node, error) {
	at.Line = 1
	if isJSON(data) {
		if root, err := parseJSON(data, at); err == nil || warn == nil {
			return root, err
		}
	}
	shielded, foreign := shield(data)
	docs, err := compose(shielded)
	if err != nil {
		return Node{}, yamlFault(err, data, at)
	}
	r := yamlReader{at: at, shielded: foreign, warn: warn}
	result := Node{Place: at}
	for _, doc := range docs {
		if err := checkAliases(doc, at); err != nil {
			return Node{}, err
		}
		next, err := r.read(doc, 0)
		switch {
		case err != nil:
			return Node{}, err
		case next.Kind == Null:
		case result.Kind != Null:
			return Node{}, next.Place.Errorf("only one YAML document is allowed")
		default:
			result = next
		}
	}
	return result, nil
}

// compose returns the trees of the documents.
func compose(data []byte) ([]*yaml.Node, error) {
	for repairs := 0; ; repairs++ {
		docs, err := composeOnce(data)
		repaired, ok := repair(data, err)
		if !ok || repairs == maxRepairs {
			return docs, err
		}
		data = repaired
	}
}

func composeOnce(data []byte) ([]*yaml.Node, error) {
	loader, err := yaml.NewLoader(bytes.NewReader(data), yaml.WithPlugin(loaderlimits.New(loaderlimits.DepthFunc(checkDepth))))
	if err != nil {
		return nil, err
	}
	var docs []*yaml.Node
	for {
		var doc yaml.Node
		if err := loader.Load(&doc); errors.Is(err, io.EOF) {
			return docs, nil
		} else if err != nil {
			return nil, err
		}
		docs = append(docs, doc.Content[0])
	}
}

func checkDepth(depth int, _ *yaml.DepthContext) error {
	if depth > MaxDepth {
		return ErrDepth
	}
	return nil
}

// yamlFault adds a position to a parser error. It never quotes decrypted content.
func yamlFault(err error, data []byte, at Place) error {
	var message string
	at.Line, message = yamlerror.Explain(err, data)
	if name, alias := yamlerror.Anchor(err); alias && (at.Sealed || isSecretAlias(data, at.Line, name)) { // the rest of a secret that begins with a star
		message = "undefined anchor; text that begins with * needs quotes"
	} else if at.Sealed {
		message = "the decrypted content is not YAML"
	} else {
		return at.Quoting(at.Errorf("%s", message))
	}
	return at.Errorf("%s", message)
}

// isSecretAlias reports whether an alias could be an unquoted password. That is assumed
// unless it follows a key whose name is not secret.
func isSecretAlias(data []byte, line int, alias string) bool {
	lines := strings.Split(string(data), "\n")
	if line < 1 || line > len(lines) {
		return true
	}
	before, _, _ := strings.Cut(lines[line-1], "*"+alias)
	keys := aliasedKey().FindStringSubmatch(before)
	return keys == nil || secret.IsName(keys[1])
}

var aliasedKey = lazyregexp.New(`([^\s{,"']+)["']?\s*:\s*\[?\s*$`)

// templateHint returns a hint for an unquoted {{ x }}, which YAML parses as a nested
// mapping.
func templateHint(key *yaml.Node) string {
	if key.Kind == yaml.MappingNode && key.Style&yaml.FlowStyle != 0 {
		return " (a value that begins with {{ needs quotes)"
	}
	return ""
}

// yamlReader turns the library's tree into nodes.
type yamlReader struct {
	at       Place
	shielded bool         // see shield
	warn     func(string) // of duplicate keys; nil refuses them
}

func (r *yamlReader) read(n *yaml.Node, depth int) (Node, error) {
	at := r.at
	at.Line = n.Line
	if depth >= MaxDepth && len(n.Content) > 0 {
		return Node{}, at.Errorf("%w", ErrDepth)
	}
	if err := checkTag(n); err != nil {
		return Node{}, at.Errorf("%w", err)
	}
	result, err := Node{Place: at}, error(nil)
	switch n.Kind {
	case yaml.AliasNode:
		return r.read(n.Alias, depth)
	case yaml.ScalarNode:
		result.Kind = kindOf(n)
		if result.Kind != Null {
			result.Text, err = r.text(n.Value)
		}
		if result.Kind == Text && n.Style == 0 && strings.Contains(n.Value, ":") && yamlSexagesimal().MatchString(n.Value) {
			result.Form = Sexagesimal
		}
		if n.Tag == "!!binary" {
			result.Text, err = fromBase64(n.Value)
		}
		if err != nil {
			return Node{}, at.Errorf("%w", err)
		}
	case yaml.SequenceNode:
		result.Kind = List
		result.Items = make([]Node, len(n.Content))
		for i, item := range n.Content {
			result.Items[i], err = r.read(item, depth+1)
			if err != nil {
				return Node{}, err
			}
		}
	case yaml.MappingNode:
		if result, err = r.readMapping(n, at, depth); err != nil {
			return Node{}, err
		}
	}
	switch n.Tag {
	case "!vault", "!vault-encrypted":
		result.Kind = Vault
	case "!unsafe":
		result = untemplated(result)
	}
	return result, nil
}

// checkTag rejects unknown tags, so that !env DB_PASSWORD is not taken literally.
func checkTag(n *yaml.Node) error {
	if n.Style&yaml.TaggedStyle == 0 || slices.Contains(tags, n.Tag) {
		return nil
	}
	return fmt.Errorf("unknown tag %s; the supported tags are !vault and !unsafe", n.Tag)
}

var tags = []string{
	"!vault", "!vault-encrypted", "!unsafe",
	"!!null", "!!bool", "!!int", "!!float", "!!str", "!!binary", "!!timestamp", "!!seq", "!!map", "!!set", "!!omap", "!!pairs", "!!merge",
	"!!python/dict", "!!python/str", "!!python/tuple", "!!python/unicode", // as Python's yaml.dump writes them
}

// fromBase64 decodes a value with the tag !!binary.
func fromBase64(s string) (string, error) {
	data, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(s), ""))
	if err != nil {
		return "", errors.New("the !!binary value is not base64")
	}
	return string(data), nil
}

// text returns the original text, undoing shield.
func (r *yamlReader) text(s string) (string, error) {
	if r.shielded {
		return unshield(s)
	}
	return s, nil
}

// quoted covers the scalar styles that are always strings.
const quoted = yaml.DoubleQuotedStyle | yaml.SingleQuotedStyle | yaml.LiteralStyle | yaml.FoldedStyle

// kindOf returns a scalar's kind. Like Ansible, it follows YAML 1.1 for unquoted text.
// Dates and times remain strings.
func kindOf(n *yaml.Node) Kind {
	tag := n.Tag
	if n.Style&yaml.TaggedStyle == 0 {
		tag = "" // inferred by the library, not explicit
	}
	switch {
	case tag == "!!int", tag == "!!float":
		return Number
	case tag == "!!bool":
		return Boolean
	case tag == "!!null":
		return Null
	case n.Style&quoted != 0 && n.Tag != "!", tag == "!!str", tag == "!!binary": // with "!", PyYAML forgets the quotes
		return Text
	}
	switch n.Value {
	case "", "~", "null", "Null", "NULL":
		return Null
	}
	if yamlBoolean().MatchString(n.Value) {
		return Boolean
	}
	mayBeNumber := strings.IndexByte("+-.0123456789", n.Value[0]) >= 0 // the pattern is slow, and most scalars are words
	if mayBeNumber && yamlNumber().MatchString(n.Value) {
		return Number
	}
	return Text
}

// What PyYAML reads as booleans and numbers. It wants a sign in an exponent, and
// none before a point.
var (
	yamlSexagesimal = lazyregexp.New(`^[-+]?([1-9][0-9_]*(:[0-5]?[0-9])+|[0-9][0-9_]*(:[0-5]?[0-9])+\.[0-9_]*)$`)

	yamlBoolean = lazyregexp.New(`^(yes|Yes|YES|no|No|NO|true|True|TRUE|false|False|FALSE|on|On|ON|off|Off|OFF)$`)
	yamlNumber  = lazyregexp.New(`^[-+]?(0b[01_]+|0x[0-9a-fA-F_]+|0[0-7_]*|[1-9][0-9_]*|[0-9][0-9_]*\.[0-9_]*([eE][-+][0-9]+)?|\.(inf|Inf|INF))$|^\.[0-9][0-9_]*([eE][-+][0-9]+)?$|^\.(nan|NaN|NAN)$`)
)

// untemplated marks every text in the node as not being a template.
func untemplated(n Node) Node {
	if n.Kind == Text {
		n.Kind = Verbatim
	}
	for i := range n.Items {
		n.Items[i] = untemplated(n.Items[i])
	}
	for i := range n.Pairs {
		n.Pairs[i].Value = untemplated(n.Pairs[i].Value)
	}
	return n
}

func (r *yamlReader) readMapping(n *yaml.Node, at Place, depth int) (Node, error) {
	var own, merged pairs
	own.all = slices.Grow(own.all, len(n.Content)/2)
	for i := 0; i < len(n.Content); i += 2 {
		value, err := r.read(n.Content[i+1], depth+1)
		if err != nil {
			return Node{}, err
		}
		keyAt := at
		keyAt.Line = n.Content[i].Line
		if value.Kind == Null || value.Kind >= List {
			value.Place = keyAt // not the position of its first item
		}
		if n.Content[i].Tag == "!!merge" && n.Content[i].Style&quoted == 0 {
			if err := merged.merge(value); err != nil {
				return Node{}, keyAt.Errorf("%w", err)
			}
			continue
		}
		key, err := r.read(n.Content[i], depth+1)
		if err != nil {
			return Node{}, err
		}
		if key.Kind == Null {
			key.Text = n.Content[i].Value // as it is written, like other keys
		}
		if key.Kind >= List {
			return Node{}, keyAt.Quoting(keyAt.Errorf("a key must be a single value, not %s%s", key.Kind, templateHint(n.Content[i])))
		}
		if e := (Entry{Place: keyAt, Key: key.Text, KeyKind: key.Kind, Value: value}); !own.add(e) {
			if r.warn == nil {
				return Node{}, keyAt.Errorf("duplicate key %q", key.Text)
			}
			r.warn(fmt.Sprintf("%s: duplicate key %q; its last value is used", keyAt, key.Text))
			own.set(e)
		}
	}
	if r.warn == nil { // recipes depend on the order of an inventory's hosts and values
		for _, e := range merged.all {
			own.add(e)
		}
	} else if len(merged.all) > 0 {
		for _, e := range own.all {
			merged.set(e)
		}
		own = merged
	}
	return Node{Place: at, Kind: Mapping, Pairs: own.all}, nil
}
