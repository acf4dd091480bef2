package inventory

import "slices"

// ungrouped is the group of hosts that are in no other group.
const ungrouped = "ungrouped"

// groupTree is the groups of an inventory, without "all" and ungrouped.
type groupTree struct {
	names    []string            // in the order of the files
	hosts    map[string][]string // direct members, in file order
	children map[string][]string
	seen     appearance
}

// newGroupTree returns the groups that the hosts name, without nesting.
func newGroupTree(hosts []Host) groupTree {
	t := groupTree{hosts: map[string][]string{}, children: map[string][]string{}}
	for _, h := range hosts {
		for _, g := range h.Groups {
			if t.hosts[g] == nil {
				t.names = append(t.names, g)
			}
			t.hosts[g] = append(t.hosts[g], h.Name)
		}
	}
	slices.Sort(t.names)
	return t
}

// members returns the hosts of a group: its own, then those of its children,
// then those of their children, each host once.
func (t groupTree) members(group string) []string {
	var found []string
	queue, seen := []string{group}, map[string]bool{group: true}
	for i := 0; i < len(queue); i++ {
		found = append(found, t.hosts[queue[i]]...)
		for _, c := range t.children[queue[i]] {
			if !seen[c] {
				seen[c] = true
				queue = append(queue, c)
			}
		}
	}
	return unique(found)
}

// unique removes duplicates, keeping the first occurrence.
func unique(names []string) []string {
	once := slices.Grow([]string(nil), len(names))
	seen := make(map[string]bool, len(names))
	for _, name := range names {
		if !seen[name] {
			seen[name] = true
			once = append(once, name)
		}
	}
	return slices.Clip(once)
}
