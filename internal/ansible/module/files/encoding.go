package files

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/ianaindex"

	"github.com/hrun-dev/hrun/internal/ansible/module"
)

// charset is a character encoding. The zero value stands for UTF-8, and leaves invalid bytes
// as they are.
type charset string

const byteOrderMark = "\ufeff"

const unknownCharset charset = "unknown"

// registered starts the charsets that the library converts.
const registered = "IANA "

func encodingArg(c *module.Call, name string) charset {
	set := charsetNamed(c.String(name))
	if set == unknownCharset {
		c.Unsupported("%s: unknown encoding %q: hrun takes names such as utf-8, utf-16, latin-1, cp1252 or shift_jis", name, c.String(name))
		return ""
	}
	return set
}

// charsetNamed takes the names of Python, which ignores their punctuation.
func charsetNamed(name string) charset {
	key := strings.NewReplacer("-", "", "_", "", " ", "", "windows", "cp", "ibm", "cp").Replace(strings.ToLower(name))
	switch key {
	case "", "utf8":
		return ""
	case "latin1", "iso88591":
		return "latin-1"
	case "ascii", "usascii":
		return "ascii"
	case "cp1252", "cp037", "cp273", "cp500", "cp1140", "utf8sig", "utf16", "utf16le", "utf16be":
		return charset(key)
	}
	spelled := strings.NewReplacer(
		"cp125", "windows-125", "iso8859", "iso-8859-", "euc", "euc-", "koi8", "koi8-", "gb2312", "gbk", "cp936", "gbk",
		"shiftjis", "shift_jis", "sjis", "shift_jis", "cp932", "shift_jis", "cp949", "euc-kr", "cp950", "big5",
	).Replace(key)
	for _, candidate := range []string{spelled, strings.ReplaceAll(name, "_", "-")} {
		if set := charset(registered + candidate); set.library() != nil {
			return set
		}
	}
	return unknownCharset
}

// library returns the converter of a registered charset, or nil.
func (c charset) library() encoding.Encoding {
	name, ok := strings.CutPrefix(string(c), registered)
	if !ok {
		return nil
	}
	e, _ := ianaindex.IANA.Encoding(name) // nil for any name that it cannot convert
	return e
}

// characters returns the character for each byte, or nil if they do not correspond.
func (c charset) characters() []rune {
	all := make([]rune, 256)
	for i := range all {
		all[i] = rune(i)
	}
	switch c {
	case "ascii":
		return all[:128]
	case "cp1252":
		copy(all[0x80:], []rune("€\u0081‚ƒ„…†‡ˆ‰Š‹Œ\u008dŽ\u008f\u0090‘’“”•–—˜™š›œ\u009džŸ"))
		return all
	case "latin-1":
		return all
	case "cp037":
		return ebcdic("", "")
	case "cp273":
		return ebcdic("ä¢|ß!¬Ä¦@~^§[]¯{ö}ü\\ÖÜ", "{Ä!~Ü^[ö§ß¢@¬|‾ä¦ü}Ö\\]")
	case "cp500":
		return ebcdic("¢|!¬^[]", "[!]^¢¬|")
	case "cp1140":
		return ebcdic("¤", "€")
	}
	return nil
}

// ebcdic returns the characters of code page 37, with those of from replaced by those of to.
func ebcdic(from, to string) []rune {
	all := []rune("\x00\x01\x02\x03\u009c\x09\u0086\x7f\u0097\u008d\u008e\x0b\x0c\x0d\x0e\x0f\x10\x11\x12\x13\u009d\u0085\x08\u0087\x18\x19\u0092\u008f\x1c\x1d\x1e\x1f" +
		"\u0080\u0081\u0082\u0083\u0084\x0a\x17\x1b\u0088\u0089\u008a\u008b\u008c\x05\x06\x07\u0090\u0091\x16\u0093\u0094\u0095\u0096\x04\u0098\u0099\u009a\u009b\x14\x15\u009e\x1a" +
		" \u00a0âäàáãåçñ¢.<(+|&éêëèíîïìß!$*);¬-/ÂÄÀÁÃÅÇÑ¦,%_>?øÉÊËÈÍÎÏÌ`:#@'=\"Øabcdefghi«»ðýþ±°jklmnopqrªºæ¸Æ¤" +
		"µ~stuvwxyz¡¿ÐÝÞ®^£¥·©§¶¼½¾[]¯¨´×{ABCDEFGHI\u00adôöòóõ}JKLMNOPQR¹ûüùúÿ\\÷STUVWXYZ²ÔÖÒÓÕ0123456789³ÛÜÙÚ\u009f")
	for i, r := range all {
		if at := slices.Index([]rune(from), r); at >= 0 {
			all[i] = []rune(to)[at]
		}
	}
	return all
}

func (c charset) encode(text string) (string, error) {
	if c == "utf8sig" || c == "utf16" {
		text = byteOrderMark + text
	}
	var data []byte
	switch characters := c.characters(); {
	case c == "" || c == "utf8sig":
		return text, nil
	case c.library() != nil:
		encoded, err := c.library().NewEncoder().String(text)
		if err != nil {
			return "", fmt.Errorf("the text has characters that cannot be written as %s", strings.TrimPrefix(string(c), registered))
		}
		return encoded, nil
	case characters != nil:
		for _, r := range text {
			i := slices.Index(characters, r)
			if i < 0 {
				return "", fmt.Errorf("%q cannot be written as %s", r, c)
			}
			data = append(data, byte(i))
		}
	default:
		var order binary.AppendByteOrder = binary.LittleEndian
		if c == "utf16be" {
			order = binary.BigEndian
		}
		for _, unit := range utf16.Encode([]rune(text)) {
			data = order.AppendUint16(data, unit)
		}
	}
	return string(data), nil
}

// decode fails for invalid data, so that an edit cannot damage other lines.
func (c charset) decode(data string) (string, error) {
	var text []rune
	switch characters := c.characters(); {
	case c == "":
		return data, nil
	case c == "utf8sig":
		return strings.TrimPrefix(data, byteOrderMark), nil
	case c.library() != nil:
		decoded, err := c.library().NewDecoder().String(data)
		if again, _ := c.encode(decoded); err != nil || again != data {
			return "", fmt.Errorf("the file is not encoded as %s", strings.TrimPrefix(string(c), registered))
		}
		return decoded, nil
	case characters != nil:
		for _, b := range []byte(data) {
			if int(b) >= len(characters) {
				return "", fmt.Errorf("the file is not encoded as %s", c)
			}
			text = append(text, characters[b])
		}
		return string(text), nil
	}
	var order binary.ByteOrder = binary.LittleEndian
	if c == "utf16be" || c == "utf16" && strings.HasPrefix(data, "\xfe\xff") {
		order = binary.BigEndian
	}
	units := make([]uint16, len(data)/2)
	_, err := binary.Decode([]byte(data), order, units)
	text = utf16.Decode(units)
	if err != nil || len(data)%2 != 0 || slices.Contains(text, utf8.RuneError) {
		return "", fmt.Errorf("the file is not encoded as %s", c)
	}
	if c == "utf16" {
		return strings.TrimPrefix(string(text), byteOrderMark), nil
	}
	return string(text), nil
}
