package cib

import (
	"slices"
	"strings"
)

// pruned returns the IDs of the live objects that [Configuration.Prune] removes.
func (c Configuration) pruned(live *node) (ids []string) {
	if c.Prune == "" {
		return nil
	}
	m := &merger{ids: map[string]*node{}}
	m.index(live)
	for id, n := range m.ids {
		stale := func(attribute string) bool {
			id, _ := n.get(attribute)
			return strings.HasPrefix(id, c.Prune) && !c.declares(id)
		}
		switch n.name {
		case "primitive", "rsc_colocation", "rsc_order", "rsc_location":
			if !slices.Contains(c.Absent, id) && slices.ContainsFunc([]string{"id", "rsc", "with-rsc", "first", "then"}, stale) {
				ids = append(ids, id)
			}
		}
	}
	slices.Sort(ids)
	return ids
}

// declares reports whether c has a primitive or constraint with the ID.
func (c Configuration) declares(id string) bool {
	return slices.ContainsFunc(c.Primitives, func(p Primitive) bool { return p.ID == id }) ||
		slices.ContainsFunc(c.Colocations, func(l Colocation) bool { return l.ID == id }) ||
		slices.ContainsFunc(c.Orders, func(o Order) bool { return o.ID == id }) ||
		slices.ContainsFunc(c.Locations, func(l Location) bool { return l.ID == id })
}
