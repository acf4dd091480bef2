package preflight

import (
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/link"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Unclaimed checks that no other machine already uses an address. It is read-only;
// Plan returns a [*ClaimedError] on a conflict.
//
// The check is skipped if the host has or manages the address; see Decided.
// Otherwise the probe drops the cached neighbor entries and sends one datagram to
// the discard port (9) of the address and of each peer, so that the kernel
// resolves them. Only the neighbor table changes. The probe needs root, and takes
// about 3 s if the address is free. It fails if the address is not routed through
// the interface; a missing interface is left for [Interface] to report. Machines
// behind a router are not detected.
type Unclaimed struct {
	Address   netip.Addr
	Interface string
	Peers     []netip.Addr // addresses, on this interface, of the hosts that may hold it

	// Decided is a read-only script that exits 0 if a service on the host already
	// manages the address, and 1 if not. Any other status is an error. Empty means
	// that nothing manages it.
	Decided sh.Script

	// Unrouted resolves the address directly on the interface, which then needs no
	// address or route of its own. Peers must be empty.
	Unrouted bool
}

var (
	_ tasks.Task    = Unclaimed{}
	_ tasks.Sampler = Unclaimed{}
)

// ClaimedError reports that another machine uses an address.
type ClaimedError struct {
	Address netip.Addr
	MAC     string // the other machine's MAC address, as ip(8) prints it
}

func (e *ClaimedError) Error() string {
	return fmt.Sprintf("another machine answers for %v: its MAC address is %s, which belongs to none of the peers", e.Address, e.MAC)
}

// Validate rejects invalid addresses and interface names.
func (u Unclaimed) Validate() error {
	for _, a := range append([]netip.Addr{u.Address}, u.Peers...) {
		if !a.IsValid() || a.Is6() != u.Address.Is6() {
			return fmt.Errorf("%v does not have the same IP version as %v", a, u.Address)
		}
	}
	if u.Unrouted && len(u.Peers) > 0 {
		return errors.New("peers cannot be resolved on an unrouted interface")
	}
	return Interface{Name: u.Interface}.Validate()
}

func (u Unclaimed) String() string { return "address " + u.Address.String() + " is not a stranger's" }

// Probe prints "ours" if the check is skipped, "nowhere" if the interface is
// missing or down, or "free" if nothing answers. Otherwise it prints "answers" with the
// MAC address, then "peer" with that of each known peer.
func (u Unclaimed) Probe() sh.Script {
	vip, nic := sh.Quote(u.Address.String()), sh.Quote(u.Interface)
	peers := make([]string, len(u.Peers))
	for i, p := range u.Peers {
		peers[i] = sh.Quote(p.String())
	}
	all := sh.Script(strings.Join(append([]string{vip}, peers...), " "))
	route := `way=$(ip -o route get ` + sh.Script(vip) + `) || exit 2
case "$way " in *" dev "` + sh.Script(nic) + `" "*) ;; *) printf '%s is not reached on %s: %s\n' ` + sh.Script(vip+" "+nic) + ` "$way" >&2; exit 2 ;; esac
command -v bash >/dev/null || { echo 'bash is not installed' >&2; exit 2; }
`
	resolve := `bash -c 'for a; do (echo >"/dev/udp/$a/9"); done 2>&1' bash ` + all + ` >/dev/null
`
	if u.Unrouted {
		route, resolve = "", sh.Cmd("ip", "neigh", "replace", u.Address.String(), "dev", u.Interface, "nud", "none", "use")+" || exit 2\n"
	}
	return u.ours() + `grep -q ` + sh.Script(sh.Quote("^ *"+regexp.QuoteMeta(u.Interface)+":")) + ` /proc/net/dev
case $? in 0) ;; 1) echo nowhere; exit 0 ;; *) exit 2 ;; esac
if ` + link.IsDown(u.Interface) + `; then echo nowhere; exit 0; fi
` + route + `known=$(ip neigh show to ` + sh.Script(vip) + ` dev ` + sh.Script(nic) + `) || exit 2
[ -z "$known" ] || ip neigh flush to ` + sh.Script(vip) + ` dev ` + sh.Script(nic) + ` || exit 2
` + resolve + `n=0
look() {
	known=$(ip neigh show to "$1" dev ` + sh.Script(nic) + `) || exit 2
	known=${known% } mac= state=${known##* }
	case $known in *lladdr*) mac=${known##*lladdr } mac=${mac%% *} ;; esac
}
pause() {
	[ $n -lt 100 ] && n=$((n + 1)) && sleep 0.1
}
peers=
for peer in ` + sh.Script(strings.Join(peers, " ")) + `; do
	while look "$peer" && [ "$state" = INCOMPLETE ] && pause; do :; done
	[ -z "$mac" ] || peers="$peers
peer $mac"
done
while look ` + sh.Script(vip) + `; do
	case $state in
	REACHABLE|PERMANENT|NOARP) break ;;
	FAILED|'') mac=; break ;;
	esac
	case $peers in *"peer $mac"*) [ -z "$mac" ] || break ;; esac # in doubt who answered last
	pause || { mac=; break; }
done
if [ -n "$mac" ]; then echo "answers $mac$peers"; else echo free; fi`
}

// ours prints "ours" and exits if the host has or manages the address.
func (u Unclaimed) ours() sh.Script {
	decided := sh.Script("")
	if u.Decided != "" {
		decided = `(
` + u.Decided + `
)
case $? in 0) echo ours; exit 0 ;; 1) ;; *) exit 2 ;; esac
`
	}
	return decided + `here=$(ip -o addr show) || exit 2
case $here in *" "` + sh.Word(u.Address.String()) + `/*) echo ours; exit 0 ;; esac
`
}

// unlessHeldBy skips the check if one of the nodes has or manages the address. It
// replaces Peers on a link where the nodes have no addresses to be recognized by.
func (u Unclaimed) unlessHeldBy(nodes []inventory.Host) recipes.Deferred {
	here := health.Look{Name: u.String(), Script: u.ours() + "exit 1"}
	return recipes.Deferred{Name: u.String(), From: nodes, Source: u.ours(), Unless: here, Make: func(answers []recipes.Answer) (recipes.Resolved, error) {
		if slices.ContainsFunc(answers, func(a recipes.Answer) bool { return a.Printed == "ours\n" }) {
			return recipes.Resolved{Task: health.Verdict{Name: u.String()}}, nil
		}
		return recipes.Resolved{Task: u}, nil
	}}
}

// Plan fails if a machine other than a peer answers.
func (u Unclaimed) Plan(got string) (c tasks.Change, err error) {
	if err := u.Validate(); err != nil {
		return c, err
	}
	first, rest, _ := strings.Cut(got, "\n")
	word, mac, _ := strings.Cut(first, " ")
	switch {
	case got == "ours\n" || got == "nowhere\n" || got == "free\n":
		return c, nil
	case word != "answers" || mac == "":
		return c, fmt.Errorf("probe printed %q, want ours, nowhere, free or who answers", got)
	}
	for line := range strings.Lines(rest) {
		if line == "peer "+mac+"\n" {
			return c, nil
		}
	}
	return c, &ClaimedError{Address: u.Address, MAC: mac}
}

// Sample simulates an unused address.
func (Unclaimed) Sample() (before, after string) { return "free\n", "free\n" }
