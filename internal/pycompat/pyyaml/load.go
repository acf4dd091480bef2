// Package pyyaml reads and writes YAML 1.1 as PyYAML does on top of libyaml. What a
// template writes ends up in files, so every byte must be Ansible's, and the Go library
// indents, quotes and folds differently.
//
// A value is nil, a bool, an int64, [Digits], a float64, a string, a []any or a [Map].
package pyyaml

import (
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Map is a mapping in order. Of equal keys, the last one counts.
type Map []Pair

// Pair is an entry of a [Map].
type Pair struct{ Key, Value any }

// What plain scalars mean besides text.
var (
	null      = lazyregexp.New(`^(|~|null|Null|NULL)$`)
	yes       = lazyregexp.New(`^(yes|Yes|YES|true|True|TRUE|on|On|ON)$`)
	no        = lazyregexp.New(`^(no|No|NO|false|False|FALSE|off|Off|OFF)$`)
	integer   = lazyregexp.New(`^[-+]?(0b[01_]+|0x[\da-fA-F_]+|0[0-7_]*|[1-9][\d_]*(:[0-5]?\d)*)$`)
	float     = lazyregexp.New(`^([-+]?(\d[\d_]*(\.[\d_]*([eE][-+]\d+)?|(:[0-5]?\d)+\.[\d_]*)|\.(inf|Inf|INF))|\.\d[\d_]*([eE][-+]\d+)?|\.(nan|NaN|NAN))$`)
	timestamp = lazyregexp.New(`^\d{4}-(\d\d-\d\d|\d\d?-\d\d?([Tt]|[ \t]+)\d\d?:\d\d:\d\d(\.\d*)?([ \t]*(Z|[-+]\d\d?(:\d\d)?))?)$`)
)

// pythonTags are those that only Ansible's from_yaml reads. It fails for any other, too.
var pythonTags = []string{"!!binary", "!!merge", "!!omap", "!!pairs", "!!python/dict", "!!python/unicode", "!!set", "!!value"}

const maxValues = 2_000_000 // aliases can multiply them without end

// Load returns the documents in a text. Dates stay text. Errors do not quote the text.
func Load(text string) (documents []any, err error) {
	loader, err := yaml.NewLoader(strings.NewReader(text))
	if err != nil {
		return nil, err
	}
	var r reader
	for r.err == nil {
		var root yaml.Node
		var fault *yaml.LoadError
		switch err := loader.Load(&root); {
		case errors.Is(err, io.EOF):
			return documents, nil
		case errors.As(err, &fault):
			return nil, fmt.Errorf("the text is not YAML: see its line %d", fault.Mark.Line)
		case err != nil:
			return nil, errors.New("the text is not YAML")
		}
		documents = append(documents, r.read(root.Content[0], 0))
	}
	return nil, r.err
}

type reader struct {
	values int
	err    error
}

func (r *reader) fail(n *yaml.Node, why string) any {
	if r.err == nil {
		r.err = fmt.Errorf("line %d of the YAML text: %s", n.Line, why)
	}
	return nil
}

func (r *reader) read(n *yaml.Node, depth int) any {
	r.values++
	if r.err != nil || r.values > maxValues || depth > 500 {
		return r.fail(n, "the value is too large, or contains itself")
	}
	tagged := n.Style&yaml.TaggedStyle != 0
	if tagged && !slices.Contains([]string{"!", "!!str", "!!int", "!!float", "!!bool", "!!null", "!!seq", "!!map", "!!timestamp"}, n.Tag) {
		r.fail(n, "the tag is not supported")
		if slices.Contains(pythonTags, n.Tag) {
			r.err = unmet.Mark(r.err)
		}
		return nil
	}
	switch n.Kind {
	case yaml.AliasNode:
		return r.read(n.Alias, depth)
	case yaml.SequenceNode:
		all := make([]any, len(n.Content))
		for i, item := range n.Content {
			all[i] = r.read(item, depth+1)
		}
		return all
	case yaml.MappingNode:
		return r.mapping(n, depth)
	}
	if tagged && n.Tag == "!!str" || !tagged && n.Tag != "!" && n.Style&^yaml.FlowStyle != 0 {
		return n.Value
	}
	v, err := resolve(n.Value)
	if err != nil {
		return r.fail(n, "the number is too large")
	}
	if i, ok := v.(int64); ok && tagged && n.Tag == "!!float" {
		return float64(i)
	}
	return v
}

func (r *reader) mapping(n *yaml.Node, depth int) Map {
	var merged, own Map
	for pair := range slices.Chunk(n.Content, 2) {
		value := r.read(pair[1], depth+1)
		if pair[0].Value != "<<" || pair[0].Style&^yaml.TaggedStyle != 0 {
			own = append(own, Pair{r.read(pair[0], depth+1), value})
			continue
		}
		sources, ok := value.([]any)
		if !ok {
			sources = []any{value}
		}
		for _, source := range slices.Backward(sources) {
			m, ok := source.(Map)
			merged = append(merged, m...)
			if !ok {
				r.fail(pair[0], "only mappings can be merged")
			}
		}
	}
	return append(merged, own...)
}

// resolve returns the value of a plain scalar.
func resolve(s string) (any, error) {
	digits := strings.ReplaceAll(s, "_", "")
	switch {
	case null().MatchString(s):
		return nil, nil
	case yes().MatchString(s), no().MatchString(s):
		return yes().MatchString(s), nil
	case integer().MatchString(s) && strings.Contains(s, ":"):
		return int64(sexagesimal(digits)), nil
	case integer().MatchString(s):
		i, err := strconv.ParseInt(digits, 0, 64)
		if errors.Is(err, strconv.ErrRange) {
			return Digits(digits), nil
		}
		return i, err
	case !float().MatchString(s):
		return s, nil
	case strings.Contains(s, ":"):
		return sexagesimal(digits), nil
	case strings.ContainsAny(s, "nN"):
		digits = strings.Replace(digits, ".", "", 1)
	}
	return strconv.ParseFloat(digits, 64)
}

func sexagesimal(s string) (total float64) {
	for part := range strings.SplitSeq(s, ":") {
		f, _ := strconv.ParseFloat(part, 64) // it has only digits
		total = total*60 + math.Abs(f)
	}
	if s[0] == '-' {
		return -total
	}
	return total
}
