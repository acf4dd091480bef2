// Package leftover removes addresses that used to be VIPs. A daemon that has been
// restarted or has crashed no longer knows the addresses that it added.
package leftover

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Gone ensures that a node has no former VIP: an address that matches an earlier
// configuration in prefix length and interface, and that nothing claims today. Run it
// after the new configuration has taken effect.
type Gone struct {
	VIPs []vip.Address // today's
	Own  netip.Addr    // the node's address

	// History prints "was PLACE" for each VIP of an earlier configuration, "is PLACE"
	// for each one that is still configured, and "foreign ADDRESS" for each address that
	// the daemon manages for somebody else. A PLACE is written as "192.0.2.9/24 eth0". It
	// runs only on a node with further addresses.
	History sh.Script
}

var (
	_ tasks.Questioner = Gone{}
	_ tasks.Sampler    = Gone{}
)

// Query sets $addresses to the node's addresses. Questions can share it.
const Query sh.Script = `addresses=$(ip -o addr show)`

// networkFiles holds the static addresses of ifupdown, netplan, networkd and
// NetworkManager.
const networkFiles = "/etc/network /etc/netplan /etc/systemd/network /etc/NetworkManager/system-connections /etc/sysconfig/network-scripts"

func (Gone) String() string { return "no former VIP is left" }

// Probe prints the place of each former VIP.
func (g Gone) Probe() sh.Script { return Query + " || exit\n" + g.answer("exit") }

// Question implements [tasks.Questioner].
func (g Gone) Question() tasks.Question {
	return tasks.Question{Probe: g.Probe(), Query: Query, Answer: g.answer("return")}
}

func (g Gone) answer(leave sh.Script) sh.Script {
	wanted := "|"
	for _, a := range g.VIPs {
		wanted += a.VIP.String() + " " + a.NIC + "|"
	}
	return "wanted=" + sh.Word(wanted) + " own=" + sh.Word(g.Own.String()) + ` history= nl='
'
while IFS=' ' read -r index nic family address rest; do
	case " $rest " in *' dynamic '*) continue ;; *' scope global '*) ;; *) continue ;; esac
	case $wanted in *"|$address $nic|"*) continue ;; esac
	[ "${address%/*}" != "$own" ] || continue
	[ -n "$history" ] || history=$nl$(
` + sh.Group(g.History) + `
)$nl || ` + leave + ` 1
	case $history in
	*"${nl}is $address $nic$nl"*|*"${nl}foreign ${address%/*}$nl"*) ;;
	*"${nl}was $address $nic$nl"*) grep -rhswF -e "${address%/*}" ` + networkFiles + ` | grep -Eqv '^[[:space:]]*(#|dns-|gateway)' || echo "$address $nic" ;;
	esac
done <<ADDRESSES
$addresses
ADDRESSES`
}

// Plan deletes the addresses.
func (Gone) Plan(got string) (c tasks.Change, err error) {
	for line := range strings.Lines(got) {
		shown, nic, _ := strings.Cut(strings.TrimSpace(line), " ")
		address, err := netip.ParsePrefix(shown)
		if err != nil || nic == "" {
			return tasks.Change{}, fmt.Errorf("the probe printed %q", line)
		}
		c.Differ(shown+" on "+nic, "present", "absent", remove(address, nic))
	}
	return c, nil
}

// remove tolerates a daemon that is faster. Without promote_secondaries, the kernel
// would delete the new VIP of an IPv4 subnet together with the old one.
func remove(address netip.Prefix, nic string) sh.Script {
	script := sh.Cmd("ip", "addr", "del", address.String(), "dev", nic) + ` || ! ` + sh.Cmd("ip", "-o", "addr", "show", "dev", nic) + " | " + sh.Cmd("grep", "-qF", " "+address.String()+" ")
	if address.Addr().Is6() {
		return script
	}
	return "promote=" + sh.Word("/proc/sys/net/ipv4/conf/"+nic+"/promote_secondaries") + `
if [ -w "$promote" ] && was=$(cat "$promote"); then
	echo 1 >"$promote"
	trap 'echo "$was" >"$promote"' EXIT
fi
` + script
}

// Sample simulates a node without a former VIP.
func (Gone) Sample() (before, after string) { return "", "" }
