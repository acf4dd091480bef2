package servertest

import (
	"bytes"
	"encoding/base64"
)

// Holds reports whether stored data has a text, as it is or in up to two layers of base64,
// which is how JSON has bytes.
func Holds(stored []byte, text string) bool { return holds(stored, []byte(text), 2) }

func holds(stored, text []byte, layers int) bool {
	if bytes.Contains(stored, text) {
		return true
	}
	for skip := 0; skip < 3 && layers > 0; skip++ { // it may start anywhere in a group of three bytes
		whole := text[skip:][:(len(text)-skip)/3*3]
		if holds(stored, base64.StdEncoding.AppendEncode(nil, whole), layers-1) {
			return true
		}
	}
	return false
}
