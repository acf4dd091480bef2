package corosync

import "net/netip"

// Link is an additional network path between the nodes, also called a ring.
// corosync uses it while the links before it are down.
type Link struct {
	Addresses map[string]netip.Addr // each node's address on this link, by name; required, and all of one IP version
	Port      int                   // UDP port; default: corosync's port plus the link's position, so 5406 for the first
}

// maxLinks is knet's limit, which includes the link of the nodes' main addresses.
const maxLinks = 8
