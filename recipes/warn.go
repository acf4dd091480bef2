package recipes

import (
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/diag/warning"
)

// Warn records a warning about a risk in the configuration, such as
// split-brain. Check and apply print it before the first stage. It
// does not stop the run or affect the exit code. Duplicates are
// dropped, and secrets are masked.
//
// A warning that depends on a fact appears once the fact is known.
func (p *Play) Warn(format string, args ...any) {
	if w := fmt.Sprintf(format, args...); !slices.Contains(p.Warnings, w) {
		p.Warnings = append(p.Warnings, w)
	}
}

// refuses reports whether a warning fails the run; see [warning.Refused].
func (p *Play) refuses(name warning.Name) bool {
	return p.Inventory != nil && warning.Refused(name, roster.Hosts(p.Inventory)...)
}
