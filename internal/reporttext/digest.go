package reporttext

import (
	"crypto/sha256"
	"fmt"
)

// Digest identifies text without keeping it in memory.
type Digest [sha256.Size]byte

// DigestOf identifies a list of texts.
func DigestOf(texts ...string) Digest {
	h := sha256.New()
	for _, text := range texts {
		_, _ = fmt.Fprintf(h, "%d:%s", len(text), text)
	}
	return Digest(h.Sum(nil))
}
