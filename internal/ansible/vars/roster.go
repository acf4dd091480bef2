package vars

import (
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/inventory"
)

// Roster returns the inventory, with what tasks have added to it.
func (r *Run) Roster() roster.Roster[inventory.Host] { return r.roster }
