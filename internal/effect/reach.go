package effect

import (
	"net/netip"
	"slices"
	"strings"
)

// Reach is how far a task's effects may go beyond its declaration. Only files are modeled well enough
// to rule that out: a unit stops others, an account owns files, and a script can reach any host.
type Reach int

// The reaches, in ascending order.
const (
	Declared Reach = iota // no further
	Machine               // anything on its machine
	Network               // anything on any machine
)

// Altering returns how far the task's change may reach. If harmless is set, its author has said that
// its script changes nothing.
func Altering(e Effects, harmless bool) (reach Reach) {
	for _, r := range e.Alters {
		switch {
		case Has(e, Confined):
		case r.Kind == Anything || r.Kind == Undeclared:
			if !harmless {
				return Network
			}
		case r.Kind != Path && r.Kind != Tree && r.Kind != Mentioned && r.Kind != PackageLists:
			reach = Machine
		}
	}
	if reach == Machine && Has(e, Remote) {
		return Network
	}
	return reach
}

// Reading returns how far the task's probe may look. Accounts count as declared, because every change
// to them, or to [AccountFiles], reaches the whole machine.
func Reading(e Effects) (reach Reach) {
	for _, r := range e.Reads {
		switch {
		case r.Kind == Anything || r.Kind == Undeclared:
			return Network
		case !Has(e, Isolated) && !slices.Contains([]Kind{Path, Tree, Matching, User, Group}, r.Kind):
			reach = Machine
		}
	}
	if Has(e, Script|Remote) {
		return Network
	}
	return reach
}

// IsOtherMachine reports whether the address of a server, which may be a socket, leads off the host.
func IsOtherMachine(address string) bool {
	ip, _ := netip.ParseAddr(address) // a host name does not count as loopback
	return address != "" && address != "localhost" && !strings.HasPrefix(address, "/") && !ip.IsLoopback()
}

// OnServer returns the effects of a task that works on the server at an address.
func OnServer(e Effects, address string) Effects {
	if IsOtherMachine(address) {
		return With(e, Remote)
	}
	return e
}

// AccountFiles returns the files that decide what the name of a user or a group means.
func AccountFiles() []string {
	return []string{"/etc/passwd", "/etc/shadow", "/etc/group", "/etc/gshadow", "/etc/nsswitch.conf"}
}

// Consulting returns the effects of a task whose probe also looks at some resources, which are not
// worth waiting for. A change to them makes it provisional.
func Consulting(e Effects, resources []Resource) Effects {
	e.consults = resources
	return e
}

// Consulted returns those resources.
func Consulted(e Effects) []Resource { return e.consults }
