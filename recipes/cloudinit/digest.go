package cloudinit

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"github.com/hrun-dev/hrun/internal/text/stable"
)

// Digest returns 16 hexadecimal digits that identify the seed without revealing
// it, or SameAs if that is set.
func (s Seed) Digest() string { return cmp.Or(s.SameAs, digest(s.Files()...)) }

// digest hashes the names and contents of the files.
func digest(files ...SeedFile) string {
	sum := sha256.New()
	for _, f := range files {
		_, _ = fmt.Fprintln(sum, stable.Quote(f.Name), stable.Quote(f.Content))
	}
	return hex.EncodeToString(sum.Sum(nil)[:8])
}
