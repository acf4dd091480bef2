// Package link moves VIPs off network interfaces that are down or have no carrier,
// and off nodes that reach no backend server. It also reports such interfaces.
package link

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Of returns the interfaces of the VIPs in order, each once.
func Of(vips []vip.Address) (nics []string) {
	for _, a := range vips {
		if a.NIC != "" && !slices.Contains(nics, a.NIC) {
			nics = append(nics, a.NIC)
		}
	}
	return nics
}

// IsDown returns a condition for a shell's "if": the interface exists, and cannot
// carry traffic. Drivers that report no carrier have the state "unknown".
func IsDown(nic string) sh.Script {
	return `{ { read -r operstate <` + sh.Word("/sys/class/net/"+nic+"/operstate") + `; } 2>/dev/null && case $operstate in up|unknown) false ;; esac; }`
}

// Show returns a script that prints a line for each interface that cannot carry
// traffic; see [Parse]. It starts no process. Bit 0 of the flags is IFF_UP.
func Show(nics ...string) sh.Script {
	var words sh.Script
	for _, nic := range nics {
		words += " " + sh.Word(nic)
	}
	return ShowWords(words)
}

// ShowWords is like [Show], for names that the shell expands.
func ShowWords(words sh.Script) sh.Script {
	return `for nic in ` + words + `; do
	{ read -r operstate <"/sys/class/net/$nic/operstate"; } 2>/dev/null || { echo "link $nic missing"; continue; }
	case $operstate in up|unknown) continue ;; esac
	disabled=
	set +f
	for device in "/sys/class/net/$nic"/lower_* "/sys/class/net/$nic"; do
		{ read -r flags <"$device/flags"; } 2>/dev/null && [ $((flags & 1)) = 0 ] || continue
		disabled=${device##*/} disabled=${disabled#lower_}
		break
	done
	echo "link $nic down $disabled"
done
`
}

// Down is an interface that cannot carry traffic.
type Down struct {
	Host, NIC string
	Missing   bool
	Disabled  string // NIC or its parent, if that is administratively down; otherwise the carrier is lost
}

// Parse returns the interfaces in a host's output of [Show], ignoring other lines.
func Parse(host, printed string) (all []Down) {
	for line := range strings.Lines(printed) {
		if f := strings.Fields(line); len(f) >= 3 && f[0] == "link" {
			all = append(all, Down{Host: host, NIC: f[1], Missing: f[2] == "missing", Disabled: strings.Join(f[3:], "")})
		}
	}
	return all
}

func (d Down) String() string {
	what := d.NIC + " is down on " + d.Host
	switch {
	case d.Missing:
		return what + ": there is no such interface"
	case d.Disabled == "":
		return what + ": it has no carrier"
	case d.Disabled != d.NIC:
		return what + ", as is its parent " + d.Disabled
	}
	return what
}

// Remedy returns the step that brings the interface back.
func (d Down) Remedy() string {
	switch {
	case d.Missing:
		return fmt.Sprintf("restore the interface %s in the network configuration of %s", d.NIC, d.Host)
	case d.Disabled == "":
		return fmt.Sprintf("check the cable and the switch port of %s on %s", d.NIC, d.Host)
	}
	return fmt.Sprintf("on %s, run: ip link set %s up", d.Host, d.Disabled)
}

// Error reports interfaces that are down.
type Error []Down

func (e Error) Error() string { return e.join(Down.String, "; ") }

// Hint returns the remedies, one per line.
func (e Error) Hint() string { return e.join(Down.Remedy, "\n") }

func (e Error) join(text func(Down) string, between string) string {
	var all []string
	for _, d := range e {
		all = append(all, text(d))
	}
	return strings.Join(slices.Compact(all), between)
}
