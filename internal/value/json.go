package value

import (
	"bytes"
	"encoding/json"
	"strings"
	"unicode/utf8"
)

// isJSON reports whether a file is a list or a mapping in JSON. YAML's parser
// reads most of that too, but takes ten times the memory, and cannot read the
// escapes that JSON writes for emoji.
func isJSON(data []byte) bool {
	start := bytes.TrimLeft(data, " \t\r\n")
	return len(start) > 0 && (start[0] == '{' || start[0] == '[') && utf8.Valid(start) && json.Valid(start)
}

// ParseJSONObject parses a JSON object, and reports whether data is one. Unlike [ParseYAML],
// it tracks line numbers only if the place has one.
func ParseJSONObject(data []byte, at Place) (Node, bool) {
	if !isJSON(data) {
		return Node{}, false
	}
	root, err := parseJSON(data, at)
	return root, err == nil && root.Kind == Mapping
}

// parseJSON parses data accepted by isJSON. It tracks line numbers if the place has one.
func parseJSON(data []byte, at Place) (Node, error) {
	r := jsonReader{rest: string(data), at: at}
	return r.read(0)
}

// jsonReader turns valid JSON into nodes, which share the memory of its text. The tokens
// of encoding/json would take most of the time for a large dynamic inventory.
type jsonReader struct {
	rest    string
	at      Place
	scratch [MaxDepth]pairs // by depth, so that each object is allocated once
}

// peek skips spaces and separators, and returns the first byte of the next token.
func (r *jsonReader) peek() byte {
	for ; ; r.rest = r.rest[1:] {
		switch c := r.rest[0]; c {
		case ' ', '\t', '\r', ',', ':':
		case '\n':
			if r.at.Line > 0 {
				r.at.Line++
			}
		default:
			return c
		}
	}
}

func (r *jsonReader) take(length int) (token string) {
	token, r.rest = r.rest[:length], r.rest[length:]
	return token
}

func (r *jsonReader) readString() string {
	end, escaped := 1, false
	for ; r.rest[end] != '"'; end++ {
		if r.rest[end] == '\\' {
			end, escaped = end+1, true
		}
	}
	token := r.take(end + 1)
	if !escaped {
		return token[1:end]
	}
	var s string
	_ = json.Unmarshal([]byte(token), &s) // it is valid
	return s
}

func (r *jsonReader) read(depth int) (Node, error) {
	first := r.peek()
	n := Node{Place: r.at}
	switch first {
	case '{', '[':
		if depth >= MaxDepth {
			return Node{}, r.at.Errorf("%w", ErrDepth)
		}
		if r.take(1) == "{" {
			return r.readObject(n, depth)
		}
		return r.readList(n, depth)
	case '"':
		n.Kind, n.Text = Text, r.readString()
	case 'n':
		r.take(len("null"))
	case 't', 'f':
		n.Kind, n.Text = Boolean, r.take(strings.IndexByte(r.rest, 'e')+1)
	default:
		n.Kind, n.Text = Number, r.take(strings.IndexAny(r.rest, ",]} \t\r\n"))
	}
	return n, nil
}

func (r *jsonReader) readList(n Node, depth int) (Node, error) {
	for n.Kind = List; r.peek() != ']'; {
		item, err := r.read(depth + 1)
		if err != nil {
			return Node{}, err
		}
		n.Items = append(n.Items, item)
	}
	r.take(1)
	return n, nil
}

func (r *jsonReader) readObject(n Node, depth int) (_ Node, err error) {
	all := &r.scratch[depth]
	for all.reset(); r.peek() != '}'; {
		e := Entry{Place: r.at, Key: r.readString()}
		e.Value, err = r.read(depth + 1)
		if err != nil {
			return Node{}, err
		}
		if e.Value.Kind == Null || e.Value.Kind >= List {
			e.Value.Place = e.Place
		}
		if !all.add(e) {
			return Node{}, e.Place.Errorf("duplicate key %q", e.Key)
		}
	}
	r.take(1)
	n.Kind, n.Pairs = Mapping, append(n.Pairs, all.all...)
	if len(n.Pairs) == 1 && n.Pairs[0].Key == "__ansible_unsafe" { // how ansible-inventory prints what is tagged !unsafe
		n = untemplated(n.Pairs[0].Value)
	}
	return n, nil
}
