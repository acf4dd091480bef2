package health

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/backends"
)

const settingsHeading = "# settings\n"

// Bits of srv_admin_state; see "show servers state" in haproxy's management guide.
const (
	forcedMaintenance = 0x01
	disabledInFile    = 0x04
	forcedDrain       = 0x08
)

// overrides lists what was changed through the runtime API. Each line has a server's name, address, port,
// configured and present weight, and administrative state. The address of a name is up to its resolver.
func (s Servers) overrides(settings string) (found []string) {
	for line := range strings.Lines(settings) {
		var name, address string
		var port, configured, weight, state uint16
		_, err := fmt.Sscan(line, &name, &address, &port, &configured, &weight, &state)
		switch {
		case err != nil:
			found = append(found, name+" has settings that hrun cannot read")
			continue
		case state&(forcedMaintenance|disabledInFile) == forcedMaintenance:
			found = append(found, name+" is in maintenance")
		case state&forcedDrain != 0:
			found = append(found, name+" is draining")
		}
		if weight != configured {
			found = append(found, fmt.Sprintf("%s has weight %d instead of %d", name, weight, configured))
		}
		i := slices.IndexFunc(s.Reach, func(b backends.Server) bool { return b.Name == name })
		has, err := netip.ParseAddr(address)
		if i < 0 || err != nil {
			continue
		}
		want, err := netip.ParseAddr(s.Reach[i].Host)
		if err == nil && has != want.WithZone("") || port != s.Reach[i].Port && port != backends.MySQLPort {
			found = append(found, fmt.Sprintf("%s is at %s", name, netip.AddrPortFrom(has, port)))
		}
	}
	return found
}

func (s Servers) runtimeHint() string {
	return `Apply does not undo a change through the runtime API, but a failover does; to undo it now, use "set server" at ` + s.Socket
}
