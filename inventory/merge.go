package inventory

import (
	"cmp"
	"slices"

	"github.com/hrun-dev/hrun/internal/value"
)

// declared returns the hosts with their groups and variables merged, in the order that the
// package comment gives. It consumes the hosts' layers.
func (d *draft) declared() []Host {
	depths, merge := d.depths(), d.env.from.Config.defaults.Merge
	precedence := d.newPrecedence()
	d.env.origin.disputed = map[string]value.Layer{}
	direct := make(map[string][]string, len(d.hosts))
	owners := map[string]*owner{"": {used: d.env.used}}
	for _, name := range d.order {
		owners[name] = &owner{group: name, used: d.env.used}
		for _, h := range d.groups[name].hosts {
			direct[h] = append(direct[h], name)
		}
	}
	hosts := make([]Host, 0, len(d.hostOrder))
	for _, name := range d.hostOrder {
		if d.canceled() {
			break
		}
		groups := slices.Clone(direct[name])
		for _, g := range direct[name] {
			groups = append(groups, d.ancestors(g)...)
		}
		slices.Sort(groups)
		groups = slices.Compact(groups)
		if len(groups) == 0 {
			groups = []string{ungrouped}
		}

		h := d.hosts[name]
		vars := make(Vars, len(h.inline))
		ordered := d.weakestFirst(groups, depths)
		if precedence.matters(ordered) {
			precedence.warn(h, ordered)
			d.env.origin.disputed[name] = slices.Concat(h.inline, h.files)
		}
		d.addGroups(vars, ordered, owners)
		vars.add(h.inline, merge, owners[""])
		vars.add(h.files, merge, owners[""])
		h.inline, h.files = nil, nil // so that a large inventory is not in memory twice

		groups = slices.DeleteFunc(groups, func(g string) bool { return g == ungrouped })
		hosts = append(hosts, Host{Name: name, Groups: groups, Vars: vars, file: h.file})
	}
	return hosts
}

// addGroups sets the variables of groups, given in order of increasing precedence.
func (d *draft) addGroups(vars Vars, ordered []string, owners map[string]*owner) {
	merge := d.env.from.Config.defaults.Merge
	for _, g := range ordered {
		vars.add(d.groups[g].inline, merge, owners[g])
		vars.add(d.groups[g].files, merge, owners[g])
	}
	for _, g := range ordered {
		vars.add(d.groups[g].play, merge, owners[g])
	}
}

// addGroupsAsAnsible is like addGroups, but all group_vars override all groups of the inventory.
func (d *draft) addGroupsAsAnsible(vars Vars, ordered []string, owners map[string]*owner) {
	merge := d.env.from.Config.defaults.Merge
	for _, g := range ordered {
		vars.add(d.groups[g].inline, merge, owners[g])
	}
	for _, g := range ordered {
		vars.add(d.groups[g].files, merge, owners[g])
	}
	for _, g := range ordered {
		vars.add(d.groups[g].play, merge, owners[g])
	}
}

// weakestFirst orders "all" and the groups of a host by depth, then by
// ansible_group_priority, then by name.
func (d *draft) weakestFirst(groups []string, depths map[string]int) []string {
	ordered := slices.SortedFunc(slices.Values(groups), func(a, b string) int {
		return cmp.Or(
			cmp.Compare(depths[a], depths[b]),
			cmp.Compare(d.groups[a].priority, d.groups[b].priority),
			cmp.Compare(a, b))
	})
	return append([]string{all}, ordered...)
}

// depths returns the length of the longest path from "all" to each group.
func (d *draft) depths() map[string]int {
	depths := map[string]int{all: 0}
	var depth func(string) int
	depth = func(name string) int {
		if known, ok := depths[name]; ok {
			return known
		}
		deepest := 0
		for _, p := range d.groups[name].parents {
			deepest = max(deepest, depth(p))
		}
		depths[name] = deepest + 1
		return deepest + 1
	}
	for name := range d.groups {
		depth(name)
	}
	return depths
}

// tree returns the groups but "all" and "ungrouped", in the order of the files.
func (d *draft) tree() groupTree {
	t := groupTree{hosts: map[string][]string{}, children: map[string][]string{}, seen: d.seen}
	for _, name := range d.order {
		if name == all || name == ungrouped {
			continue
		}
		t.names = append(t.names, name)
		t.hosts[name] = d.groups[name].hosts
		t.children[name] = d.groups[name].children
	}
	return t
}

// add sets the variables of a layer. With merge, mappings are merged rather than replaced.
func (v Vars) add(l value.Layer, merge bool, from *owner) {
	var last value.Place
	source := ""
	for _, e := range l {
		if e.Key == "ansible_group_priority" {
			continue
		}
		if e.Value.Place != last {
			last, source = e.Value.Place, e.Value.Place.String()
		}
		added := Value{Source: source, name: e.Key, node: e.Value, owner: from}
		if merge {
			added.mergeInto(v[e.Key].node)
		}
		v.override(added)
	}
}

// mergeInto applies hash_behaviour = merge to the value and a weaker one.
func (v *Value) mergeInto(weaker value.Node) {
	if v.unmerged == nil && weaker.Kind != value.Null {
		v.unmerged = new(v.node)
	}
	v.node = value.Merge(weaker, v.node)
}

// override sets a variable, and remembers the value that it had.
func (v Vars) override(value Value) {
	if old, ok := v[value.name]; ok {
		value.overridden = new(old)
	}
	v[value.name] = value
}
