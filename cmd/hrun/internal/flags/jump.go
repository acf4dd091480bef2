package flags

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/inventory"
)

// jump is the route given by --jump. Hosts on that route keep their own routes from the
// inventory.
type jump struct {
	via  []string
	hops []string // via, and the routes of its hosts
}

// newJump parses the flag and prepends the route to the first bastion.
func newJump(inv *inventory.Inventory, flag string) (jump, error) {
	if flag == "" {
		return jump{}, nil
	}
	j := jump{via: strings.Split(flag, ",")}
	for i := range j.via {
		j.via[i] = strings.TrimSpace(j.via[i])
		if _, ok := inv.Bastion(j.via[i]); !ok {
			return jump{}, cmderr.Usagef("--jump: %q is not an inventory host or user@host:port", j.via[i])
		}
	}
	if first, known := inv.Host(j.via[0]); known {
		j.via = append(slices.Clone(first.Connection.Via), j.via...)
	}
	for _, hop := range j.via {
		j.hops = append(j.hops, hop)
		if h, known := inv.Host(hop); known {
			j.hops = append(j.hops, h.Connection.Via...)
		}
	}
	return j, nil
}

func (j jump) apply(h *inventory.Host) {
	if j.via != nil && h.Connection.Kind == inventory.SSH && !slices.Contains(j.hops, h.Name) {
		h.Connection.Via = j.via
	}
}
