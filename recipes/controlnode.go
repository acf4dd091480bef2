package recipes

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/text/stable"
	"github.com/hrun-dev/hrun/inventory"
)

// ControlNode returns the machine that runs hrun, for local tasks such as
// recording host keys or adding routes. It is the first inventory host with
// ansible_connection: local, with that host's settings. If there is none, it is
// a host named "localhost" (or "operator", if that name is taken) whose tasks
// run as the current user.
//
// The host is [Scoped], so runs for other hosts can use it at the same time.
func ControlNode(inv *inventory.Inventory) inventory.Host {
	for _, h := range roster.Hosts(inv) {
		if h.Connection.Kind == inventory.Local {
			return Scoped(inv, h)
		}
	}
	local := inventory.Host{Name: "localhost", Connection: inventory.Connection{Kind: inventory.Local}}
	if _, taken := inv.Host(local.Name); taken {
		local.Name = "operator"
	}
	return Scoped(inv, local)
}

// Scoped returns h with a narrower lock, for tasks that run on h on behalf of
// the inventory's hosts and do not manage h itself. The lock excludes runs for
// the same hosts and runs that manage h, but not runs for other hosts.
func Scoped(inv *inventory.Inventory, h inventory.Host) inventory.Host {
	sum := sha256.New()
	for _, other := range roster.Hosts(inv) {
		if other.Connection.Kind != inventory.Local {
			_, _ = fmt.Fprintf(sum, "%s %s %d\n", stable.Quote(other.Name), stable.Quote(other.Connection.Address), other.Connection.Port) // writing to a hash never fails
		}
	}
	h.Connection.Scope = hex.EncodeToString(sum.Sum(nil)[:8])
	return h
}
