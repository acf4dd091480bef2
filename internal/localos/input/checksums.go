package input

import (
	"crypto/sha256"
	"maps"
	"sync"

	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// Checksums records the SHA-256 of files by their absolute paths. The zero value is ready
// for use, and safe for concurrent use.
type Checksums struct {
	mu  sync.Mutex
	all map[string][sha256.Size]byte
}

// Add records a file. It can serve as [Watch.File].
func (c *Checksums) Add(path string, data []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.all == nil {
		c.all = map[string][sha256.Size]byte{}
	}
	c.all[paths.Abs(path)] = sha256.Sum256(data)
}

// All returns a copy of the checksums.
func (c *Checksums) All() map[string][sha256.Size]byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.all)
}
