// Package yamltext writes values as the YAML that converted code embeds, and reads the comments of a
// file of variables.
package yamltext

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/value"
)

// width is the longest collection that [Block] writes on one line.
const width = 80

// Line returns a value on one line. Like that of [Block], the text is printable and has no backquote.
func Line(n value.Node) string { return flow(n, false) }

func flow(n value.Node, nested bool) string {
	var all []string
	switch n.Kind {
	case value.List:
		for _, item := range n.Items {
			all = append(all, flow(item, true))
		}
		return "[" + strings.Join(all, ", ") + "]"
	case value.Mapping:
		for _, e := range n.Pairs {
			all = append(all, key(e, true)+": "+flow(e.Value, true))
		}
		return "{" + strings.Join(all, ", ") + "}"
	case value.Null:
		return "null"
	case value.Verbatim:
		return "!unsafe " + quoted(n.Text)
	case value.Vault:
		return "!vault " + quoted(n.Text)
	case value.Text:
		if n.Form != value.Sexagesimal && !isPlain(n.Text, nested) {
			return quoted(n.Text)
		}
	}
	return n.Text
}

func key(e value.Entry, nested bool) string {
	if e.KeyKind == value.Number || e.KeyKind == value.Boolean || isPlain(e.Key, nested) && e.Key != "<<" {
		return e.Key
	}
	return quoted(e.Key)
}

func isPrintable(r rune) bool { return unicode.IsPrint(r) && r != '`' && r != unicode.ReplacementChar }

// isPlain reports whether text reads back as itself without quotes.
func isPlain(text string, nested bool) bool {
	if strings.ContainsFunc(text, func(r rune) bool { return !isPrintable(r) }) || nested && strings.ContainsAny(text, ",[]{}:?") {
		return false
	}
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ/_"
	if len(text) > len("false") && strings.Contains(letters, text[:1]) && strings.Trim(text, letters+"0123456789.-") == "" {
		return true // which saves parsing it
	} else if strings.HasPrefix(text, "{") {
		return false
	}
	return readsAs("k: "+text, value.Node{Kind: value.Text, Text: text})
}

func readsAs(yaml string, want value.Node) bool {
	root, err := value.ParseYAML([]byte(yaml), value.Place{})
	got, _ := root.Get("k")
	return err == nil && got.Kind == want.Kind && got.Text == want.Text && got.Form == value.AsWritten
}

func quoted(text string) string {
	if strings.ContainsAny(text, `"\`) && !strings.ContainsFunc(text, func(r rune) bool { return !isPrintable(r) }) {
		return "'" + strings.ReplaceAll(text, "'", "''") + "'"
	}
	out := []byte(`"`)
	for _, r := range text {
		switch i := strings.IndexRune("\"\\\n\t", r); {
		case i >= 0:
			out = append(out, '\\', `"\nt`[i])
		case isPrintable(r):
			out = append(out, string(r)...)
		case r > 0xffff:
			out = fmt.Appendf(out, `\U%08x`, r)
		default:
			out = fmt.Appendf(out, `\u%04x`, r)
		}
	}
	return string(out) + `"`
}

// Block returns a value in as many lines as it needs to be readable, without a final newline.
func Block(n value.Node) string {
	if line := Line(n); n.Kind < value.List || len(n.Items)+len(n.Pairs) == 0 || n.Kind == value.List && len(line) <= width {
		return line
	}
	return strings.Join(lines(n), "\n")
}

func lines(n value.Node) (all []string) {
	add := func(head string, v value.Node) {
		line := Line(v)
		var rest []string
		switch {
		case v.Kind == value.Text && strings.Contains(strings.TrimRight(v.Text, "\n"), "\n"):
			line, rest = literal(v)
		case v.Kind < value.List || len(line) <= width:
		case head == "-":
			rest = lines(v)
			line, rest = rest[0], rest[1:]
		default:
			line, rest = "", lines(v)
		}
		all = append(all, strings.TrimRight(head+" "+line, " "))
		for _, l := range rest {
			all = append(all, "  "+l)
		}
	}
	for _, item := range n.Items {
		add("-", item)
	}
	for _, e := range n.Pairs {
		add(key(e, false)+":", e.Value)
	}
	return all
}

// literal returns text as the header and the lines of a literal block, if that reads back as it.
func literal(n value.Node) (header string, body []string) {
	text, ended := strings.CutSuffix(n.Text, "\n")
	header, body = "|-", strings.Split(text, "\n")
	if ended {
		header = "|"
	}
	if strings.ContainsFunc(text, func(r rune) bool { return r != '\n' && !isPrintable(r) }) || !readsAs("k: "+header+"\n  "+strings.Join(body, "\n  ")+"\n", n) {
		return Line(n), nil
	}
	return header, body
}

// Embedded returns [Block] with a final newline if a literal block at its end needs one.
func Embedded(n value.Node) string {
	text := Block(n)
	if read, err := value.ParseYAML([]byte(text), value.Place{}); err == nil && Line(read) == Line(n) {
		return text
	}
	return text + "\n"
}

// Comments returns the comments of a mapping's source, without their marks, by the line of the key
// that they belong to, given the keys by line. Those that directly follow a value and end in a blank line are its examples.
func Comments(source string, names map[int]string) map[int]string {
	found := map[int]string{}
	var block []string
	var previous int // the key that the block directly follows
	flush := func(to int) {
		if len(block) > 0 && to > 0 {
			found[to] += strings.Join(block, "\n") + "\n"
			block = nil
		}
	}
	for i, line := range strings.Split(strings.TrimPrefix(source, "\ufeff"), "\n") {
		line = strings.TrimRight(line, " \r\t")
		switch {
		case names[i+1] != "":
			previous = i + 1
			if len(block) > 0 && block[len(block)-1] == "" {
				block = block[:len(block)-1]
			}
			if _, after, ok := strings.Cut(line, " #"); ok && !strings.ContainsAny(after, `"'`) {
				block = append(block, strings.TrimSpace(after))
			}
			flush(previous)
		case strings.HasPrefix(line, "#") || previous > 0 && strings.HasPrefix(strings.TrimSpace(line), "#"):
			if text := strings.TrimPrefix(strings.TrimLeft(strings.TrimSpace(line), "#"), " "); !strings.Contains(text, "file for ") || i > 2 {
				block = append(block, text)
			}
		case line == "":
			if previous > 0 && len(block) > 0 && strings.HasPrefix(strings.TrimSpace(block[0]), "- ") { // as a list, gofmt would flatten it
				block = strings.Split("For example:\n\n  "+names[previous]+":\n    "+strings.Join(block, "\n    "), "\n")
				if found[previous] != "" {
					found[previous] += "\n"
				}
			}
			flush(previous)
			if len(block) > 0 && block[len(block)-1] != "" {
				block = append(block, "")
			}
			previous = 0
		}
	}
	flush(previous)
	return found
}
