// Package printable makes untrusted text safe to print on one line.
package printable

import (
	"strconv"
	"strings"
	"unicode"
)

// Text quotes text that contains control characters.
func Text(text string) string {
	if strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return strconv.Quote(text)
	}
	return text
}
