package vm

import (
	"strings"

	"github.com/hrun-dev/hrun/tasks"
)

var _ tasks.Sampler = KnownHosts{}

// Sample simulates a missing file, and then one with every machine's key.
func (k KnownHosts) Sample() (before, after string) {
	for _, h := range k.Hosts {
		after += strings.Join(h.Names, ",") + " " + strings.TrimSpace(h.Key) + "\n"
	}
	return "", after
}
