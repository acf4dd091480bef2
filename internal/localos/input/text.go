package input

import (
	"bytes"
	"encoding/binary"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

const byteOrderMark = "\ufeff"

// Text returns a file of lines as UTF-8 with line feeds, however it was saved: with
// byte-order marks, as UTF-16, or with the line ends of Windows or classic Mac OS.
func Text(data []byte) []byte {
	data = decode(data)
	for _, swap := range [][2]string{{"\r\n", "\n"}, {"\r", "\n"}, {"\n" + byteOrderMark, "\n"}} { // cat(1) leaves marks between files
		if bytes.Contains(data, []byte(swap[0])) {
			data = bytes.ReplaceAll(data, []byte(swap[0]), []byte(swap[1]))
		}
	}
	return data
}

// Value is like [Text] for a value that may be binary, such as a password or a key. It
// keeps line ends, and returns data unchanged unless the result reads as text.
func Value(data []byte) []byte {
	text := decode(data)
	if bytes.Equal(text, data) {
		return data
	}
	letters, western := 0, 0
	for _, r := range string(text) {
		if r == utf8.RuneError || !unicode.IsGraphic(r) && !unicode.IsSpace(r) {
			return data
		}
		letters++
		if r < 0x800 {
			western++
		}
	}
	if IsUTF16(data) && 2*western < letters { // random bytes mostly decode to ideographs
		return data
	}
	return text
}

// IsUTF16 reports whether text that starts like this is UTF-16.
func IsUTF16(start []byte) bool { return byteOrder(start) != nil }

// decode converts UTF-16 to UTF-8, and removes leading byte-order marks.
func decode(data []byte) []byte {
	if order := byteOrder(data); order != nil && len(data)%2 == 0 {
		units := make([]uint16, len(data)/2)
		for i := range units {
			units[i] = order.Uint16(data[2*i:])
		}
		data = []byte(string(utf16.Decode(units)))
	}
	return bytes.TrimLeft(data, byteOrderMark) // some editors add one each time
}

// byteOrder returns the byte order of UTF-16 text, or nil for other text. Without a mark,
// it assumes that the first two characters are ASCII.
func byteOrder(data []byte) binary.ByteOrder {
	var zero [4]bool
	if len(data) >= len(zero) {
		zero = [4]bool{data[0] == 0, data[1] == 0, data[2] == 0, data[3] == 0}
	}
	switch {
	case bytes.HasPrefix(data, []byte("\xff\xfe")), zero == [4]bool{false, true, false, true}:
		return binary.LittleEndian
	case bytes.HasPrefix(data, []byte("\xfe\xff")), zero == [4]bool{true, false, true, false}:
		return binary.BigEndian
	}
	return nil
}
