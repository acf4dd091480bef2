package adhoc

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// noteLocal prints a note if the pattern matches the control node without naming it, as
// "all" does when the control node is a hypervisor.
func noteLocal(in *invocation.Invocation, inv *inventory.Inventory, pattern string, hosts []string) {
	named := strings.FieldsFunc(pattern, func(r rune) bool { return strings.ContainsRune(",: ", r) })
	var local []string
	for _, name := range hosts {
		if h, _ := inv.Host(name); h.Connection.Kind == inventory.Local && !slices.Contains(named, h.Name) {
			local = append(local, h.Name)
		}
	}
	if len(local) > 0 && len(local) < len(hosts) {
		_ = in.Note("the command also runs on this machine (%s); %s excludes it", strings.Join(local, ", "), sh.Quote(pattern+",!"+strings.Join(local, ",!")))
	}
}
