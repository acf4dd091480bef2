// Package stable formats text for digests that are stored, and so must not change with the release of Go.
package stable

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/rangetable"
)

// Quote formats a value with the verb %q. That leaves each character as it is once Go knows it to be printable, so
// Quote escapes those that are newer than Unicode 15.
func Quote(v any) string {
	quoted := fmt.Sprintf("%q", v)
	if !strings.ContainsFunc(quoted, IsNewer) {
		return quoted
	}
	var b strings.Builder
	for _, r := range quoted {
		if IsNewer(r) {
			b.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

// AppendQuote is like [Quote] for a string, and usually allocates nothing.
func AppendQuote(to []byte, s string) []byte {
	if strings.ContainsFunc(s, IsNewer) {
		return append(to, Quote(s)...)
	}
	return strconv.AppendQuote(to, s)
}

// IsNewer reports whether Unicode 15 lacks a character, so that its class depends on the release of Go.
func IsNewer(r rune) bool {
	return r > unicode.MaxASCII && !unicode.Is(rangetable.Assigned("15.0.0"), r)
}
