package inventory

import (
	"bytes"
	"encoding/binary"
	"unicode/utf16"
)

// asUTF8 normalizes text to UTF-8 with line feeds. It handles byte-order marks, UTF-16
// and bare carriage returns.
func asUTF8(data []byte) []byte {
	if order := byteOrder(data); order != nil {
		units := make([]uint16, len(data)/2)
		for i := range units {
			units[i] = order.Uint16(data[2*i:])
		}
		data = []byte(string(utf16.Decode(units)))
	}
	data = bytes.TrimLeft(data, "\ufeff") // some editors add one each time
	if !bytes.Contains(data, []byte("\n")) {
		data = bytes.ReplaceAll(data, []byte("\r"), []byte("\n"))
	}
	return data
}

// byteOrder returns the byte order of UTF-16 text, or nil for other text. Without a BOM,
// it assumes that the first two characters are ASCII.
func byteOrder(data []byte) binary.ByteOrder {
	if len(data) < 4 || len(data)%2 != 0 {
		return nil
	}
	zero := [4]bool{data[0] == 0, data[1] == 0, data[2] == 0, data[3] == 0}
	switch {
	case bytes.HasPrefix(data, []byte("\xff\xfe")), zero == [4]bool{false, true, false, true}:
		return binary.LittleEndian
	case bytes.HasPrefix(data, []byte("\xfe\xff")), zero == [4]bool{true, false, true, false}:
		return binary.BigEndian
	}
	return nil
}
