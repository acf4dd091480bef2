package inventory

import (
	"bytes"
	"encoding/json"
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
	r := jsonReader{data: data, tokens: json.NewDecoder(bytes.NewReader(data)), at: at}
	r.tokens.UseNumber()
	return r.read(0)
}

// jsonReader turns JSON into nodes.
type jsonReader struct {
	data    []byte
	tokens  *json.Decoder
	at      place // of the last token
	counted int   // bytes whose lines are counted
	keys    int   // size of the last object, as a capacity hint
}

func (r *jsonReader) next() (json.Token, error) {
	token, err := r.tokens.Token()
	if r.at.line == 0 {
		return token, err
	}
	end := int(r.tokens.InputOffset())
	r.at.line += bytes.Count(r.data[r.counted:end], []byte("\n"))
	r.counted = end
	return token, err
}

func (r *jsonReader) read(depth int) (node, error) {
	token, err := r.next()
	if err != nil {
		return node{}, r.at.faultf("%w", err)
	}
	n := node{place: r.at}
	switch token := token.(type) {
	case bool:
		n.kind, n.text = boolean, "false"
		if token {
			n.text = "true"
		}
	case json.Number:
		n.kind, n.text = number, token.String()
	case string:
		n.kind, n.text = text, token
	case json.Delim:
		if depth >= maxDepth {
			return node{}, r.at.faultf("%w", errDepth)
		}
		if token == '{' {
			return r.readObject(n, depth)
		}
		n.kind = list
		for r.tokens.More() {
			item, err := r.read(depth + 1)
			if err != nil {
				return node{}, err
			}
			n.items = append(n.items, item)
		}
		_, err = r.next()
	}
	return n, err
}

func (r *jsonReader) readObject(n node, depth int) (node, error) {
	var all pairs
	if r.tokens.More() {
		all.all = make([]entry, 0, min(r.keys, 64))
	}
	for r.tokens.More() {
		key, err := r.next()
		if err != nil {
			return node{}, r.at.faultf("%w", err)
		}
		e := entry{place: r.at, key: key.(string)}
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
	n.kind, n.pairs, r.keys = mapping, all.all, len(all.all)
	if len(all.all) == 1 && all.all[0].key == "__ansible_unsafe" { // how ansible-inventory prints what is tagged !unsafe
		n = untemplated(all.all[0].value)
	}
	_, err := r.next()
	return n, err
}
