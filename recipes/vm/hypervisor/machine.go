package hypervisor

import (
	"crypto/sha256"
	"strings"
)

// Identity hashes the words to four bytes, for short interface names and stable
// MAC addresses.
func Identity(words ...string) []byte {
	sum := sha256.Sum256([]byte(strings.Join(words, "\x00")))
	return sum[:4]
}
