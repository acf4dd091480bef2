package network

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/sshconnection"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// ConnectedError reports that a removal would break the run's own connection.
type ConnectedError struct {
	What string // e.g. "address 192.168.4.2/27 on eth0"
	Peer netip.Addr
}

func (e *ConnectedError) Error() string {
	return fmt.Sprintf("%s carries the connection of this run, from %s: removing it would disconnect hrun", e.What, e.Peer)
}

// findConnection sets $1 to the peer's address and $3 to this host's own.
const findConnection sh.Script = sshconnection.Find

// findBack sets $b to the return route to the peer, in ip-route(8) format, if
// the peer is in family (an ip(8) option). The kernel reports a missing route
// with many different errors. It must follow findConnection.
func findBack(family sh.Script) sh.Script {
	return `b=
case ${1-} in
*` + map[sh.Script]sh.Script{"-4": ".", "-6": ":"}[family] + `*)
	b=$(ip ` + family + ` route get "${1%%%*}" 2>&1)
	rc=$?
	case "$rc $b" in
	"0 "*) b=${b%%
*} b=${b%% expires *} ;;
	"126 "*|"127 "*) printf '%s\n' "$b" >&2; exit "$rc" ;;
	*) b= ;;
	esac ;;
esac
`
}

// address parses an address, dropping any link-local zone.
func address(word string) netip.Addr {
	word, _, _ = strings.Cut(word, "%")
	a, _ := netip.ParseAddr(word)
	return a.Unmap()
}

// connection describes the run's SSH connection.
type connection struct {
	peer, own netip.Addr
	back      hop      // the route to the peer
	pinned    []hop    // routes to the peer that depend on the address
	near      []string // other prefixes that the interface has or reaches
}

// needs reports whether the return route depends on these addresses, because it
// is bound to them or only their network reaches the next hop.
func (c connection) needs(device string, addresses []string) bool {
	next := c.back.via
	if !next.IsValid() {
		next = c.peer
	}
	reaches := func(address string) bool {
		p, err := netip.ParsePrefix(address)
		return err == nil && p.Contains(next)
	}
	return c.back.device == device && (slices.ContainsFunc(addresses, reaches) && !slices.ContainsFunc(c.near, reaches) ||
		slices.ContainsFunc(c.pinned, func(h hop) bool { return h.via == c.back.via && h.device == device }))
}

const absent = "absent"

// shown formats the current values for the diff.
func shown(there []string) string {
	if len(there) == 0 {
		return absent
	}
	return strings.Join(there, ", ")
}

// family returns the option of ip(8) for the family of an address.
func family(a netip.Addr) string {
	if a.Is4() {
		return "-4"
	}
	return "-6"
}

// checkDevice validates an interface name, following the kernel's
// dev_valid_name.
func checkDevice(name string) error {
	bad := func(r rune) bool { return r <= ' ' || r == 0x7f || r == '/' || r == ':' || r == '@' }
	if name == "" || len(name) > 15 || name == "." || name == ".." || strings.HasPrefix(name, "-") || strings.ContainsFunc(name, bad) {
		return fmt.Errorf("%q is not a valid interface name", name)
	}
	return nil
}
