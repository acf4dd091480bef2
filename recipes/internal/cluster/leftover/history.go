package leftover

import (
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Pacemaker returns the History of a cluster whose own VIPs have one of the ids, or an
// id with the prefix. Pacemaker archives the last 100 versions of its configuration on
// every node. The copy on disk stands in for the live one only while pacemaker is
// stopped (status 102), because it may lag behind.
func Pacemaker(prefix string, ids ...string) sh.Script {
	return `set +f
set --
for version in /var/lib/pacemaker/cib/cib-*.raw /var/lib/pacemaker/cib/cib.xml; do
	[ ! -r "$version" ] || set -- "$@" "$version"
done
[ $# -gt 0 ] || exit 0
live=$(timeout 20 cibadmin --query --scope resources 2>/dev/null)
case $? in
0) ;;
102|127) live=$(cat /var/lib/pacemaker/cib/cib.xml 2>/dev/null) || exit 0 ;;
*) echo 'pacemaker does not show its configuration' >&2; exit 1 ;;
esac
` + sh.Cmd("awk", "-v", "prefix="+prefix, "-v", "ids= "+strings.Join(ids, " ")+" ", primitives) + ` tense=was "$@" tense=is - <<LIVE
$live
LIVE`
}

// primitives is an awk program for pacemaker's XML, which has one element on a line.
const primitives = `function attribute(name) { return match($0, " " name "=\"[^\"]*") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) : "" }
$1 == "<primitive" { id = attribute("id"); split("", set) }
$1 == "<nvpair" { set[attribute("name")] = attribute("value") }
$1 == "</primitive>" && set["ip"] != "" {
	if (index(id, prefix) == 1 || index(ids, " " id " ")) print tense, set["ip"] "/" set["cidr_netmask"], set["nic"]
	else if (tense == "is") print "foreign", set["ip"]
}`

// Keepalived returns the History of a router, from the backups of the files that hrun
// has written. If the router is leaving, its current VIPs count as former ones too.
func Keepalived(leaving bool) sh.Script {
	current := sh.Script("is")
	if leaving {
		current = "was"
	}
	return `set +f
set --
for version in /etc/keepalived/keepalived.conf.~*~; do
	[ ! -r "$version" ] || set -- "$@" "$version"
done
[ ! -r /etc/keepalived/keepalived.conf ] || set -- "$@" tense=` + current + ` /etc/keepalived/keepalived.conf
[ $# = 0 ] || ` + sh.Cmd("awk", addresses) + ` tense=was "$@"`
}

// addresses is an awk program for keepalived.conf.
const addresses = `FNR == 1 { ours = /^# Written by hrun/; inside = 0 }
$1 == "interface" { nic = $2 }
$1 == "}" { inside = 0 }
inside && ours { print tense, $1, ($2 == "dev" ? $3 : nic) }
inside && !ours && tense == "is" { sub("/.*", "", $1); print "foreign", $1 }
$1 ~ /^virtual_ipaddress/ { inside = 1 }`
