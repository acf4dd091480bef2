package pacemaker

import (
	"net/netip"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/maintenance"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const cibPath = maintenance.CIB

// Decides returns a script that exits 0 if a resource in the node's copy of the
// cluster configuration manages the address, 1 if not, and 2 if it cannot tell.
func Decides(address netip.Addr) sh.Script {
	return `if ! [ -e ` + cibPath + ` ]; then
	! [ -d /var/lib/pacemaker ] || [ -x /var/lib/pacemaker/cib ] || { echo 'only root sees the configuration of the cluster' >&2; exit 2; }
	exit 1
fi
grep -qF -e ` + sh.Script(sh.Quote(`value="`+address.String()+`"`)) + ` ` + cibPath
}
