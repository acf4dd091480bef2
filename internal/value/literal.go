package value

import (
	"errors"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/pycompat/pyliteral"
)

// ParseBool accepts the same spellings as Ansible
// (module_utils/parsing/convert_bool.py).
func ParseBool(s string) (value, ok bool) {
	switch strings.ToLower(strings.TrimSpace(s)) {
	case "true", "yes", "on", "t", "y", "1":
		return true, true
	case "false", "no", "off", "f", "n", "0":
		return false, true
	}
	return false, false
}

// ParseLiteral parses a Python literal (None, booleans, numbers, strings, lists, tuples,
// sets and dicts), as Ansible does on the host lines of INI files. Anything else is text.
func ParseLiteral(s string, at Place) (Node, error) {
	l, _, err := pyliteral.Parse(s, false)
	if errors.Is(err, pyliteral.ErrDepth) {
		return Node{}, ErrDepth
	}
	if n, ok := fromLiteral(l, at); ok && err == nil {
		return n, nil
	}
	return Node{Place: at, Kind: Text, Text: s}, nil
}

// TextOrLiteral returns a value under [group:vars], which is always text. If it is a Python
// literal, a comment after it and the quotes of a string are removed, and [Node.Typed]
// returns what Ansible makes of it.
func TextOrLiteral(s string, at Place) Node {
	l, end, err := pyliteral.Parse(s, false)
	switch n, ok := fromLiteral(l, at); {
	case !ok || err != nil:
		return Node{Place: at, Kind: Text, Text: s}
	case n.Kind == Text:
		return n
	}
	return Node{Place: at, Kind: Text, Form: PythonText, Text: s[:end]}
}

// literal reads a Python literal and reports whether s is one.
func literal(s string, at Place) (Node, bool) {
	l, _, err := pyliteral.Parse(s, false)
	if err != nil {
		return Node{}, false
	}
	return fromLiteral(l, at)
}

// fromLiteral converts a literal, and reports whether all its keys are scalars.
func fromLiteral(l pyliteral.Literal, at Place) (Node, bool) {
	n := Node{Place: at, Text: l.Text}
	for i, item := range l.Items {
		inner, ok := fromLiteral(item, at)
		isKey := l.Kind == pyliteral.Set || l.Kind == pyliteral.Dict && i%2 == 0
		if !ok || isKey && inner.Kind >= List {
			return Node{}, false
		}
		n.Items = append(n.Items, inner)
	}
	switch l.Kind {
	case pyliteral.Bool:
		n.Kind = Boolean
	case pyliteral.Int, pyliteral.Float:
		n.Kind = Number
	case pyliteral.String, pyliteral.Bytes:
		n.Kind = Text
	case pyliteral.List, pyliteral.Tuple, pyliteral.Set:
		n.Kind = List
	case pyliteral.Dict:
		var dict pairs
		for pair := range slices.Chunk(n.Items, 2) {
			dict.set(Entry{Place: at, Key: pair[0].Text, KeyKind: pair[0].Kind, Value: pair[1]})
		}
		n.Kind, n.Items, n.Pairs = Mapping, nil, dict.all
	}
	return n, true
}
