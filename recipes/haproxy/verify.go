package haproxy

import (
	"fmt"
	"regexp"

	"github.com/hrun-dev/hrun/tasks/file/verify"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// verifyPart rejects a new version of the file at path if it would break a working
// configuration. Otherwise a bad certificate would reach every node, and haproxy
// could start on none.
func verifyPart(config, path string) sh.Script {
	return sh.Cmd("sh", "-c", `haproxy -c -f "$1" >/dev/null 2>&1 || exit 0
new=$(realpath "$3") && trial=$(mktemp) || exit
trap 'rm -f "$trial"' EXIT
sed -E "s#$2([^A-Za-z0-9_.-]|\$)#$new\\1#g" "$1" >"$trial" || exit
said=$(haproxy -c -f "$trial" 2>&1) || { printf '%s\n' "$said" >&2; exit 1; }`, "verify", config, regexp.QuoteMeta(path))
}

// verifyConfiguration adds to haproxy's own check that no other program holds one
// of the ports. A reload would find that out only after pausing all listeners, and
// a passive node only during a failover.
func verifyConfiguration(listeners []Listener) sh.Script {
	var patterns sh.Script
	for _, l := range listeners {
		if pattern := l.conflicts(); pattern != "" {
			patterns += "\n\t" + pattern + ") ;;"
		}
	}
	return sh.Cmd("sh", "-c", string(`ss -Hltnp 2>/dev/null | while read -r _ _ _ address _ users; do
	case $users in '' | *'"haproxy"'*) continue ;; esac
	case $address in`+patterns+`
	*) continue ;;
	esac
	echo "haproxy cannot listen: $address is in use by ${users#users:}" >&2
	exit 1
done && `+verify.HAProxy()+` "$1"`), "verify")
}

// conflicts returns a shell pattern for the sockets, as ss(8) prints them, that
// keep the listener from binding.
func (l Listener) conflicts() sh.Script {
	var pattern string
	switch a := l.Address.WithZone(""); {
	case !a.IsValid():
		return ""
	case a.Is4() && a.IsUnspecified():
		pattern = `[0-9]*:%[1]d`
	case a.Is4():
		pattern = a.String() + `:%[1]d | 0.0.0.0:%[1]d`
	case a.IsUnspecified():
		pattern = `'['*:%[1]d`
	default:
		pattern = `'[` + a.String() + `]':%[1]d | '[::]':%[1]d`
	}
	return sh.Script(fmt.Sprintf(pattern+` | '*':%[1]d`, l.Port))
}
