package network

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/sshconnection"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// ConnectedError says that the run itself has come in by what is to be taken
// away.
type ConnectedError struct {
	What string // e.g. "address 192.168.4.2/27 on eth0"
	Peer netip.Addr
}

func (e *ConnectedError) Error() string {
	return fmt.Sprintf("%s carries the connection of this run, from %s: removing it would disconnect hrun", e.What, e.Peer)
}

// findConnection sets $1 to the peer's address and $3 to this host's own.
const findConnection sh.Script = sshconnection.Find

// findBack sets $b to the route back to the peer, in the words of ip-route(8), if the
// peer has an address of the family, which is an option of ip(8). The kernel has many
// words for there being no route. It comes after findConnection.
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

// address reads one of the two, without the interface of a link-local one.
func address(word string) netip.Addr {
	word, _, _ = strings.Cut(word, "%")
	a, _ := netip.ParseAddr(word)
	return a.Unmap()
}

// connection is what the run has come in by.
type connection struct {
	peer, own netip.Addr
	back      hop      // the way to the peer
	pinned    []hop    // ways to the peer that go with the address in question
	near      []string // other addresses that its interface has or reaches, with the length of their networks
}

// needs reports whether the way back goes with these addresses of the interface: because
// it is bound to them, or because only their network has the gateway, or the peer.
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

// shown returns what is there as a plan shows it.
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

// checkDevice reports what the kernel does not take as the name of an
// interface: dev_valid_name in its source.
func checkDevice(name string) error {
	bad := func(r rune) bool { return r <= ' ' || r == 0x7f || r == '/' || r == ':' || r == '@' }
	if name == "" || len(name) > 15 || name == "." || name == ".." || strings.HasPrefix(name, "-") || strings.ContainsFunc(name, bad) {
		return fmt.Errorf("%q is not a valid interface name", name)
	}
	return nil
}
