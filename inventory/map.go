package inventory

import "slices"

// Map returns a copy of the inventory with f applied to each host, typically to change
// its connection. f must preserve names, groups and variables; this is not checked. A
// later [Inventory.WithExtra] starts from the original hosts.
func (inv *Inventory) Map(f func(Host) Host) *Inventory {
	mapped := *inv
	mapped.hosts = slices.Clone(inv.hosts)
	for i, h := range mapped.hosts {
		mapped.hosts[i] = f(h)
	}
	return &mapped
}
