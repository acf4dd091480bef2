package inventory

import (
	"slices"
)

// Inventory is an immutable set of hosts, safe for concurrent use. Callers must not
// modify the values that its methods return.
type Inventory struct {
	dir      string
	tree     groupTree
	declared []Host // before their variables are applied
	hosts    []Host
	byName   map[string]int // index into hosts
	secrets  *keeper
	chosen   *choice // set in the inventory of a [Variant]
}

// New returns an inventory of the given hosts, in order. Variables apply as they do in a
// file: ansible_user in Vars overrides Connection.User. It returns a [*multierror.Error]
// for empty or duplicate names and anything that [Load] rejects.
//
// If any host comes from [Parse], the whole inventory has no access to the control node.
func New(hosts ...Host) (*Inventory, error) {
	declared, secrets := slices.Clone(hosts), newKeeper(Sources{})
	secrets.confined = slices.ContainsFunc(hosts, func(h Host) bool { return h.secrets != nil && h.secrets.confined })
	for i := range declared {
		declared[i].Vars = declared[i].Vars.named()
	}
	return assemble("", newGroupTree(hosts), declared, nil, secrets)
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
		e.Nearest = nearest(name, inv.Groups())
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
