package inventory

import (
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/jinja"
)

// ansibleOrder is the hosts and groups in Ansible's order, which templates such as
// {{ groups.web[0] }} depend on. It is also the value of the variable groups.
type ansibleOrder struct {
	hosts  []Host
	byName map[string]int
	tree   groupTree // including "all" and "ungrouped"

	members sync.Map // by group, since every host may ask for the same list
}

// appearance records the order in which Ansible meets hosts and groups.
type appearance struct {
	groups []string
	links  []link
	loose  map[string][]string // the hosts listed directly under "all" and "ungrouped"
}

// link makes a group the child of another one.
type link struct {
	parent, child string
	line          int
}

// newAnsibleOrder completes the tree with the groups that Ansible adds.
func newAnsibleOrder(inv *Inventory) *ansibleOrder {
	seen := inv.tree.seen
	t := groupTree{
		names:    unique(slices.Concat([]string{all, ungrouped}, seen.groups, inv.tree.names)),
		hosts:    map[string][]string{all: unique(seen.loose[all])},
		children: map[string][]string{all: {ungrouped}},
	}
	hasParent := map[string]bool{}
	for _, l := range seen.links {
		t.children[l.parent], hasParent[l.child] = append(t.children[l.parent], l.child), true
	}
	for _, name := range t.names[2:] {
		t.hosts[name] = inv.tree.hosts[name]
		if !hasParent[name] {
			t.children[all] = append(t.children[all], name)
		}
	}
	for name, children := range t.children {
		t.children[name] = unique(children)
	}
	t.hosts[ungrouped] = unique(slices.DeleteFunc(slices.Concat(seen.loose[ungrouped], inv.names()), func(name string) bool {
		return len(inv.hosts[inv.byName[name]].Groups) > 0
	}))
	return &ansibleOrder{hosts: inv.declared, byName: inv.byName, tree: t}
}

func (r *ansibleOrder) Keys() ([]any, error) { return anyOf(r.tree.names), nil }

func (r *ansibleOrder) Get(key any) (any, error) {
	group, _ := key.(string)
	if _, exists := r.tree.hosts[group]; !exists {
		return jinja.Undefined{}, nil
	}
	members, ok := r.members.Load(group)
	if !ok {
		members = anyOf(r.tree.members(group))
		r.members.Store(group, members)
	}
	return members, nil
}

func anyOf(names []string) []any {
	values := make([]any, len(names))
	for i, name := range names {
		values[i] = name
	}
	return values
}
