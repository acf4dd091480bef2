// Package inventory describes hosts: their groups, connections and variables. It reads
// Ansible's INI and YAML inventories, including group_vars and host_vars.
//
// It deliberately differs from Ansible in these ways:
//   - The precedence of a group variable depends only on the group, not on the
//     file: group_vars/all does not override [web:vars].
//   - Values under [group:vars] are strings, as Ansible documents. Only enclosing
//     quotes and a comment after a Python literal are removed.
//   - Problems that Ansible only warns about are errors, such as an unknown group
//     key, or conflicting definitions of a host in one file.
//   - YAML dates and times remain strings.
//   - Templates cannot use facts, and only the common filters, tests and lookups.
//     Anything else is an error when the value is used.
//   - There is no implicit localhost.
//
// [Sources.Warn] is called if the first difference affects a value.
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

	file    string  // the inventory that first names it; empty if none
	parts   Vars    // the dotted assignments to variables that only other hosts have
	secrets *keeper // nil if it belongs to no inventory
	unfit   []unfit // unsupported connection settings; see [Host.WithPasswords]
}
