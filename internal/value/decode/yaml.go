package decode

import (
	"reflect"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/value"
)

// IsYAML reports whether a type is vars.YAML, which this package cannot import.
func IsYAML(t reflect.Type) bool {
	return t.Name() == "YAML" && t.PkgPath() == "github.com/hrun-dev/hrun/recipes/vars"
}

// ParseYAML parses a variable that is written in Go source, where all of it has one place. A
// template at its start needs no quotes.
func ParseYAML(text string, at value.Place) (value.Node, error) {
	if strings.HasPrefix(text, "{{") || strings.HasPrefix(text, "{%") {
		return value.Node{Place: at, Kind: value.Text, Text: text}, nil
	}
	parse := func(text string) (value.Node, error) {
		return value.ParseLenientYAML([]byte(text), value.Place{File: "the YAML"}, func(string) {})
	}
	text = Unindented(text)
	n, err := parse(text)
	if err != nil && strings.Contains(text, "\n\t") { // tabs also nest its lines
		n, err = parse(withSpaces(text))
	}
	return n.At(at), err
}

// OneLine returns the text of [ParseYAML] on one line, for a listing.
func OneLine(text string) string {
	if !strings.Contains(text, "\n") {
		return text
	}
	n, err := ParseYAML(text, value.Place{})
	if err != nil {
		return strconv.Quote(text)
	}
	return flowYAML(n)
}

// Unindented removes the tabs that the lines of a Go string have in common, since YAML has none.
func Unindented(text string) string {
	lines, least := strings.Split(text, "\n"), len(text)
	for _, line := range lines[1:] {
		if rest := strings.TrimLeft(line, "\t"); rest != "" {
			least = min(least, len(line)-len(rest))
		}
	}
	for i, line := range lines {
		if rest := strings.TrimLeft(line, "\t"); i == 0 || rest == "" {
			lines[i] = rest
		} else {
			lines[i] = line[least:]
		}
	}
	return strings.Join(lines, "\n")
}

func withSpaces(text string) string {
	var out strings.Builder
	for line := range strings.Lines(text) {
		rest := strings.TrimLeft(line, "\t")
		out.WriteString(strings.Repeat("  ", len(line)-len(rest)) + rest)
	}
	return out.String()
}

// flowYAML writes a node on one line.
func flowYAML(n value.Node) string {
	var parts []string
	n = n.Typed()
	switch n.Kind {
	case value.Null:
		return "null"
	case value.Boolean:
		return n.Text
	case value.Number:
		return flowNumber(n.Text)
	case value.Vault:
		return "!vault " + strconv.Quote(n.Text)
	case value.List:
		for _, item := range n.Items {
			parts = append(parts, flowYAML(item))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case value.Mapping:
		for _, e := range n.Pairs {
			key := e.Key
			if e.KeyKind != value.Boolean && e.KeyKind != value.Number {
				key = strconv.Quote(key)
			}
			parts = append(parts, key+": "+flowYAML(e.Value))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	}
	if n.Kind == value.Verbatim && strings.Contains(n.Text, "{") {
		return "!unsafe " + strconv.Quote(n.Text)
	}
	return strconv.Quote(n.Text)
}

// flowNumber adds the point without which YAML takes 1e+20 for text.
func flowNumber(text string) string {
	if mantissa, exponent, ok := strings.Cut(text, "e"); ok && !strings.ContainsAny(mantissa, ".x") {
		return mantissa + ".0e" + exponent
	}
	return text
}
