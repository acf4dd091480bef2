package inventory

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/input"
)

// ReadFile reads a control node file for a recipe parameter, up to 16 MiB. It waits for
// a FIFO until the run ends. A relative path is resolved against the working directory,
// so join paths from parameters with [Inventory.Dir] first.
func (inv *Inventory) ReadFile(path string) ([]byte, error) {
	if inv.secrets.confined {
		return nil, fmt.Errorf("%s: %w", path, errConfined)
	}
	return input.File(inv.secrets.context(), path, input.UserData)
}
