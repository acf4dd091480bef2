package pyregexp

import (
	"errors"
	"strconv"
	"strings"
)

// subject is a text as the engine reads it. Results are cut from the original, so that
// bytes that are not UTF-8 survive.
type subject struct {
	original string
	runes    []rune
	offsets  []int // of each rune and of the end; nil if each rune is one byte
}

func newSubject(s string) *subject {
	text := &subject{original: s, runes: []rune(s)}
	if len(text.runes) != len(s) {
		for offset := range s {
			text.offsets = append(text.offsets, offset)
		}
		text.offsets = append(text.offsets, len(s))
	}
	return text
}

// Match is one match. Its group 0 is the whole of it.
type Match struct {
	re    *Regexp
	text  *subject
	spans []int // in runes
}

// Span returns the byte offsets of a group, or -1 if it did not take part in the match.
func (m *Match) Span(group int) (start, end int) {
	start, end = m.spans[2*group], m.spans[2*group+1]
	if start < 0 || m.text.offsets == nil {
		return start, end
	}
	return m.text.offsets[start], m.text.offsets[end]
}

// Has reports whether a group took part in the match.
func (m *Match) Has(group int) bool { return m.spans[2*group] >= 0 }

// Group returns the text of a group, which is empty if it did not take part in the match.
func (m *Match) Group(group int) string {
	if !m.Has(group) {
		return ""
	}
	start, end := m.Span(group)
	return m.text.original[start:end]
}

// Expand returns a replacement, as [Regexp.Sub] takes it, for this match.
func (m *Match) Expand(replacement string) (string, error) {
	template, err := m.re.Template(replacement)
	return template.Expand(m), err
}

// Template is a parsed replacement.
type Template []piece

// piece is literal text, followed by a group unless that is negative.
type piece struct {
	text  string
	group int
}

// Expand returns the replacement for a match.
func (t Template) Expand(m *Match) string {
	var out strings.Builder
	for _, p := range t {
		out.WriteString(p.text)
		if p.group >= 0 {
			out.WriteString(m.Group(p.group))
		}
	}
	return out.String()
}

// Template parses a replacement, in which \1, \g<1> and \g<name> stand for groups.
func (re *Regexp) Template(replacement string) (t Template, err error) {
	for {
		before, rest, found := strings.Cut(replacement, `\`)
		p, size := piece{before, -1}, 1
		if !found {
			return append(t, p), nil
		}
		if rest == "" {
			return nil, errors.New("the replacement ends with a backslash")
		}
		switch c := rest[0]; {
		case c == 'g':
			name, _, closed := strings.Cut(rest, ">")
			name, opened := strings.CutPrefix(name, "g<")
			i, named := re.names[name]
			if !named {
				i, err = strconv.Atoi(name)
			}
			if !opened || !closed || err != nil || i < 0 {
				return nil, errNoGroup
			}
			p.group, size = i, len(name)+len("g<>")
		case isDigit(c):
			number, isOctal, length := numericEscape(rest)
			size = length
			if isOctal {
				p.text += string(rune(number))
			} else {
				p.group = number
			}
		case strings.IndexByte(controlLetters, c) >= 0:
			p.text += string(controls[strings.IndexByte(controlLetters, c)])
		case isLetter(c):
			return nil, errors.New("the replacement has an unknown escape; write a backslash twice")
		case c == '\\':
			p.text += `\`
		default:
			p.text, size = p.text+`\`, 0
		}
		if p.group > re.groups {
			return nil, errNoGroup
		}
		t, replacement = append(t, p), rest[size:]
	}
}

var errNoGroup = errors.New(`the replacement refers to a group that the regular expression lacks; write \g<1>0 for group 1 and a digit`)
