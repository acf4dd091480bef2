package reporttext

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// Clean escapes what a terminal would act on, except tabs and newlines.
func Clean(s string) string {
	s = strings.ReplaceAll(s, "\r\n", "\n")
	var b strings.Builder
	for len(s) > 0 {
		r, size := utf8.DecodeRuneInString(s)
		switch {
		case r == utf8.RuneError && size == 1:
			fmt.Fprintf(&b, `\x%02x`, s[0])
		case r == '\n', r == '\t':
			b.WriteRune(r)
		case r < ' ', r >= 0x7f && r <= 0x9f:
			fmt.Fprintf(&b, `\x%02x`, r)
		case r >= 0x202a && r <= 0x202e, r >= 0x2066 && r <= 0x2069, r == 0x2028, r == 0x2029:
			fmt.Fprintf(&b, `\u%04x`, r)
		default:
			b.WriteRune(r)
		}
		s = s[size:]
	}
	return b.String()
}

// Line is [Clean] for text that must stay on one line.
func Line(s string) string {
	return strings.ReplaceAll(strings.ReplaceAll(Clean(s), "\n", `\n`), "\t", " ")
}

// Lines cleans text and splits it into lines, dropping trailing empty ones.
func Lines(s string) []string {
	s = strings.TrimRight(Clean(s), "\n")
	if s == "" {
		return nil
	}
	return strings.Split(s, "\n")
}
