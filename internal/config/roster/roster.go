// Package roster is the interface between an inventory and a playbook, which sees variables
// as they are written and may add hosts and groups. Package inventory implements it.
package roster

import (
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/source"
)

// Roster is the hosts and groups of one run. H is inventory.Host. It is safe for concurrent
// use. What it returns is never modified: a host that changes is replaced.
type Roster[H any] interface {
	// Resolver reads from the control node, unless the inventory is confined.
	Resolver() *source.Resolver

	// Config returns the path of ansible.cfg, which may be empty, and its settings.
	Config() (string, ansiblecfg.Defaults)

	// Match returns the hosts of a pattern in Ansible's order, and the parts of the pattern
	// that name nothing.
	Match(pattern string) (hosts, unmatched []string, err error)

	// Host returns a host, and whether it is listed or has been added. Any other name is a
	// host without groups, or else the implicit localhost. The host "" has only the extra
	// variables.
	Host(name string) (*H, bool)

	// Names returns the names of the hosts that are listed or have been added.
	Names() []any

	// Groups returns the names of the groups, with "all" and "ungrouped".
	Groups() []any

	// Members returns the names of a group's hosts, and whether it exists.
	Members(group string) ([]any, bool)

	// Add adds a host, or gives groups and variables to one that exists.
	Add(name string, groups []string, vars value.Layer) (changed bool, err error)

	// Group adds a host to a group, and that group to its parents.
	Group(host, group string, parents []string) (changed bool, err error)

	// Snapshot returns a copy that later calls of Add, Group and Reload leave alone.
	Snapshot() Roster[H]

	// Reload reads the inventory's sources again, if it has any, and repeats the calls of Add
	// and Group. A host that is gone keeps its variables, but is no longer listed.
	Reload() error

	// Sources returns the absolute paths, and the lists of hosts, that the inventory is from.
	Sources() []string

	// Variable returns a variable of a host. Its place says whether it is from -e.
	Variable(h *H, name string) (value.Node, bool)

	// Fault returns why a host that is not listed lacks its variables, or nil.
	Fault(h *H) error

	// MissingPlugin returns an error if the variables lack those of a vars plugin that is not installed.
	MissingPlugin() error

	// Written is like Variable, but does not count as a use.
	Written(h *H, name string) value.Node

	// Definitions returns a variable of a host, followed by the values that it overrides.
	Definitions(h *H, name string) []Definition

	// Disputed returns the names of the variables that have another value for Go recipes.
	Disputed(host string) []string

	// GroupVars returns the variables of the groups whose names match a pattern of [path.Match],
	// also of those that only exist in group_vars, and those of their ancestors.
	GroupVars(pattern string) (map[string]value.Layer, error)

	// File returns the inventory that names a host, or "".
	File(h *H) string

	// Settings returns the names of the variables that decide a connection.
	Settings() []string

	// Aliases returns all names of a variable, the strongest last.
	Aliases(name string) []string

	// Connect returns a host with the connection that its variables describe, after set has
	// replaced some and fallback has added those that it lacks. As in Ansible, variables
	// override the flags of the command line. It also returns the method of become.
	Connect(h *H, set, fallback value.Layer) (_ H, method string, _ error)
}

// Definition is one value of a variable.
type Definition struct {
	Node  value.Node
	Group string // empty for a host, and for -e
}

// Handle carries a roster through the public API, and offers nothing outside this module.
type Handle[H any] struct{ content *content[H] }

type content[H any] struct {
	hosts  []H
	roster func() Roster[H]
}

// Wrap returns the handle of an inventory's hosts, and of a roster that is made when it is first needed.
func Wrap[H any](hosts []H, newRoster func() Roster[H]) Handle[H] {
	return Handle[H]{&content[H]{slices.Clip(hosts), sync.OnceValue(newRoster)}}
}

// Unwrap returns the roster of a handle.
func Unwrap[H any](h Handle[H]) Roster[H] { return h.content.roster() }

// Hosts is like the method Hosts of an inventory, but makes no copy, which takes long for a large one.
// The caller must not modify the result.
func Hosts[H any](inv interface{ Roster(local H) Handle[H] }) []H {
	var local H
	return inv.Roster(local).content.hosts
}

// IsLocal reports whether a name stands for the control node if no host has it.
func IsLocal(name string) bool { return name == "localhost" || name == "127.0.0.1" || name == "::1" }
