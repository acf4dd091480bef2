package hypervisor

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Network creates the bridges of a lab in an isolated network namespace.
type Network struct {
	Lab     string
	Bridges []string // see [Bridge]
}

// Namespace returns the name of a machine's network namespace, or for "net"
// that of the bridges. Lab names contain no dash, so each lab has a unique
// prefix.
func Namespace(lab, of string) string { return "hrun-" + lab + "-" + of }

// Bridge returns the name of a network's bridge.
func Bridge(network string) string { return "br-" + network }

func (n Network) String() string { return "network of lab " + n.Lab }

// Probe prints "namespace" and the sorted bridge names. It allows for a stale
// namespace file, which a killed run can leave behind.
func (n Network) Probe() sh.Script {
	return With(`[ -e "/run/netns/$ns" ] || exit 0
kind=$(stat -f -c %T "/run/netns/$ns") || exit
[ "$kind" = nsfs ] || exit 0
echo namespace
links=$(ip -n "$ns" -o link show type bridge up) || exit
printf '%s\n' "$links" | awk -F': ' 'NF { print $2 }' | sort`, "ns", Namespace(n.Lab, "net"))
}

// Plan creates the namespace and any missing bridges.
func (n Network) Plan(got string) (c tasks.Change, err error) {
	have := strings.Fields(got)
	was := "absent"
	if slices.Contains(have, "namespace") {
		was = "present"
	}
	c.Differ("namespace", was, "present", With(MakeNamespace+`make_namespace "$ns"`, "ns", Namespace(n.Lab, "net")))
	for _, b := range n.Bridges {
		was := "absent"
		if slices.Contains(have, b) {
			was = "up"
		}
		// A bridge that snoops on multicast would drop that of keepalived.
		c.Differ("bridge "+b, was, "up", With(`found=$(ip -n "$ns" -o link show type bridge | awk -F': ' '{ print $2 }') || exit
printf '%s\n' "$found" | grep -qx "$bridge" || ip -n "$ns" link add "$bridge" type bridge mcast_snooping 0 || exit
ip -n "$ns" link set "$bridge" up`, "ns", Namespace(n.Lab, "net"), "bridge", b))
	}
	return c, nil
}

// MakeNamespace defines the shell function make_namespace, which creates a
// network namespace, even if a stale file exists.
const MakeNamespace sh.Script = `make_namespace() {
	[ "$(stat -f -c %T "/run/netns/$1" 2>/dev/null)" != nsfs ] || return 0
	rm -f "/run/netns/$1" && ip netns add "$1" && ip -n "$1" link set lo up
}
`
