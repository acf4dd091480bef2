package inventory

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
	"go.yaml.in/yaml/v4/plugin/loaderlimits"

	"github.com/hrun-dev/hrun/internal/yamlfault"
)

// maxDepth is how deep lists and mappings may be nested.
const maxDepth = 200

var errDepth = fmt.Errorf("lists and mappings are nested deeper than the limit of %d levels", maxDepth)

// parseYAML parses one YAML or JSON document. Empty input is null.
func parseYAML(data []byte, at place) (node, error) {
	at.line = 1
	if isJSON(data) {
		return parseJSON(data, at)
	}
	shielded, foreign := shield(data)
	docs, err := compose(shielded)
	if err != nil {
		return node{}, yamlFault(err, data, at)
	}
	r := yamlReader{at: at, shielded: foreign}
	result := node{place: at}
	for _, doc := range docs {
		if err := checkAliases(doc, at); err != nil {
			return node{}, err
		}
		next, err := r.read(doc, 0)
		switch {
		case err != nil:
			return node{}, err
		case next.kind == null:
		case result.kind != null:
			return node{}, next.place.faultf("only one YAML document is allowed")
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
	if depth > maxDepth {
		return errDepth
	}
	return nil
}

// yamlFault adds a position to a parser error. It never quotes decrypted content.
func yamlFault(err error, data []byte, at place) error {
	var message string
	at.line, message = yamlfault.Explain(err, data)
	if name, alias := yamlfault.Anchor(err); alias && (at.sealed || isSecretAlias(data, at.line, name)) { // the rest of a secret that begins with a star
		message = "undefined anchor; text that begins with * needs quotes"
	} else if at.sealed {
		message = "the decrypted content is not YAML"
	}
	return at.faultf("%s", message)
}

// isSecretAlias reports whether an alias could be an unquoted password. That is assumed
// unless it follows a key whose name is not secret.
func isSecretAlias(data []byte, line int, alias string) bool {
	lines := strings.Split(string(data), "\n")
	if line < 1 || line > len(lines) {
		return true
	}
	before, _, _ := strings.Cut(lines[line-1], "*"+alias)
	keys := aliasedKey.FindStringSubmatch(before)
	return keys == nil || isSecret(keys[1])
}

var aliasedKey = regexp.MustCompile(`([^\s{,"']+)["']?\s*:\s*\[?\s*$`)

// template returns a hint for an unquoted {{ x }}, which YAML parses as a nested
// mapping.
func template(key *yaml.Node) string {
	if key.Kind == yaml.MappingNode && key.Style&yaml.FlowStyle != 0 {
		return " (a value that begins with {{ needs quotes)"
	}
	return ""
}

// yamlReader turns the library's tree into nodes.
type yamlReader struct {
	at       place
	shielded bool // see shield
}

func (r *yamlReader) read(n *yaml.Node, depth int) (node, error) {
	at := r.at
	at.line = n.Line
	if depth >= maxDepth && len(n.Content) > 0 {
		return node{}, at.faultf("%w", errDepth)
	}
	if err := checkTag(n); err != nil {
		return node{}, at.faultf("%w", err)
	}
	result, err := node{place: at}, error(nil)
	switch n.Kind {
	case yaml.AliasNode:
		return r.read(n.Alias, depth)
	case yaml.ScalarNode:
		if result.kind = kindOf(n); result.kind != null {
			result.text, err = r.text(n.Value)
		}
		if n.Tag == "!!binary" {
			result.text, err = fromBase64(n.Value)
		}
		if err != nil {
			return node{}, at.faultf("%w", err)
		}
	case yaml.SequenceNode:
		result.kind = list
		result.items = make([]node, len(n.Content))
		for i, item := range n.Content {
			if result.items[i], err = r.read(item, depth+1); err != nil {
				return node{}, err
			}
		}
	case yaml.MappingNode:
		if result, err = r.readMapping(n, at, depth); err != nil {
			return node{}, err
		}
	}
	switch n.Tag {
	case "!vault", "!vault-encrypted":
		result.kind = vault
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
func kindOf(n *yaml.Node) kind {
	tag := n.Tag
	if n.Style&yaml.TaggedStyle == 0 {
		tag = "" // inferred by the library, not explicit
	}
	switch {
	case tag == "!!int", tag == "!!float":
		return number
	case tag == "!!bool":
		return boolean
	case tag == "!!null":
		return null
	case n.Style&quoted != 0 && n.Tag != "!", tag == "!!str", tag == "!!binary": // with "!", PyYAML forgets the quotes
		return text
	}
	switch n.Value {
	case "", "~", "null", "Null", "NULL":
		return null
	}
	if yamlBoolean.MatchString(n.Value) {
		return boolean
	}
	if yamlNumber.MatchString(n.Value) {
		return number
	}
	return text
}

// What PyYAML reads as booleans and numbers. It wants a sign in an exponent, and
// none before a point.
var (
	yamlBoolean = regexp.MustCompile(`^(yes|Yes|YES|no|No|NO|true|True|TRUE|false|False|FALSE|on|On|ON|off|Off|OFF)$`)
	yamlNumber  = regexp.MustCompile(`^[-+]?(0b[01_]+|0x[0-9a-fA-F_]+|0[0-7_]*|[1-9][0-9_]*|[0-9][0-9_]*\.[0-9_]*([eE][-+][0-9]+)?|\.(inf|Inf|INF))$|^\.[0-9][0-9_]*([eE][-+][0-9]+)?$|^\.(nan|NaN|NAN)$`)
)

// untemplated marks every text in the node as not being a template.
func untemplated(n node) node {
	if n.kind == text {
		n.kind = verbatim
	}
	for i := range n.items {
		n.items[i] = untemplated(n.items[i])
	}
	for i := range n.pairs {
		n.pairs[i].value = untemplated(n.pairs[i].value)
	}
	return n
}

func (r *yamlReader) readMapping(n *yaml.Node, at place, depth int) (node, error) {
	var own, merged pairs
	for i := 0; i < len(n.Content); i += 2 {
		value, err := r.read(n.Content[i+1], depth+1)
		if err != nil {
			return node{}, err
		}
		keyAt := at
		keyAt.line = n.Content[i].Line
		if value.kind == null || value.kind >= list {
			value.place = keyAt // not the position of its first item
		}
		if n.Content[i].Tag == "!!merge" && n.Content[i].Style&quoted == 0 {
			if err := merged.merge(value); err != nil {
				return node{}, keyAt.faultf("%w", err)
			}
			continue
		}
		key, err := r.read(n.Content[i], depth+1)
		if err != nil {
			return node{}, err
		}
		if key.kind == null {
			key.text = n.Content[i].Value // as it is written, like other keys
		}
		if key.kind >= list {
			return node{}, keyAt.faultf("a key must be a single value, not %s%s", key.kind, template(n.Content[i]))
		}
		if !own.add(entry{place: keyAt, key: key.text, keyKind: key.kind, value: value}) {
			return node{}, keyAt.faultf("duplicate key %q", key.text)
		}
	}
	for _, e := range merged.all {
		own.add(e)
	}
	return node{place: at, kind: mapping, pairs: own.all}, nil
}
