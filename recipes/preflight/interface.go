package preflight

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/leftover"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/link"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Interface checks that a network interface exists, has the host's address, and is
// in the VIPs' network. It is read-only; Plan returns a [*NoInterfaceError], a
// [*WithoutError] or an [*OutsideError] on failure. An interface that is down may
// have lost its addresses, so it is rejected only for having the wrong ones.
type Interface struct {
	Name string
	Own  netip.Addr     // the host's address on this interface; not checked if zero
	VIPs []netip.Prefix // all of one IP version; each must be within one of the interface's networks

	// Foreign lists VIPs in networks in which the interface needs no address. They
	// are rejected only if their network is on another interface instead.
	Foreign []netip.Prefix

	Anywhere netip.Addr // an address that the host must have on any interface; not checked if zero
}

var (
	_ tasks.Task    = Interface{}
	_ tasks.Sampler = Interface{}
)

// NoInterfaceError reports a missing interface, and lists the existing ones.
type NoInterfaceError struct {
	Name string
	Has  []string // in the kernel's order, without the loopback interface
}

func (e *NoInterfaceError) Error() string {
	return fmt.Sprintf("there is no interface %s; the host has %s", e.Name, list(e.Has, "only lo"))
}

// WithoutError reports that an interface lacks the host's address.
type WithoutError struct {
	Name string
	Own  netip.Addr
	Has  []netip.Prefix // what the interface has of that IP version, as ip(8) shows it
	On   string         // the interface that has the address, or ""
}

func (e *WithoutError) Error() string {
	where := "no interface of the host has it"
	if e.On != "" {
		where = e.On + " has it"
	}
	return fmt.Sprintf("the interface %s has %s, want the host's hrun_address %v: %s", e.Name, list(e.Has, "no address"), e.Own, where)
}

// Hint names the parameters for the interface that has the address, if any does.
func (e *WithoutError) Hint() string {
	if e.On == "" {
		return ""
	}
	return fmt.Sprintf("set nic: %s; or with vrrp, to keep the VIP on a separate interface, set peer_nic: %[1]s", e.On)
}

// OutsideError reports that a VIP is outside all networks of an interface. That
// includes a shorter prefix, which would make remote hosts appear to be on the
// link.
type OutsideError struct {
	Name string
	VIP  netip.Prefix
	Has  []netip.Prefix // what the interface has of that IP version, as ip(8) shows it
}

func (e *OutsideError) Error() string {
	return fmt.Sprintf("the VIP %v is outside the network of the interface %s, which has %s", e.VIP, e.Name, list(e.Has, "no address"))
}

// list joins values, or returns the placeholder if there are none.
func list[T any](values []T, none string) string {
	if len(values) == 0 {
		return none
	}
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(values), "[]"), " ", ", ")
}

// What the kernel, keepalived.conf(5) and resource agents all accept.
var interfaceName = lazyregexp.New(`^[A-Za-z0-9_][A-Za-z0-9_.-]{0,14}$`)

// Validate rejects an invalid interface name.
func (i Interface) Validate() error {
	if !interfaceName().MatchString(i.Name) {
		return fmt.Errorf("%q is not the name of an interface", i.Name)
	}
	return nil
}

func (i Interface) String() string { return "interface " + i.Name }

// Probe prints the names of all interfaces, from proc_pid_net(5): in contrast
// to sysfs that is always of the namespace that the shell is in. Then it prints
// all addresses, each after the name of its interface, and ":down" if the interface
// is. The first line only tells the probes
// of several interfaces apart on a simulated host.
func (i Interface) Probe() sh.Script {
	return ": " + sh.Word(i.Name) + "\n" + leftover.Query + " || exit 2\n" + i.answer()
}

func (i Interface) answer() sh.Script {
	return `{
	read -r head && read -r head || exit 2
	while IFS=': ' read -r name rest; do printf '%s\n' "$name"; done
} </proc/net/dev
while read -r index name family address rest; do
	case $family in inet|inet6) printf '%s %s\n' "$name" "$address" ;; esac
done <<SHOWN
$addresses
SHOWN
if ` + link.IsDown(i.Name) + `; then echo :down; fi`
}

// Question implements [tasks.Questioner]: the probe needs no shell of its own.
func (i Interface) Question() tasks.Question {
	return tasks.Question{Probe: i.Probe(), Query: leftover.Query, Answer: i.answer()}
}

// Plan fails unless the host has a suitable interface.
func (i Interface) Plan(got string) (c tasks.Change, err error) {
	if err := i.Validate(); err != nil {
		return c, err
	}
	got, down := strings.CutSuffix(got, ":down\n")
	var names []string
	var has []netip.Prefix
	on := ""
	var all []assigned
	for line := range strings.Lines(got) {
		name, shown, isAddress := strings.Cut(strings.TrimSpace(line), " ")
		if !isAddress {
			names = append(names, name)
			continue
		}
		address, err := prefix(shown)
		if err != nil {
			return c, fmt.Errorf("the probe printed %q: %w", line, err)
		}
		if !i.isVIP(address.Addr()) {
			all = append(all, assigned{name, address})
		}
		if address.Addr() == i.Own {
			on = name
		}
		if name == i.Name && i.sameVersion(address.Addr()) && !i.isVIP(address.Addr()) {
			has = append(has, address)
		}
	}
	switch {
	case len(names) == 0:
		return c, errors.New("the probe printed no interface at all")
	case !slices.Contains(names, i.Name):
		return c, &NoInterfaceError{Name: i.Name, Has: slices.DeleteFunc(names, func(name string) bool { return name == "lo" })}
	case down && on == "" && !slices.ContainsFunc(has, func(p netip.Prefix) bool { return !p.Addr().IsLinkLocalUnicast() }):
		return c, i.checkOthers(all)
	case i.Own.IsValid() && on != i.Name:
		return c, &WithoutError{Name: i.Name, Own: i.Own, Has: has, On: on}
	}
	for _, vip := range i.VIPs {
		if !slices.ContainsFunc(has, func(own netip.Prefix) bool { return own.Contains(vip.Addr()) && own.Bits() <= vip.Bits() }) {
			return c, &OutsideError{Name: i.Name, VIP: vip, Has: has}
		}
	}
	return c, i.checkOthers(all)
}

// assigned is one of the host's own addresses.
type assigned struct {
	nic     string
	address netip.Prefix
}

// checkOthers checks Foreign and Anywhere, which depend on the other interfaces.
func (i Interface) checkOthers(all []assigned) error {
	if i.Anywhere.IsValid() && !slices.ContainsFunc(all, func(a assigned) bool { return a.address.Addr() == i.Anywhere }) {
		return fmt.Errorf("no interface has the host's hrun_address %v", i.Anywhere)
	}
	for _, vip := range i.Foreign {
		var on []string
		for _, a := range all {
			if a.address.Contains(vip.Addr()) {
				on = append(on, a.nic)
			}
		}
		if len(on) > 0 && !slices.Contains(on, i.Name) {
			return fmt.Errorf("the network of the VIP %v is on the interface %s, not on %s: correct its nic", vip, on[0], i.Name)
		}
	}
	return nil
}

// sameVersion reports whether an address is of the IP version that is asked for.
func (i Interface) sameVersion(address netip.Addr) bool {
	return len(i.VIPs) == 0 || address.Is4() == i.VIPs[0].Addr().Is4()
}

// isVIP reports whether an address can move, so that its network does not count as
// the interface's own.
func (i Interface) isVIP(address netip.Addr) bool {
	return slices.ContainsFunc(slices.Concat(i.VIPs, i.Foreign), func(vip netip.Prefix) bool { return vip.Addr() == address })
}

// prefix reads an address as ip(8) shows it: without a length where it is that
// of one end of a link.
func prefix(shown string) (netip.Prefix, error) {
	if strings.Contains(shown, "/") {
		return netip.ParsePrefix(shown)
	}
	address, err := netip.ParseAddr(shown)
	return netip.PrefixFrom(address, address.BitLen()), err
}

// Sample simulates an interface whose network contains every address.
func (i Interface) Sample() (before, after string) {
	has := "lo\n" + i.Name + "\n" + i.Name + " 0.0.0.0/0\n" + i.Name + " ::/0\n"
	if own := cmp.Or(i.Own, i.Anywhere); own.IsValid() {
		has += i.Name + " " + own.String() + "\n"
	}
	return has, has
}
