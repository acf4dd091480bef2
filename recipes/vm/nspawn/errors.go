package nspawn

import (
	"fmt"

	"github.com/hrun-dev/hrun/recipes/vm/internal/provider"
)

// CannotError says that a machine cannot run containers, and what would help.
type CannotError struct {
	Missing  []string // in words
	Packages []string // Debian packages that have some of it
}

func (e *CannotError) Error() string {
	return provider.Missing(e.Missing, e.Packages) + "; or use your own machines: set provider: existing under all: vars: vm: and point ansible_host at them"
}

// ChangedError says that a machine exists and is described differently now.
type ChangedError struct {
	Machine   string
	Was, Want string // one difference a line
}

func (e *ChangedError) Error() string {
	return fmt.Sprintf("%s was created as %q but is now configured as %q; recreating it would lose its data: "+
		"run recipes/vm/down first, or set remake: true under all: vars: vm:", e.Machine, e.Was, e.Want)
}
