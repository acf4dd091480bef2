package hapx

import (
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/corosync"
	"github.com/hrun-dev/hrun/tasks"
)

// member is corosync's role, with pacemaker restarting after it.
func (r Recipe) member(inv *inventory.Inventory, rolling *recipes.Rolling) corosync.Member {
	m := r.Corosync
	m.Cluster, m.Key, m.Rolling, m.Then = r.Cluster, r.AuthKey, rolling, []string{"pacemaker"}
	ids := r.IDs(inv)
	nodes, _, _ := r.Nodes(inv) // Build has said what is wrong with the group
	for _, n := range nodes {
		m.Nodes = append(m.Nodes, corosync.Node{Name: n.Name, ID: ids[n.Name], Address: n.Address.Addr()})
	}
	m.Maintenance, m.Device = r.maintenance(nodes), r.quorumDevice(inv)
	return m
}

// only returns a role with one task.
func only(t tasks.Task) recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(t)
		return nil
	})
}

// majority reports whether only one partition can be quorate. With two_node, both
// are.
func (r Recipe) majority(nodes int) bool {
	return nodes > 2 || r.Arbiter != "" || r.Corosync.TwoNode != nil && !*r.Corosync.TwoNode
}
