package inventory

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/input"
)

// ReadFile returns what a file on this machine holds that a parameter of a
// recipe names, up to 16 MiB. It waits for a FIFO until the run ends. Parameters
// name files from [Inventory.Dir]; a relative path here starts at the working
// directory.
func (inv *Inventory) ReadFile(path string) ([]byte, error) {
	if inv.secrets.confined {
		return nil, fmt.Errorf("%s: %w", path, errConfined)
	}
	return input.File(inv.secrets.context(), path, input.UserData)
}
