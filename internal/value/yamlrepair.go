package value

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// maxRepairs limits how often a file is reparsed.
const maxRepairs = 100

// repair rewrites input that Ansible accepts but the library rejects. It returns false
// if no repair applies.
func repair(data []byte, refusal error) ([]byte, bool) {
	var at *yaml.LoadError
	if !errors.As(refusal, &at) {
		return nil, false
	}
	i := offset(data, at.Mark)
	if i < 0 {
		return nil, false
	}
	switch at.Message {
	case "found incompatible YAML document": // a 1.2 directive; the rest is readable
		if version := otherVersion().FindSubmatchIndex(data); version != nil {
			return replace(data, version[2], version[3], "1"), true
		}
	case "found a comment without preceding whitespace": // "text"# comment
		if data[i] == '#' {
			return replace(data, i, i, " "), true
		}
	case "found invalid Unicode character escape code": // a JSON-style surrogate pair
		if pair := surrogates().FindSubmatch(data[i:]); pair != nil {
			high, _ := strconv.ParseUint(string(pair[1]), 16, 16)
			low, _ := strconv.ParseUint(string(pair[2]), 16, 16)
			return replace(data, i-len(`\u`), i+len(pair[0]), fmt.Sprintf(`\U%08x`, utf16.DecodeRune(rune(high), rune(low)))), true
		}
	}
	return nil, false
}

var (
	otherVersion = lazyregexp.New(`(?m)^%YAML[ \t]+1\.([02-9])`)
	surrogates   = lazyregexp.New(`^([dD][89abAB][0-9a-fA-F]{2})\\u([dD][c-fC-F][0-9a-fA-F]{2})`)
)

// offset converts a mark, whose column counts characters, to a byte index, or -1.
func offset(data []byte, mark yaml.Mark) int {
	at := 0
	for range mark.Line - 1 {
		end := bytes.IndexByte(data[at:], '\n')
		if end < 0 {
			return -1
		}
		at += end + 1
	}
	for range mark.Column - 1 {
		_, size := utf8.DecodeRune(data[at:])
		at += size
	}
	if at >= len(data) {
		return -1
	}
	return at
}

// replace returns the data with other text from one index to another.
func replace(data []byte, from, to int, with string) []byte {
	return bytes.Join([][]byte{data[:from], []byte(with), data[to:]}, nil)
}
