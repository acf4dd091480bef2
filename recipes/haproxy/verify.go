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
	refuse := sh.Script(`echo "haproxy cannot listen: $bind_at is in use by $bind_user" >&2; exit 1`)
	return sh.Cmd("sh", "-c", string(sh.Subshell(eachTaken(listeners, refuse))+` && `+verify.HAProxy()+` "$1"`), "verify")
}

// eachTaken runs a script for each socket of another program that is in a listener's way,
// with its address in $bind_at and the program in $bind_user. It starts one process.
func eachTaken(listeners []Listener, do sh.Script) sh.Script {
	var patterns sh.Script
	for _, l := range listeners {
		if pattern := l.conflicts(); pattern != "" {
			patterns += "\n\t" + pattern + ") ;;"
		}
	}
	return `set -f; IFS='
'
for bind_line in $(exec ss -Hltnp 2>/dev/null); do
	unset IFS
	case $bind_line in *'"haproxy"'*) continue ;; *'"'*) ;; *) continue ;; esac
	set -- $bind_line
	bind_at=$4 bind_user=${bind_line#*\"}
	bind_user=${bind_user%%\"*}
	case $bind_at in` + patterns + `
	*) continue ;;
	esac
	` + do + `
done`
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
