package keepalived

import (
	"net/netip"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Decides returns a script that exits 0 if keepalived is running and manages the
// address, 1 if not, and 2 if it cannot tell.
func Decides(address netip.Addr) sh.Script {
	return `systemctl is-active --quiet keepalived
case $? in
0) ;;
3|4) exit 1 ;;
*) echo 'systemctl does not say whether keepalived runs' >&2; exit 2 ;;
esac
[ -e ` + configPath + ` ] || exit 1
grep -qwF -e ` + sh.Script(sh.Quote(address.String())) + ` ` + configPath
}
