// Package wordscan finds the words of a template without parsing it, so it also finds those in strings,
// in comments and in broken templates.
//
// The words decide which variables a saved plan pins. If other words are found, old plans no longer apply.
package wordscan

import (
	"iter"
	"strings"
)

const digits = "0123456789"

// Words returns each run of ASCII letters, digits and underscores.
func Words(text string) []string { return strings.FieldsFunc(text, isSeparator) }

// Names yields what could name a variable: each of the [Words] without its leading digits, unless
// it has nothing else.
func Names(text string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for word := range strings.FieldsFuncSeq(text, isSeparator) {
			name := strings.TrimLeft(word, digits)
			if name != "" && !yield(name) {
				return
			}
		}
	}
}

// IsName reports whether the whole text is one name.
func IsName(text string) bool {
	return text != "" && !strings.Contains(digits, text[:1]) && !strings.ContainsFunc(text, isSeparator)
}

func isSeparator(r rune) bool {
	return r != '_' && (r < '0' || r > '9') && (r < 'a' || r > 'z') && (r < 'A' || r > 'Z')
}
