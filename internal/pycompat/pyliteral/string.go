package pyliteral

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// stringPrefix returns the letters before the quote of a string, in lower case, and
// whether a string is next.
func (p *parser) stringPrefix() (string, bool) {
	quote := strings.IndexAny(p.rest[:min(3, len(p.rest))], `'"`)
	if quote < 0 {
		return "", false
	}
	prefix := strings.ToLower(p.rest[:quote])
	return prefix, slices.Contains([]string{"", "u", "r", "b", "br", "rb"}, prefix)
}

func (p *parser) atString() bool {
	_, ok := p.stringPrefix()
	return ok
}

// strings concatenates adjacent string literals.
func (p *parser) strings() Literal {
	kind := String
	var text strings.Builder
	for prefix, ok := p.stringPrefix(); ok; prefix, ok = p.stringPrefix() {
		content, length, err := quoted(p.rest[len(prefix):])
		if err == nil && !strings.Contains(prefix, "r") {
			content, err = Unescape(content)
		}
		if err != nil {
			p.fail(err)
			break
		}
		if strings.Contains(prefix, "b") {
			kind = Bytes
		}
		text.WriteString(content)
		p.consume(len(prefix) + length)
	}
	return Literal{Kind: kind, Text: text.String()}
}

// quoted returns what is between the quotes that s begins with, and the length with them.
func quoted(s string) (content string, length int, err error) {
	quote := s[:1]
	if strings.HasPrefix(s, strings.Repeat(quote, 3)) {
		quote = s[:3]
	}
	for i := len(quote); i < len(s) && (s[i] != '\n' || len(quote) == 3); i++ {
		if s[i] == '\\' {
			i++
		} else if strings.HasPrefix(s[i:], quote) {
			return s[len(quote):i], i + len(quote), nil
		}
	}
	return "", 0, ErrSyntax
}

// Unescape resolves the escapes of a Python string. As in Python, unknown ones are kept.
func Unescape(s string) (string, error) {
	var out strings.Builder
	for {
		i := strings.IndexByte(s, '\\')
		if i < 0 || i == len(s)-1 {
			return out.String() + s, nil
		}
		text, length, err := escape(s[i:])
		if err != nil {
			return "", err
		}
		out.WriteString(s[:i])
		out.WriteString(text)
		s = s[i+length:]
	}
}

// escape returns the meaning and the length of the escape that s begins with.
func escape(s string) (text string, length int, err error) {
	switch c := s[1]; {
	case c == '\n':
		return "", 2, nil
	case c == '\'', c == '"':
		return s[1:2], 2, nil
	case c >= '0' && c <= '7':
		digits := s[1:min(4, len(s))]
		digits = strings.TrimSuffix(digits, strings.TrimLeft(digits, "01234567"))
		code, _ := strconv.ParseUint(digits, 8, 32)
		return string(rune(code)), 1 + len(digits), nil
	case strings.HasPrefix(s, `\N{`):
		return "", 0, ErrUnsupported
	case c >= utf8.RuneSelf || !strings.ContainsRune(`\abfnrtvxuUN`, rune(c)):
		return s[:2], 2, nil
	}
	c, _, rest, err := strconv.UnquoteChar(s, 0)
	switch {
	case err == nil:
		return string(c), len(s) - len(rest), nil
	case strings.HasPrefix(strings.ToLower(s[:min(3, len(s))]), `\ud`): // a surrogate, which only Python has
		return "", 0, ErrUnsupported
	}
	return "", 0, ErrSyntax
}
