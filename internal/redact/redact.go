// Package redact hides what looks like a secret in text that hrun stores or passes on. It is
// the second line of defense: a run masks the secrets that it knows, and this package guesses
// at the rest.
//
// The subpackages decide what an output or a quoted source line may show. They may import value and
// secret, but not the inventory.
package redact

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

const (
	name   = `(?P<name>[\w.-]+)`
	quoted = `"(?:[^"\\]|\\.)*"|'[^']*'`
)

// A pattern finds a value. If it also finds a name, that must suggest a secret.
type pattern = func() *regexp.Regexp

var (
	// assignments are whole lines that are unlikely to be prose.
	assignments = []pattern{
		lazyregexp.New(`^[\s#;]*(?:export\s+)?` + name + `\s+=\s*(?P<value>\S.*?)\s*$`),      // INI
		lazyregexp.New(`^[\s#;-]*` + name + `:\s*(?P<value>` + quoted + `|\S+)\s*(?:#.*)?$`), // YAML
	}

	// phrases are whole lines that only a file or a program's output can be trusted to mean as a setting.
	phrases = []pattern{
		lazyregexp.New(`^[\s#;-]*` + name + `\s+(?P<value>` + quoted + `|\S+)\s*(?:#.*)?$`),                 // a directive
		lazyregexp.New(`^(?:[a-z]*passwd: .*|[\s#;-]*` + name + `:\s+(?P<value>[^\s#].*?)(?:\s+#.*)?\s*$)`), // words in YAML, but no message of passwd(1)
	}

	// inline patterns match anywhere in a line.
	inline = []pattern{
		lazyregexp.New(`<(?:\w+:)?` + name + `(?:\s[^<>]*)?>\s*(?P<value><!\[CDATA\[.*?\]\]>|[^\s<][^<]*)</`), // XML
		lazyregexp.New(`["']` + name + `["']\s*(?::|=>|,)\s*(?P<value>` + quoted + `|[^\s,{}\[\]]+)`),         // JSON, PHP
		lazyregexp.New(`[{,]\s*` + name + `:\s+(?P<value>` + quoted + `|[^\s,{}\[\]]+)`),                      // inline YAML
		lazyregexp.New(name + `\s*=\s*(?P<value>` + quoted + `|[^\s"']+)`),
		lazyregexp.New(`(?:^|\s)--` + name + `\s+(?P<value>` + quoted + `|[^\s-]\S*)`),
		lazyregexp.New(`(?i)\bauthorization["':\s]+(?:bearer|basic|token)\s+(?P<value>[^\s"']+)`),
	}

	// certain patterns go by the form of the value, and need no guess.
	certain = []pattern{
		lazyregexp.New(`://[^\s/:@]*:(?P<value>[^\s/]+)@`),
		lazyregexp.New(`(?P<value>\$(?:[156y]|2[aby]|gy|apr1|argon2\w+)\$[\w./$=,+]{16,})`), // crypt(5)
		lazyregexp.New(`(?P<value>AGE-SECRET-KEY-\w+)`),
	}

	patterns = slices.Concat(assignments, phrases, inline, certain)
)

// blockStart finds the key of a YAML block scalar.
var blockStart = lazyregexp.New(`^(?P<indent>[\s-]*)["']?` + name + `["']?:\s+(?:[!&]\S+\s+)*[|>][\d+-]*\s*(?:#.*)?$`)

// Text returns the text without private keys, password hashes, the passwords of URLs, and the
// values of settings and options whose names suggest a secret.
func Text(text string) string { return Tail(text, 0) }

// Tail is like [Text], but returns only the line that has the byte at offset from, and those after
// it. Earlier lines are only searched for the start of a private key or a block, which is fast.
func Tail(text string, from int) string {
	return lines(text, strings.LastIndexByte(text[:from], '\n')+1, same)
}

func same(string) string { return secret.Placeholder }

// Sides is like [Text] for both sides of a diff. A line that differs still does.
func Sides(was, want string) (string, string) {
	if !suspect(was) {
		return was, Text(want)
	}
	return lines(was, 0, against(want)), Text(want)
}

// against returns the placeholders for the lines that a text replaces.
func against(want string) func(line string) string {
	kept := map[string]bool{}
	for line := range strings.Lines(want) {
		kept[line] = true
	}
	return func(line string) string {
		if kept[line] {
			return secret.Placeholder
		}
		return "(another secret)"
	}
}

// Keys is like [Sides], but hides only private keys.
func Keys(was, want string) (string, string) {
	if strings.Contains(was, "PRIVATE KEY") {
		was = keys(was, against(want))
	}
	if strings.Contains(want, "PRIVATE KEY") {
		want = keys(want, same)
	}
	return was, want
}

func keys(text string, placeholder func(line string) string) string {
	var open span
	var b strings.Builder
	for line := range strings.Lines(text) {
		body := strings.TrimRight(line, "\r\n")
		if at, spanned := open.nextOfKey(body); spanned && at < len(body) {
			line = body[:at] + placeholder(line) + line[len(body):]
		}
		b.WriteString(line)
	}
	return b.String()
}

// Args is like [Text] for the words of a command.
func Args(args []string) []string {
	shown := make([]string, len(args))
	for i, arg := range args {
		shown[i] = Text(arg)
		if option, _, assigned := strings.Cut(arg, "="); assigned && isSecretOption(option) {
			shown[i] = option + "=" + secret.Placeholder
		} else if i > 0 && isSecretOption(args[i-1]) && !strings.HasPrefix(arg, "-") {
			shown[i] = secret.Placeholder
		}
	}
	return shown
}

func isSecretOption(word string) bool {
	return strings.HasPrefix(word, "--") && !strings.HasPrefix(word, "--ask-") && !strings.Contains(word, "=") && IsName(word[2:])
}

// suspect reports whether any pattern could match. Most text is spared the patterns.
func suspect(text string) bool {
	text = strings.ToLower(text)
	for _, part := range []string{"pass", "secret", "token", "credential", "key", "auth", "psk", "pw", "://", "$"} {
		if strings.Contains(text, part) {
			return true
		}
	}
	return false
}

// span is a secret that continues over several lines.
type span struct {
	key   bool // a private key has begun
	block int  // the least indentation of a line in a block scalar; 0 outside of one
}

// next takes a line without its ending. If the line belongs to a span, it returns the offset at
// which the secret starts, which is the line's length if it has none.
func (s *span) next(line string) (secretAt int, ok bool) {
	indent := len(line) - len(strings.TrimLeft(line, " \t"))
	if s.block > 0 && (indent >= s.block || indent == len(line)) {
		return indent, true
	}
	s.block = 0
	if at, ok := s.nextOfKey(line); ok {
		return at, true
	}
	if strings.Contains(line, " |") || strings.Contains(line, " >") {
		if m := blockStart().FindStringSubmatch(line); m != nil && IsName(m[2]) {
			s.block = len(m[1]) + 1
			return len(line), true
		}
	}
	return 0, false
}

// nextOfKey is like next for private keys alone.
func (s *span) nextOfKey(line string) (secretAt int, ok bool) {
	switch begin := strings.Index(line, "-----BEGIN "); {
	case s.key:
		s.key = !strings.Contains(line, "-----END ")
		if s.key {
			return 0, true
		}
		return len(line), true
	case begin >= 0 && strings.Contains(line[begin:], "PRIVATE KEY"):
		s.key = !strings.Contains(line, "-----END ")
		if !s.key { // on one line, as in JSON
			return begin, true
		}
		if _, rest, ok := strings.Cut(line[begin+len("-----BEGIN "):], "-----"); ok && strings.TrimSpace(rest) != "" { // cut short, as in a title
			return len(line) - len(rest), true
		}
		return len(line), true
	}
	return 0, false
}

// lines returns text[from:] with placeholders for its secrets. A line must start at from.
func lines(text string, from int, placeholder func(line string) string) string {
	var open span
	for line := range strings.Lines(text[:from]) {
		open.next(strings.TrimRight(line, "\r\n"))
	}
	text = text[from:]
	if open == (span{}) && !suspect(text) {
		return text
	}
	var b strings.Builder
	for line := range strings.Lines(text) {
		body := strings.TrimRight(line, "\r\n")
		end := line[len(body):]
		switch at, spanned := open.next(body); {
		case spanned && at < len(body):
			body = body[:at] + placeholder(line)
		case !spanned && suspect(body):
			body = hideAll(patterns, body, placeholder(line))
		}
		b.WriteString(body + end)
	}
	return b.String()
}

func hideAll(patterns []pattern, line, placeholder string) string {
	for _, p := range patterns {
		line = hide(p(), line, placeholder)
	}
	return line
}

func hide(p *regexp.Regexp, line, placeholder string) string {
	n, v := 2*p.SubexpIndex("name"), 2*p.SubexpIndex("value")
	var b strings.Builder
	for at := p.FindStringSubmatchIndex(line); at != nil && at[v] >= 0; at = p.FindStringSubmatchIndex(line) {
		found, next := line[at[v]:at[v+1]], at[v+1]
		switch {
		case n >= 0 && !isSecret(line[at[n]:at[n+1]], found):
			next = at[v] // the value may hold an assignment
			b.WriteString(line[:next])
		case harmless(line[at[v]:], found):
			b.WriteString(line[:next])
		default:
			b.WriteString(line[:at[v]] + placeholder)
		}
		line = line[next:]
		if strings.HasPrefix(p.String(), "^") {
			break
		}
	}
	return b.String() + line
}

// harmless reports whether a value, with which rest starts, is empty, a switch or already hidden.
func harmless(rest, found string) bool {
	found, rest = strings.Trim(found, `"'`), strings.TrimLeft(rest, `"'`)
	_, isSwitch := value.ParseBool(found)
	return found == "" || isSwitch || strings.HasPrefix(rest, secret.Placeholder) || strings.HasPrefix(rest, "(another secret)")
}
