package inventory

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

// parseJSON parses data accepted by isJSON. It tracks line numbers if the place has one.
func parseJSON(data []byte, at place) (node, error) {
	r := jsonReader{rest: string(data), at: at}
	return r.read(0)
}

// jsonReader turns valid JSON into nodes, which share the memory of its text. The tokens
// of encoding/json would take most of the time for a large dynamic inventory.
type jsonReader struct {
	rest    string
	at      place
	scratch [maxDepth]pairs // by depth, so that each object is allocated once
}

// peek skips spaces and separators, and returns the first byte of the next token.
func (r *jsonReader) peek() byte {
	for ; ; r.rest = r.rest[1:] {
		switch c := r.rest[0]; c {
		case ' ', '\t', '\r', ',', ':':
		case '\n':
			if r.at.line > 0 {
				r.at.line++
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

func (r *jsonReader) read(depth int) (node, error) {
	first := r.peek()
	n := node{place: r.at}
	switch first {
	case '{', '[':
		if depth >= maxDepth {
			return node{}, r.at.faultf("%w", errDepth)
		}
		if r.take(1) == "{" {
			return r.readObject(n, depth)
		}
		return r.readList(n, depth)
	case '"':
		n.kind, n.text = text, r.readString()
	case 'n':
		r.take(len("null"))
	case 't', 'f':
		n.kind, n.text = boolean, r.take(strings.IndexByte(r.rest, 'e')+1)
	default:
		n.kind, n.text = number, r.take(strings.IndexAny(r.rest, ",]} \t\r\n"))
	}
	return n, nil
}

func (r *jsonReader) readList(n node, depth int) (node, error) {
	for n.kind = list; r.peek() != ']'; {
		item, err := r.read(depth + 1)
		if err != nil {
			return node{}, err
		}
		n.items = append(n.items, item)
	}
	r.take(1)
	return n, nil
}

func (r *jsonReader) readObject(n node, depth int) (_ node, err error) {
	all := &r.scratch[depth]
	for all.reset(); r.peek() != '}'; {
		e := entry{place: r.at, key: r.readString()}
		if e.value, err = r.read(depth + 1); err != nil {
			return node{}, err
		}
		if e.value.kind == null || e.value.kind >= list {
			e.value.place = e.place
		}
		if !all.add(e) {
			return node{}, e.place.faultf("duplicate key %q", e.key)
		}
	}
	r.take(1)
	n.kind, n.pairs = mapping, append(n.pairs, all.all...)
	if len(n.pairs) == 1 && n.pairs[0].key == "__ansible_unsafe" { // how ansible-inventory prints what is tagged !unsafe
		n = untemplated(n.pairs[0].value)
	}
	return n, nil
}
