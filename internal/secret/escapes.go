package secret

import (
	"html"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// layers is how many encoders a secret may have passed through, as in a URL in JSON in
// a crontab.
const layers = 3

// reading is one way to read the beginning of a text: its first size bytes stand for
// the character.
type reading struct {
	char string
	size int
}

const (
	doubled = "'\"%$`{}" // escaped by repetition, as in YAML, SQL, systemd units and make
	leads   = doubled + "\\&+\n"
)

// mayEscape reports whether an escape can begin with the byte.
func mayEscape(c byte) bool { return strings.IndexByte(leads, c) >= 0 }

// readings returns all ways to read the beginning of a text that up to depth encoders
// have written. Encoders differ in which characters they escape, so every character may
// also stand for itself.
func readings(text string, depth int) []reading {
	if text == "" {
		return nil
	}
	if depth == 0 || !mayEscape(text[0]) {
		return []reading{{text[:1], 1}}
	}
	all := readings(text, depth-1)
	for _, lead := range all { // an outer encoder may have escaped the escape
		for _, r := range escapes(lead, text, depth-1) {
			r.size += lead.size
			if r.char != "" && !slices.Contains(all, r) {
				all = append(all, r)
			}
		}
	}
	return all
}

// escapes returns the readings of what follows lead, the first character of the text.
func escapes(lead reading, text string, depth int) (all []reading) {
	rest := text[lead.size:]
	if strings.Contains(doubled, lead.char) && strings.HasPrefix(rest, text[:lead.size]) {
		all = append(all, lead)
	}
	switch lead.char {
	case `\`:
		return afterBackslash(rest, depth)
	case "&":
		return afterAmpersand(rest, depth)
	case "%":
		if n, ok := number(rest, 2, 16); ok {
			all = append(all, reading{string([]byte{byte(n)}), 2})
		}
	case "'":
		for _, ending := range []string{`\''`, `"'"'`} { // shells close the quotes and open them again
			for _, size := range spellings(rest, ending, depth) {
				all = append(all, reading{"'", size})
			}
		}
	case "+": // in the query of a URL
		all = append(all, reading{" ", 0})
	case "\n": // YAML folds long lines
		all = append(all, reading{" ", len(rest) - len(strings.TrimLeft(rest, " "))})
	}
	return all
}

func afterBackslash(rest string, depth int) (all []reading) {
	for _, r := range readings(rest, depth) {
		if !alphanumeric(r.char[0]) {
			all = append(all, r)
		} else if i := strings.Index("abefnrtv0", r.char); i >= 0 {
			all = append(all, reading{"\a\b\x1b\f\n\r\t\v\x00"[i : i+1], r.size})
		}
	}
	if n, ok := number(rest, 3, 8); ok && n <= 0xff {
		return append(all, reading{string([]byte{byte(n)}), 3})
	}
	if rest == "" {
		return all
	}
	digits := 0
	if i := strings.IndexByte("xuU", rest[0]); i >= 0 {
		digits = 2 << i
	}
	n, ok := number(rest[1:], digits, 16)
	switch {
	case !ok:
	case digits == 2: // a byte in Go and C, a code point in Python and YAML
		all = append(all, reading{string([]byte{byte(n)}), 3}, reading{string(n), 3})
	case utf16.IsSurrogate(n):
		for _, size := range spellings(rest[1+digits:], `\u`, depth) {
			if low, ok := number(rest[1+digits+size:], 4, 16); ok {
				all = append(all, reading{string(utf16.DecodeRune(n, low)), 1 + digits + size + 4})
			}
		}
	default:
		all = append(all, reading{string(n), 1 + digits})
	}
	return all
}

// afterAmpersand reads a character reference of XML or HTML.
func afterAmpersand(rest string, depth int) (all []reading) {
	const longestName = 10
	for _, hash := range append(spellings(rest, "#", depth), 0) {
		end := hash
		for end < len(rest) && end-hash < longestName && alphanumeric(rest[end]) {
			end++
		}
		char := html.UnescapeString("&" + "#"[:min(hash, 1)] + rest[hash:end] + ";")
		if utf8.RuneCountInString(char) != 1 {
			continue
		}
		for _, size := range spellings(rest[end:], ";", depth) {
			all = append(all, reading{char, end + size})
		}
	}
	return all
}

// spellings returns the sizes of the prefixes of text that can be read as the ASCII word.
func spellings(text, word string, depth int) (sizes []int) {
	if word == "" {
		return []int{0}
	}
	for _, r := range readings(text, depth) {
		if r.char == word[:1] {
			for _, size := range spellings(text[r.size:], word[1:], depth) {
				sizes = append(sizes, r.size+size)
			}
		}
	}
	return sizes
}

// number reads a number with exactly so many digits.
func number(text string, digits, base int) (rune, bool) {
	if digits == 0 || len(text) < digits || !alphanumeric(text[0]) {
		return 0, false
	}
	n, err := strconv.ParseUint(text[:digits], base, 31)
	return rune(n), err == nil
}

func alphanumeric(c byte) bool {
	return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9'
}
