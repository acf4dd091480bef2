package verify

import "github.com/hrun-dev/hrun/tasks/sh"

// asRoot makes a configuration's scripts run as root, without changing line
// numbers.
const asRoot = `
/^[ \t]*vrrp_script[ \t]/ { inside = 1 }
inside && /}/ { inside = 0 }
$1 == "script_user" || (inside && $1 == "user") { print $1 " root"; next }
{ print }`

// Keepalived verifies a keepalived(8) configuration. keepalived -t exits 0 even
// if a file is missing or it skips a setting, such as an address on an unknown
// interface, so any output counts as a failure. It runs in a separate process
// group, because it may send SIGTERM to its own.
//
// If a tracked script runs as a user other than root, keepalived 2.2 believes
// it is orphaned and exits early. The verifier then checks a copy whose scripts
// run as root, so it does not check that those users can run them.
func Keepalived() sh.Script {
	return with("keepalived", `[ -f "$1" ] || { printf '%s is missing\n' "$1" >&2; exit 1; }
judge() { said=$(setsid keepalived -t -f "$1" 2>&1 >/dev/null </dev/null); } 2>/dev/null
judge "$1"
rc=$?
if [ $rc -eq 143 ] && [ -z "$said" ]; then
	t=$(mktemp -d) || exit
	trap 'rm -rf "$t"' EXIT
	awk `+sh.Word(asRoot)+` "$1" >"$t/keepalived.conf" || exit
	judge "$t/keepalived.conf"
	rc=$?
fi
[ $rc -ne 0 ] || [ -z "$said" ] || rc=1
[ -z "$said" ] || printf '%s\n' "$said" | awk '!seen[$0]++' >&2
exit $rc`)
}
