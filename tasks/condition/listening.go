package condition

import (
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Listening checks that a process listens on a TCP port, on any of the host's
// addresses. It reads the kernel's tables (proc(5)) without connecting.
type Listening struct {
	Port uint16 // 1 to 65535
	Not  bool   // require that nothing listens
}

var _ Condition = Listening{}

func (l Listening) String() string {
	if l.Not {
		return fmt.Sprintf("nothing listens on port %d", l.Port)
	}
	return fmt.Sprintf("something listens on port %d", l.Port)
}

// Validate reports port 0.
func (l Listening) Validate() error {
	if l.Port == 0 {
		return errors.New("nothing can listen on port 0")
	}
	return nil
}

// Look reads the kernel's tables. The IPv6 table is missing if IPv6 is
// disabled.
func (l Listening) Look() sh.Script {
	holds, differs := "0", "1"
	if l.Not {
		holds, differs = differs, holds
	}
	return sh.Script(fmt.Sprintf(`set -- /proc/net/tcp
[ ! -e /proc/net/tcp6 ] || set -- "$@" /proc/net/tcp6
awk '$4 == "0A" && $2 ~ /:%04X$/ { found = 1 } END { exit !found }' "$@"
case $? in
0) echo 'somebody listens'; exit %s ;;
1) echo 'nobody listens'; exit %s ;;
*) exit 2 ;;
esac`, l.Port, holds, differs))
}
