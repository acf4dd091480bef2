package cli

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
)

// jump is the route given by --jump. Hosts on that route keep their own routes from the
// inventory.
type jump struct {
	via   []string
	onWay []string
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
			return jump{}, usagef("--jump: %q is not an inventory host or user@host:port", j.via[i])
		}
	}
	if first, known := inv.Host(j.via[0]); known {
		j.via = append(slices.Clone(first.Connection.Via), j.via...)
	}
	for _, hop := range j.via {
		j.onWay = append(j.onWay, hop)
		if h, known := inv.Host(hop); known {
			j.onWay = append(j.onWay, h.Connection.Via...)
		}
	}
	return j, nil
}

func (j jump) apply(h *inventory.Host) {
	if j.via != nil && h.Connection.Kind == inventory.SSH && !slices.Contains(j.onWay, h.Name) {
		h.Connection.Via = j.via
	}
}
