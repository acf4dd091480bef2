package cli

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// tellLocal says if a command for other hosts also runs on the control node, because the
// pattern matches that without naming it: all does, if a hypervisor is the control node.
func (p *Program) tellLocal(inv *inventory.Inventory, pattern string, hosts []string) {
	named := strings.FieldsFunc(pattern, func(r rune) bool { return strings.ContainsRune(",: ", r) })
	var local []string
	for _, name := range hosts {
		if h, _ := inv.Host(name); h.Connection.Kind == inventory.Local && !slices.Contains(named, h.Name) {
			local = append(local, h.Name)
		}
	}
	if len(local) > 0 && len(local) < len(hosts) {
		_ = p.note("the command also runs on this machine (%s); %s leaves it out", strings.Join(local, ", "), sh.Quote(pattern+",!"+strings.Join(local, ",!")))
	}
}
