package lookup

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/internal/jinja"
)

// decode returns the text of a file in one of Python's encodings.
func decode(content, encoding string) (string, error) {
	text, valid := content, utf8.ValidString(content)
	switch strings.NewReplacer("-", "", "_", "").Replace(strings.ToLower(encoding)) {
	case "utf8":
	case "utf8sig":
		text = strings.TrimPrefix(content, "\ufeff")
	case "ascii":
		valid = !strings.ContainsFunc(content, func(r rune) bool { return r > unicode.MaxASCII })
	case "latin1", "iso88591":
		runes := make([]rune, len(content))
		for i := range runes {
			runes[i] = rune(content[i])
		}
		text, valid = string(runes), true
	case "utf16":
		if rest, ok := strings.CutPrefix(content, "\xfe\xff"); ok {
			text, valid = fromUTF16(rest, binary.BigEndian)
		} else {
			rest, valid = strings.CutPrefix(content, "\xff\xfe")
			if valid {
				text, valid = fromUTF16(rest, binary.LittleEndian)
			}
		}
	case "utf16le":
		text, valid = fromUTF16(content, binary.LittleEndian)
	case "utf16be":
		text, valid = fromUTF16(content, binary.BigEndian)
	default:
		return "", jinja.EncodingError(encoding, "only the encodings utf-8, utf-8-sig, utf-16, ascii and latin-1 are supported")
	}
	if !valid {
		return "", fmt.Errorf("the file is not in %s; set encoding to the one that it has", encoding)
	}
	return text, nil
}

func fromUTF16(content string, order binary.ByteOrder) (text string, valid bool) {
	units := make([]uint16, len(content)/2)
	for i := range units {
		units[i] = order.Uint16([]byte(content[2*i : 2*i+2]))
	}
	runes := utf16.Decode(units)
	return string(runes), len(content)%2 == 0 && slices.Equal(utf16.Encode(runes), units)
}
