package value

import (
	"encoding/json"
	"strings"
	"testing"
)

func mustParse(t *testing.T, text string) Node {
	t.Helper()
	n, err := ParseYAML([]byte(text), Place{})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func TestParseYAML(t *testing.T) {
	for written, want := range map[string]string{
		"":                    "null",
		"# a comment":         "null",
		"---\na: 1\n":         `{"a":1}`,
		"a: 1\n---\n":         `{"a":1}`,
		"{\"a\": [1]}":        `{"a":[1]}`,
		"a: &x {b: 1}\nc: *x": `{"a":{"b":1},"c":{"b":1}}`,
		"a: &x {b: 1}\nc: &y {d: 2}\ne: {<<: [*x, *y], d: 3}": `{"a":{"b":1},"c":{"d":2},"e":{"b":1,"d":3}}`,
		"1: a\ntrue: b\nnull: c":                              `{"1":"a","null":"c","true":"b"}`,
		"a: yEs\nb: 1.5e3\nc: 1__0\nd: -.5\ne: 1.5e+3":        `{"a":"yEs","b":"1.5e3","c":10,"d":"-.5","e":1.5e+3}`,
		"a: !!int '5'\nb: !!bool 'no'":                        `{"a":5,"b":false}`,
		"a: !unsafe [{b: '{{ c }}'}]":                         `{"a":[{"b":"{{ c }}"}]}`,
		"a: .inf\nb: .nan":                                    `{"a":".inf","b":".nan"}`,
		"a: |\n  one\n  two\n":                                `{"a":"one\ntwo\n"}`,
		"a:\r\n  b: 1\r\n":                                    `{"a":{"b":1}}`,

		// Text is what was written.
		"a: /tmp/a\tb":                        `{"a":"/tmp/a\tb"}`,
		"a: 'x\n  '' y'":                      `{"a":"x ' y"}`,
		"a: {b: one\n  two, c: 1}":            `{"a":{"b":"one two","c":1}}`,
		"a: x\x01\x1b[1m\u2028\u0085y\ufeff":  "{\"a\":\"x\\u0001\\u001b[1m\\u2028\u0085y\ufeff\"}",
		"a: 2001-12-14\nb: 12:30:45":          `{"a":"2001-12-14","b":"12:30:45"}`,
		"a: 0o644\nb: 089\nc: 1_000":          `{"a":"0o644","b":"089","c":1000}`,
		"a: 'yes'\nb: yes\nc: y\nd: !!str no": `{"a":"yes","b":true,"c":"y","d":"no"}`,
		"a: caf\xc3\xa9 # caf\xe9":            `{"a":"café"}`,

		"a: !!binary |\n  aGVs\n  bG8=\nb: !!null x\nc: !!set {d, e}\nf: !!python/tuple [1, 2]": `{"a":"hello","b":null,"c":{"d":null,"e":null},"f":[1,2]}`,
		"a: {'<<': {b: 1}, c: 2}": `{"a":{"\u003c\u003c":{"b":1},"c":2}}`,

		// Ansible accepts these, but the library alone does not.
		"%YAML 1.2\n---\na: 1":                                        `{"a":1}`,
		"a: \"x\"# c\nb: [é, 'é']# c":                                 `{"a":"x","b":["é","é"]}`,
		"a: \"é \\ud83d\\ude00\"\nb: '\\ud83d'":                       `{"a":"é 😀","b":"\\ud83d"}`,
		`{"a": "\ud83d\ude00", "b": 1e5}`:                             `{"a":"😀","b":1e5}`,
		"? a\n? b":                                                    `{"a":null,"b":null}`,
		"x: &x {a: 1, b: 1}\ny: &y {b: 2}\nz: {<<: *x, <<: *y, c: 3}": `{"x":{"a":1,"b":1},"y":{"b":2},"z":{"a":1,"b":2,"c":3}}`,
		"x: &x {b: 1}\ny: &y {b: 2}\nz: {<<: [*x, *y]}":               `{"x":{"b":1},"y":{"b":2},"z":{"b":1}}`,
	} {
		got, err := json.Marshal(mustParse(t, written).Plain("v", true))
		if err != nil || string(got) != want {
			t.Errorf("%q: %s, %v\nwant %s", written, got, err, want)
		}
	}
}

func TestParseYAMLFaults(t *testing.T) {
	const indented = "(check the indentation of this line and those above it"
	for written, want := range map[string]string{
		"a:\n  b:\n    c:\nd:\n    e:\n  f: 1": "f:6: a key is missing here " + indented + "; nothing can follow a closing quote or bracket)",
		"a:\n\tb: 1":                           "f:2: invalid start of a value (indent YAML with spaces, not tabs; text that begins with @, ` or % needs quotes)",
		"a: 1\n\tb: 2":                         "f:2: unexpected tab (indent YAML with spaces)",
		"a: 1\n b: 2":                          "f:2: a key is not allowed here " + indented + `; the previous key may be missing its colon; a value that contains ": " needs quotes)`,
		"a: 1\nb\nc: 2":                        "f:2: missing colon after the key",
		"a: 1\nb: 'it\nc: 1\n":                 "f:2: the quote that opens here is not closed",
		"a: {{ b }}":                           "f:1: a key must be a single value, not a mapping (a value that begins with {{ needs quotes)",
		"a: {{ b }}/c":                         "f:1: a value that begins with {{ needs quotes",
		"a: {b: 1\nc: 2":                       "f:2: a comma or } is missing here; or the { in line 1 is not closed",
		"a: *":                                 "f:1: text that begins with * needs quotes",
		"a: x\nb: caf\xe9":                     "f:2: invalid encoding; save the file as UTF-8",
		"a: 1\n---\nb: 2":                      "f:3: only one YAML document is allowed",
		"```yaml\na: 1":                        "f:1: remove the Markdown code fence",
		"a:\n  b:\u00a01\n  c: 2":              "f:2: a no-break space follows the colon; replace it with an ordinary space",
		"a: *x":                                "f:1: undefined anchor &x",
		"a: &x [*x]":                           "f:1: &x contains itself",
		"a: 1\nb: 2\na: 3":                     `f:3: duplicate key "a"`,
		"{\"a\": 1,\n \"b\": {\"c\": 1,\n\"c\": 1}}": `f:3: duplicate key "c"`,
		"a: 1\nb: !env DB_PASSWORD":                  "f:2: unknown tag !env; the supported tags are !vault and !unsafe",
		"a: !!binary x":                              "f:1: the !!binary value is not base64",
		"a: 1\ndb_password: *hunter2":                "f:2: undefined anchor; text that begins with * needs quotes",
		"\na: {<<: 1}":                               "f:2: << needs a mapping, not a number",
		"\n\na: {<<: [[1]]}":                         "f:3: << needs a mapping, not a number",
	} {
		if _, err := ParseYAML([]byte(written), Place{File: "f"}); err == nil || err.Error() != want {
			t.Errorf("%q: %v\nwant %s", written, err, want)
		}
	}
}

// Neither aliases of aliases nor brackets in brackets eat the memory, and the
// message has the limit.
func TestParseYAMLLimits(t *testing.T) {
	bomb := "a0: &a0 [x]\n"
	for i := range 9 {
		level, before := string(rune('1'+i)), "*a"+string(rune('0'+i))
		bomb += "a" + level + ": &a" + level + " [" + strings.Repeat(before+", ", 9) + before + "]\n"
	}
	for written, want := range map[string]string{
		bomb:                         "f:10: aliases add 2345679000 values to this file; 1000000 is the limit",
		strings.Repeat("[", 100_000): "f:1: " + ErrDepth.Error(),
		strings.Repeat("[", 201) + strings.Repeat("]", 201): "f:1: " + ErrDepth.Error(),
		strings.Repeat("- ", 201):                           "f:1: " + ErrDepth.Error(),
	} {
		if _, err := ParseYAML([]byte(written), Place{File: "f"}); err == nil || err.Error() != want {
			t.Errorf("%.40s: %v\nwant %s", written, err, want)
		}
	}
	mustParse(t, strings.Repeat("[", 200)+strings.Repeat("]", 200))
}

// The syntax error for a password that starts with a star does not show it.
func TestSealedAlias(t *testing.T) {
	_, err := ParseYAML([]byte("password: *hunter2"), Place{File: "f", Sealed: true})
	if err == nil || strings.Contains(err.Error(), "hunter2") || !strings.Contains(err.Error(), "needs quotes") {
		t.Errorf("got %v", err)
	}
}

func TestValueYAML(t *testing.T) {
	for written, want := range map[string]string{
		"text":           "text",
		`"3000"`:         `"3000"`,
		"1.10":           "1.10",
		"0644":           "420",
		"yes":            "true",
		"null":           "null",
		"{}":             "{}",
		"[]":             "[]",
		"[1, {b: c}]":    "- 1\n- b: c",
		"{b: 1, a: [x]}": "a:\n- x\nb: 1",
		"!vault abc":     "(secret)",
		"{user: me, user_password: geheim, token: {id: geheim}, key_file: id, list: [{passphrase: geheim}], empty_secret: }": "empty_secret: null\nkey_file: id\nlist:\n- passphrase: (secret)\ntoken:\n  id: (secret)\nuser: me\nuser_password: (secret)",
	} {
		if got := mustParse(t, written).YAML("v"); got != want {
			t.Errorf("%s:\n%s\nwant\n%s", written, got, want)
		}
	}
}

func TestOnlyPlaybooksPutMergedKeysFirst(t *testing.T) {
	for want, warn := range map[string]func(string){"bca": nil, "abc": func(string) {}} {
		n, err := ParseLenientYAML([]byte("{b: 2, <<: {a: 1, b: 1}, c: 3}"), Place{}, warn)
		var keys string
		for _, e := range n.Pairs {
			keys += e.Key
		}
		if b, _ := n.Get("b"); keys != want || b.Text != "2" || err != nil {
			t.Errorf("got the keys %q and b = %s, %v; want %q", keys, b.Text, err, want)
		}
	}
}
