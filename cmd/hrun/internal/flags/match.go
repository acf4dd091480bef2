package flags

import (
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/inventory"
)

// Match returns the hosts of a pattern. As in a playbook, localhost need not be in the inventory.
func (f *Inventory) Match(in *invocation.Invocation, inv *inventory.Inventory, pattern string) ([]inventory.Host, error) {
	if _, listed := inv.Host(pattern); !listed && pattern == "localhost" {
		local := inventory.Host{Name: pattern, Connection: inventory.Connection{Kind: inventory.Local}}
		withVars, _ := roster.Unwrap(inv.Roster(local)).Host(pattern)
		return []inventory.Host{*withVars}, nil
	}
	hosts, err := inv.Match(pattern)
	if len(hosts) == 0 && len(f.Files) == 0 && in.Config.Inventory == nil {
		return nil, MissingInventory(in)
	}
	return hosts, err
}
