package value

import (
	"bytes"
	"errors"
	"strings"
	"unicode/utf8"
)

// aside is the start of a private-use range. Characters that the YAML library rejects or
// treats as line breaks are mapped there during parsing, to preserve them.
const aside = 0x100000

// legacy represents an invalid UTF-8 byte. It is aside plus a surrogate, so it cannot
// collide with a character.
const legacy = 0xDC00

// ErrEncoding reports text that is not UTF-8.
var ErrEncoding = errors.New("invalid encoding; save the file as UTF-8")

// isForeign reports whether YAML disallows a character within a line.
func isForeign(c rune) bool {
	switch c {
	case '\t', '\n', '\r':
		return false
	case 0x85, 0x2028, 0x2029, 0xFEFF, 0xFFFE, 0xFFFF:
		return true
	}
	return c < ' '
}

// shield remaps disallowed characters, and reports whether there were any.
func shield(data []byte) ([]byte, bool) {
	if utf8.Valid(data) && !bytes.ContainsFunc(data, isForeign) {
		return data, false
	}
	shielded := make([]byte, 0, len(data)+len(data)/8)
	for len(data) > 0 {
		c, size := utf8.DecodeRune(data)
		switch {
		case c == utf8.RuneError && size == 1:
			c = aside + legacy + rune(data[0])
		case isForeign(c):
			c += aside
		}
		shielded = utf8.AppendRune(shielded, c)
		data = data[size:]
	}
	return shielded, true
}

// unshield reverses shield. Invalid UTF-8 is an error, because the encoding is unknown.
func unshield(s string) (string, error) {
	var err error
	return strings.Map(func(c rune) rune {
		switch {
		case c < aside:
			return c
		case c-aside >= legacy && c-aside <= legacy+0xFF:
			err = ErrEncoding
		}
		return c - aside
	}, s), err
}
