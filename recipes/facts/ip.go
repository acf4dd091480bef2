package facts

import "github.com/hrun-dev/hrun/tasks/sh"

// ip makes the script fall back to BusyBox if ip is not installed.
func ip(s sh.Script) sh.Script {
	return "if ! command -v ip >/dev/null; then ip() { busybox ip \"$@\"; }; fi\n" + s
}
