package inventory

import (
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/internal/value/source"
)

// Inventory is an immutable set of hosts, safe for concurrent use. Callers must not
// modify the values that its methods return.
type Inventory struct {
	dir      string
	tree     groupTree
	declared []Host // before their variables are applied
	hosts    []Host
	byName   map[string]int // index into hosts
	env      *environment
	chosen   *choice           // set in the inventory of a [Variant]
	maps     []func(Host) Host // what [Inventory.Map] has applied, for the hosts that a playbook adds

	//lint:ignore U1000 package secret calls its unexported method
	hook

	//lint:ignore U1000 package decode calls its unexported method
	ledger
}

// ledger has what has been decoded from the inventory.
type ledger = decode.Hook

// hook has the set that [Inventory.Secrets] copies.
type hook = secret.Hook

// New returns an inventory of the given hosts, in order. Variables apply as they do in a
// file: ansible_user in Vars overrides Connection.User. It returns a [*multierror.Error]
// for empty or duplicate names and anything that [Load] rejects.
//
// If any host comes from [Parse], the whole inventory has no access to the control node.
func New(hosts ...Host) (*Inventory, error) {
	declared, env := slices.Clone(hosts), newEnvironment(Sources{})
	env.Confined = slices.ContainsFunc(hosts, func(h Host) bool { return h.env != nil && h.env.Confined })
	for i := range declared {
		declared[i].Vars = declared[i].Vars.named()
	}
	return assemble("", newGroupTree(hosts), declared, nil, env)
}

// Hosts returns all hosts in file order.
func (inv *Inventory) Hosts() []Host { return slices.Clone(inv.hosts) }

// Host returns the named host and whether it exists.
func (inv *Inventory) Host(name string) (Host, bool) {
	i, ok := inv.byName[name]
	if !ok {
		return Host{}, false
	}
	return inv.hosts[i], true
}

// Group returns a group's direct members in file order, followed by those of its
// children. "all" has every host, and "ungrouped" those without a group. It returns an
// [*EmptyGroupError] if the group is missing or empty.
func (inv *Inventory) Group(name string) ([]Host, error) {
	hosts, exists := inv.group(name)
	if len(hosts) > 0 {
		return hosts, nil
	}
	e := &EmptyGroupError{Group: name, Exists: exists}
	if !exists {
		e.Nearest = spelling.Nearest(name, inv.Groups())
	}
	return nil, e
}

// Groups returns the group names in file order, without "all" and "ungrouped".
func (inv *Inventory) Groups() []string { return slices.Clone(inv.tree.names) }

// Members returns the names of a group's direct members in file order. "all" has none,
// because hosts without a group belong to "ungrouped".
func (inv *Inventory) Members(group string) []string {
	if group != ungrouped {
		return slices.Clone(inv.tree.hosts[group])
	}
	hosts, _ := inv.group(ungrouped)
	return namesOf(hosts)
}

// Children returns the names of a group's direct children in file order. The children of
// "all" are the top-level groups, without "ungrouped".
func (inv *Inventory) Children(group string) []string {
	if group != all {
		return slices.Clone(inv.tree.children[group])
	}
	held := map[string]bool{}
	for _, children := range inv.tree.children {
		for _, child := range children {
			held[child] = true
		}
	}
	return slices.DeleteFunc(inv.Groups(), func(name string) bool { return held[name] })
}

// Dir returns the directory of the first inventory, which is the directory
// itself if one was given to [Load]; "" if there was no file.
func (inv *Inventory) Dir() string { return inv.dir }

// group returns the hosts of a group and whether it exists.
func (inv *Inventory) group(name string) ([]Host, bool) {
	var hosts []Host
	_, exists := inv.tree.hosts[name]
	switch {
	case name == all:
		return inv.Hosts(), true
	case name == ungrouped:
		for _, h := range inv.hosts {
			if len(h.Groups) == 0 {
				hosts = append(hosts, h)
			}
		}
		return hosts, true
	case !exists:
		return nil, false
	}
	for _, member := range inv.tree.members(name) {
		hosts = append(hosts, inv.hosts[inv.byName[member]])
	}
	return hosts, true
}

// names returns the names of all hosts.
func (inv *Inventory) names() []string {
	names := make([]string, len(inv.hosts))
	for i, h := range inv.hosts {
		names[i] = h.Name
	}
	return names
}

// Map returns a copy of the inventory with f applied to each host, typically to change
// its connection. f must preserve names, groups and variables; this is not checked. A
// later [Inventory.WithExtra] starts from the original hosts. A playbook calls f again,
// from any goroutine, for the hosts that it adds or connects to in another way.
func (inv *Inventory) Map(f func(Host) Host) *Inventory {
	mapped := *inv
	mapped.hosts, mapped.maps = mapHosts(inv.hosts, f), append(slices.Clip(inv.maps), f)
	return &mapped
}

// mapHosts returns what f makes of each host. It copies them one by one: a copy of the whole slice
// cannot be interrupted, and the garbage collector would spin until it ends.
func mapHosts(hosts []Host, f func(Host) Host) []Host {
	if len(hosts) == 0 {
		return slices.Clone(hosts)
	}
	mapped := make([]Host, len(hosts))
	for i := range hosts {
		mapped[i] = f(hosts[i])
	}
	return mapped
}

// ReadFile reads a control node file for a recipe parameter, up to 16 MiB. It waits for
// a FIFO until the run ends. A relative path is resolved against the working directory,
// so join paths from parameters with [Inventory.Dir] first.
func (inv *Inventory) ReadFile(path string) ([]byte, error) {
	if inv.env.Confined {
		return nil, fmt.Errorf("%s: %w", path, source.ErrConfined)
	}
	return input.File(inv.env.Context(), path, input.UserData)
}
