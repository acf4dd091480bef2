package corosync

import (
	"fmt"
	"net/netip"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Link is an additional network path between the nodes, also called a ring.
// corosync uses it while the links before it are down.
type Link struct {
	Addresses map[string]netip.Addr // each node's address on this link, by name; required, and all of one IP version
	Port      int                   // UDP port; default: corosync's port plus the link's position, so 5406 for the first
}

// maxLinks is knet's limit, which includes the link of the nodes' main addresses.
const maxLinks = 8

// assigned checks that the host has its address on a link. corosync would
// otherwise fail to come back from the restart that adds the link.
type assigned struct{ Address netip.Addr }

var _ tasks.Task = assigned{}

func (a assigned) String() string { return "link address " + a.Address.String() }

// Probe prints "present" or "absent".
func (a assigned) Probe() sh.Script {
	return `found=$(` + sh.Cmd("ip", "-o", "address", "show", "to", a.Address.String()) + `) || exit
if [ -n "$found" ]; then echo present; else echo absent; fi`
}

// Plan changes nothing.
func (a assigned) Plan(got string) (c tasks.Change, err error) {
	if got != "present\n" {
		err = fmt.Errorf("no interface has the address %v: configure it first, or correct corosync's links", a.Address)
	}
	return c, err
}

// Sample is a host with the address.
func (assigned) Sample() (before, after string) { return "present\n", "present\n" }
