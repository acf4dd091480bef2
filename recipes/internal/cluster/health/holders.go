package health

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Holders checks that exactly one node holds a VIP.
type Holders struct {
	Address netip.Prefix // with the length that it should have where it is held
	NIC     string       // that should carry it; empty for any

	// Since is an optional script that prints the Unix time at which the node took the
	// VIP, or nothing if unknown.
	Since sh.Script

	Nowhere string // what to do where no node holds it
	Twice   string // what to do where several do
}

// VRRPHolders returns the check for a VIP that keepalived manages.
func VRRPHolders(vip netip.Prefix) Holders {
	return Holders{
		Address: vip,
		Nowhere: "on the nodes, check journalctl -u keepalived: a node takes the VIPs only if all their interfaces are up and its scripts pass",
		Twice: "the recipe vrrp/verify shows who hears whom. If they all do, restart keepalived on the node that should not hold the VIP. " +
			"Otherwise repair the network between the nodes, or allow VRRP (IP protocol 112) on it; if it drops multicast, set unicast: true",
	}
}

// Share is a node's part of a check that [Holders.Of] can use as its Unless: if it passes
// on all nodes, they need not be compared. Under a limit, they always are.
type Share struct{ Look }

// Joint tells the runner that one node's result proves nothing.
func (Share) Joint() {}

// Of returns the check for the given nodes.
func (h Holders) Of(nodes []inventory.Host) recipes.Deferred {
	return Together("exactly one node holds "+h.Address.Addr().String(), nodes, h.source(), func(said []Said) (string, Faults) {
		return h.judge(said, Others(nodes, said))
	})
}

// source prints a line for each interface with the address, ending in the time.
func (h Holders) source() sh.Script {
	since := h.Since
	if since == "" {
		since = ":"
	}
	return `shown=$(` + sh.Cmd("ip", "-o", "addr", "show", "to", h.Address.Addr().String()) + `) || exit
[ -n "$shown" ] || exit 0
since=$(
` + sh.Group(since) + `
) || exit
while read -r index name family address rest; do printf '%s %s %s\n' "$name" "$address" "$since"; done <<SHOWN
$shown
SHOWN`
}

func (h Holders) judge(said []Said, others []string) (string, Faults) {
	var faults Faults
	var holders []string
	address := h.Address.Addr().String()
	for _, s := range said {
		var places, wrong []string
		since := ""
		for line := range strings.Lines(s.Text) {
			f := strings.Fields(line)
			if len(f) < 2 {
				continue
			}
			if len(f) > 2 {
				since = moment(f[2])
			}
			prefix := f[1]
			if !strings.Contains(prefix, "/") {
				prefix += "/" + strconv.Itoa(h.Address.Addr().BitLen())
			}
			place := prefix + " on " + f[0]
			places = append(places, place)
			if prefix != h.Address.String() || h.NIC != "" && f[0] != h.NIC {
				wrong = append(wrong, place)
			}
		}
		if len(places) == 0 {
			continue
		}
		if len(wrong) > 0 {
			faults.Add(fmt.Sprintf("%s has %s, want %s on %s and nowhere else", s.Host, strings.Join(places, " and "), h.Address, cmp.Or(h.NIC, "its interface")),
				"on "+s.Host+", run: ip addr del "+strings.Replace(wrong[0], " on ", " dev ", 1))
		}
		holders = append(holders, s.Host+since)
	}
	switch len(holders) {
	case 1:
		return holders[0], faults
	case 0:
		faults.Add(Nobody(h.Address.Addr(), others), h.Nowhere)
		return "", faults
	}
	faults.Add(fmt.Sprintf("%d nodes hold %s, %s (split-brain)", len(holders), address, strings.Join(holders, " and ")), h.Twice)
	return strings.Join(holders, " and "), faults
}

// Others returns the names of the nodes that did not respond.
func Others(nodes []inventory.Host, said []Said) (names []string) {
	for _, n := range nodes {
		if !slices.ContainsFunc(said, func(s Said) bool { return s.Host == n.Name }) {
			names = append(names, n.Name)
		}
	}
	return names
}

// Nobody returns the message for a VIP that no reachable node holds. A node that
// hrun cannot log in to may still be serving clients.
func Nobody(address netip.Addr, others []string) string {
	if len(others) > 0 {
		return fmt.Sprintf("no reachable node holds %v: the service is down, unless %s holds it", address, strings.Join(others, " or "))
	}
	return fmt.Sprintf("no node holds %v: the service is down", address)
}

// moment formats a Unix time in UTC.
func moment(seconds string) string {
	n, err := strconv.ParseInt(seconds, 10, 64)
	if err != nil {
		return ""
	}
	return time.Unix(n, 0).UTC().Format(" since 2006-01-02 15:04:05 UTC")
}
