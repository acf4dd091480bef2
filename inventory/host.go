package inventory

import "net/netip"

// Host is a machine with its groups, connection settings and variables.
type Host struct {
	Name   string   // unique; what patterns match and known_hosts is keyed by
	Groups []string // direct and inherited groups, sorted, without "all" and "ungrouped"

	Connection Connection

	// Address is the host's own address, with prefix, on the network that it
	// shares with its peers (variable hrun_address). Invalid if not given.
	Address netip.Prefix

	Vars Vars // every variable, after merging

	file        string               // the inventory that first names it; empty if none
	parts       Vars                 // the dotted assignments to variables that only other hosts have
	env         *environment         // nil if it belongs to no inventory
	unanswered  error                // of a vars plugin, for a host that is not listed
	unsupported []unsupportedSetting // unsupported connection settings; see [Host.WithPasswords]
}
