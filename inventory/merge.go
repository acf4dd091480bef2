package inventory

import (
	"cmp"
	"slices"
)

// declared returns the hosts with their groups and variables merged: all <
// parent group < child group < host. It consumes the hosts' layers.
func (d *draft) declared() []Host {
	depths, merge := d.depths(), d.secrets.from.Config.merge
	precedence := d.newPrecedence()
	direct := map[string][]string{}
	owners := map[string]*owner{"": {used: d.secrets.used}}
	for _, name := range d.order {
		owners[name] = &owner{group: name, used: d.secrets.used}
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
		precedence.warn(h, ordered)
		for _, g := range ordered {
			d.groups[g].inline.addTo(vars, merge, owners[g])
			d.groups[g].files.addTo(vars, merge, owners[g])
		}
		for _, g := range ordered {
			d.groups[g].play.addTo(vars, merge, owners[g])
		}
		h.inline.addTo(vars, merge, owners[""])
		h.files.addTo(vars, merge, owners[""])
		h.inline, h.files = nil, nil // so that a large inventory is not in memory twice

		groups = slices.DeleteFunc(groups, func(g string) bool { return g == ungrouped })
		hosts = append(hosts, Host{Name: name, Groups: groups, Vars: vars, file: h.file})
	}
	return hosts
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
