package inventory

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/jinja"
)

// jsonWriter streams a [Listing] in the layout of Python's json.dumps.
type jsonWriter struct {
	listing *Listing
	out     *bufio.Writer // keeps its error for Flush
	oneLine bool          // for people, so without Ansible's type markers
	depth   int

	secrets     *strings.Replacer
	secretNames map[string]bool // caches isSecret
}

func (l *Listing) jsonWriter(w io.Writer) *jsonWriter {
	const shortest = 4 // as in the runner
	var pairs []string
	for _, secret := range slices.SortedFunc(slices.Values(l.inv.Secrets()), func(a, b Password) int { return cmp.Compare(len(b), len(a)) }) {
		if s := strings.TrimSpace(string(secret)); len(s) >= shortest && !l.ShowSecrets {
			pairs = append(pairs, s, masked)
		}
	}
	return &jsonWriter{listing: l, out: bufio.NewWriterSize(w, 64<<10), secrets: strings.NewReplacer(pairs...), secretNames: map[string]bool{}}
}

func (j *jsonWriter) write(s string) { _, _ = j.out.WriteString(s) }

func (j *jsonWriter) end() error {
	j.write("\n")
	return j.out.Flush()
}

func (j *jsonWriter) newline() {
	if !j.oneLine {
		j.write("\n")
		for range j.depth {
			j.write("    ")
		}
	}
}

// sequence writes items between a pair of brackets.
func (j *jsonWriter) sequence(brackets string, count int, item func(int)) {
	j.write(brackets[:1])
	j.depth++
	for i := range count {
		if i > 0 && j.oneLine {
			j.write(", ")
		} else if i > 0 {
			j.write(",")
		}
		j.newline()
		item(i)
	}
	if j.depth--; count > 0 {
		j.newline()
	}
	j.write(brackets[1:])
}

// object sorts the keys, and writes each with its value.
func (j *jsonWriter) object(keys []string, value func(key string)) {
	slices.Sort(keys)
	j.sequence("{}", len(keys), func(i int) {
		j.text(keys[i])
		j.write(": ")
		value(keys[i])
	})
}

func (j *jsonWriter) text(s string) {
	if !strings.ContainsFunc(s, func(c rune) bool { return c < ' ' || c > '~' || c == '"' || c == '\\' }) {
		j.write(`"`)
		j.write(s)
		j.write(`"`)
		return
	}
	var quoted bytes.Buffer
	e := json.NewEncoder(&quoted)
	e.SetEscapeHTML(false)
	_ = e.Encode(s) // cannot fail for a string
	j.write(escaped(strings.TrimSuffix(quoted.String(), "\n")))
}

func (j *jsonWriter) isSecret(name string) bool {
	secret, known := j.secretNames[name]
	if !known {
		secret = isSecret(name)
		j.secretNames[name] = secret
	}
	return secret
}

func (j *jsonWriter) vars(vars Vars) {
	j.object(vars.Names(), func(name string) { j.value(j.isSecret(name), vars[name].node) })
}

// value writes a node. If secret is set, so is everything in it.
func (j *jsonWriter) value(secret bool, n node) {
	n = n.typed()
	switch ciphertext, encrypted := n.ciphertext(); {
	case encrypted && j.oneLine:
		j.write("!vault")
	case encrypted:
		j.object([]string{"__ansible_vault"}, func(string) { j.text(ciphertext) })
	case n.kind == list:
		j.sequence("[]", len(n.items), func(i int) { j.value(secret, n.items[i]) })
	case n.kind == mapping:
		j.mapping(secret, n)
	case n.kind == null:
		j.write("null")
	case n.kind != boolean && j.hides(secret, n):
		j.listing.Masked = true
		j.text(masked)
	case n.kind == verbatim && !j.oneLine:
		j.object([]string{"__ansible_unsafe"}, func(string) { j.maskedText(n.text) })
	case n.kind >= text:
		j.maskedText(n.text)
	default:
		j.literal(n)
	}
}

func (j *jsonWriter) mapping(secret bool, n node) {
	all := slices.Clone(n.pairs)
	for i, e := range all {
		key := e.pythonKey()
		if f, ok := key.(float64); ok {
			key = jinja.FormatFloat(f)
		}
		all[i].key = fmt.Sprint(key)
	}
	slices.SortStableFunc(all, func(a, b entry) int { return cmp.Compare(a.key, b.key) })
	j.sequence("{}", len(all), func(i int) {
		e := all[i]
		j.value(false, node{kind: text, text: e.key, secret: e.secretKey})
		j.write(": ")
		j.value(secret || j.isSecret(e.key), e.value)
	})
}

// hides reports whether to mask a scalar. A reference to a secret is not one.
func (j *jsonWriter) hides(secret bool, n node) bool {
	return !j.listing.ShowSecrets && (n.secret || n.place.sealed || secret && (n.kind != text || jinja.Reference(n.text) == ""))
}

func (j *jsonWriter) maskedText(s string) {
	shown := j.secrets.Replace(s)
	j.listing.Masked = j.listing.Masked || shown != s
	j.text(shown)
}

// literal writes a number or a boolean. Infinity and NaN become strings, since JSON has none.
func (j *jsonWriter) literal(n node) {
	value, _ := n.python()
	if f, ok := value.(float64); ok {
		j.write(jinja.FormatFloat(f))
		return
	}
	if value == nil {
		value = n.plain("", false)
	}
	written, _ := json.Marshal(value) // cannot fail for a scalar
	j.write(string(written))
}

// escaped writes the characters that could control a terminal, or reorder its text, as JSON
// escapes. Names and values may come from a cloud's tags.
func escaped(s string) string {
	var b strings.Builder
	for _, r := range s {
		if unicode.In(r, unicode.Cc, unicode.Bidi_Control, unicode.Zl, unicode.Zp) {
			fmt.Fprintf(&b, `\u%04x`, r)
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}
