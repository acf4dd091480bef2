package network

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Address adds an address to an interface or removes it, leaving other
// addresses alone. If it exists with a different prefix length, the old entry
// and its kernel routes are removed: after adding the new one for IPv4, and
// before for IPv6, which allows only one.
//
// The interface must exist, and is not brought up. The address lasts until the
// next boot, or until NetworkManager reactivates the connection (nmcli con up);
// add it to the connection as well to keep it.
type Address struct {
	Device string       // e.g. eth0
	Prefix netip.Prefix // address and prefix length, e.g. 192.168.4.2/27

	// Absent removes the address, regardless of its prefix length. A missing
	// interface satisfies it.
	Absent bool
}

var (
	_ tasks.Task    = Address{}
	_ tasks.Sampler = Address{}
)

// Validate checks the interface name and the address.
func (a Address) Validate() error {
	err := checkDevice(a.Device)
	if ip := a.Prefix.Addr(); !a.Prefix.IsValid() || ip.IsUnspecified() || ip.Is4In6() || ip.Is6() && ip.IsMulticast() {
		return errors.Join(err, fmt.Errorf("%s is not a valid interface address with a prefix length", a.Prefix))
	}
	return err
}

func (a Address) String() string {
	return fmt.Sprintf("address %s on %s", a.Prefix.Addr(), a.Device)
}

// Probe prints "interface", or "none" if it is missing, and the address with
// its current prefix length. For Absent it also prints "connected" with the
// peer address, local address and return route; "pinned" for return routes that
// depend on the address; and, if the return route uses the interface, "near"
// for its other addresses. That includes host routes to the gateway, which are
// common in clouds and survive the removal.
func (a Address) Probe() sh.Script {
	f := sh.Script(family(a.Prefix.Addr()))
	address := sh.Word(a.Prefix.Addr().String())
	var connected, variable, near sh.Script
	if a.Absent {
		connected = findConnection + findBack(f) + `if [ $# -ge 3 ]; then printf 'connected %s %s %s\n' "$1" "$3" "$b"; fi
case "$b " in *" dev $d "*) near=yes ;; *) near= ;; esac
`
		variable = `-v near="$near" `
		near = `
	else if (near) print "near", $4`
	}
	if a.Absent && f == "-4" {
		connected += `if [ -n "$b" ]; then
	l=$(ip -4 route show match "${1%%%*}") || exit
	printf '%s\n' "$l" | a=` + address + ` awk '/ via / { for (i = 1; i < NF; i++) if ($i == "src" && $(i + 1) == ENVIRON["a"]) print "pinned", $0 }'
fi
if [ -n "$near" ]; then
	l=$(ip -4 route show dev "$d") || exit
	printf '%s\n' "$l" | a=` + address + ` awk '$1 ~ /^[0-9.]+$/ && !/ via / && !index($0 " ", " src " ENVIRON["a"] " ") { print "near", $1 "/32" }'
fi
`
	}
	kind := map[sh.Script]sh.Script{"-4": "inet", "-6": "inet6"}[f]
	return "d=" + sh.Word(a.Device) + ` found=none
while IFS=': ' read -r n x; do
	if [ "$n" = "$d" ]; then found=interface; fi
done </proc/net/dev || exit
echo "$found"
` + connected + `if [ "$found" = interface ]; then
	l=$(ip -o ` + f + ` addr show dev "$d") || exit
	printf '%s\n' "$l" | a=` + address + ` awk ` + variable + `'$3 == "` + kind + `" {
	split($4, have, "/")
	if (have[1] == ENVIRON["a"]) print $4, ($5 == "peer" ? $6 : "")` + near + `
}'
fi`
}

// Plan compares the address and prefix length. It returns a [ConnectedError]
// instead of removing an address that the run's connection or its return route
// depends on.
func (a Address) Plan(got string) (c tasks.Change, err error) {
	if err := a.Validate(); err != nil {
		return c, err
	}
	found, rest, _ := strings.Cut(got, "\n")
	if found != "interface" && found != "none" {
		return c, fmt.Errorf("probe of %s printed %q", a, found)
	}
	if found == "none" && !a.Absent {
		return c, fmt.Errorf("there is no interface %s", a.Device)
	}
	var run connection
	var have, other []string
	for line := range strings.Lines(rest) {
		f := strings.Fields(line)
		switch {
		case len(f) >= 3 && f[0] == "connected":
			run.peer, run.own, run.back = address(f[1]), address(f[2]), parseHop(f[3:])
		case len(f) > 1 && f[0] == "pinned":
			run.pinned = append(run.pinned, parseHop(f[1:]))
		case len(f) == 2 && f[0] == "near":
			run.near = append(run.near, f[1])
		case len(f) == 1:
			have = append(have, f[0])
			if f[0] != a.Prefix.String() {
				other = append(other, f[0])
			}
		default:
			return c, fmt.Errorf("%s has a peer, %q; point-to-point addresses are not supported", a, strings.TrimSpace(line))
		}
	}
	replace := sh.Lines(a.ip("add", a.Prefix.String()), a.remove(other))
	if !a.Prefix.Addr().Is4() {
		// An interface has an IPv6 address with one prefix length only.
		replace = sh.Lines(a.remove(other), a.ip("add", a.Prefix.String()))
	}
	switch {
	case a.Absent && len(have) > 0 && (run.own == a.Prefix.Addr() || run.needs(a.Device, have)):
		return c, &ConnectedError{What: a.String(), Peer: run.peer}
	case a.Absent:
		c.Differ("address", shown(have), absent, a.remove(have))
	case len(have) == len(other):
		c.Differ("address", shown(have), a.Prefix.String(), replace)
	default:
		c.Differ("address", shown(have), a.Prefix.String(), a.remove(other))
	}
	if !a.Absent && !a.Prefix.Addr().Is4() && !c.Empty() {
		c.Steps[0].Preview = "f=" + sh.Word("/proc/sys/net/ipv6/conf/"+a.Device+"/disable_ipv6") + `
[ -f "$f" ] && read -r n <"$f" && [ "$n" = 0 ] || { echo "IPv6 is disabled on this interface: see $f" >&2; exit 1; }`
	}
	return c, nil
}

func (a Address) remove(have []string) sh.Script {
	all := make([]sh.Script, len(have))
	for i, prefix := range have {
		all[i] = a.ip("del", prefix)
	}
	remove := sh.Lines(all...)
	if len(have) > 0 && a.Prefix.Addr().Is4() {
		return a.alone(remove)
	}
	return remove
}

// alone keeps the other IPv4 addresses of the network: unless promote_secondaries is
// on, the kernel removes the "secondary" ones, which were added later, together with
// the first.
func (a Address) alone(remove sh.Script) sh.Script {
	return sh.Subshell("\nk=" + sh.Word("/proc/sys/net/ipv4/conf/"+a.Device+"/promote_secondaries") + `
if ` + sh.Cmd("ip", "-o", "-4", "addr", "show", "dev", a.Device) + ` | grep -q ' secondary ' && grep -qx 0 "$k"; then
	trap 'echo 0 >"$k"' EXIT
	echo 1 >"$k" || { echo "other addresses would be removed too: set promote_secondaries to 1 first" >&2; exit 1; }
fi
` + remove)
}

func (a Address) ip(verb, prefix string) sh.Script {
	return sh.Cmd("ip", family(a.Prefix.Addr()), "addr", verb, prefix, "dev", a.Device)
}

// Sample shows the interface without the address, and with it.
func (a Address) Sample() (before, after string) {
	if a.Absent {
		return "interface\n", "interface\n"
	}
	return "interface\n", "interface\n" + a.Prefix.String() + " \n"
}
