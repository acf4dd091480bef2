package instance

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/corosync"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/keepalived"
)

// CheckApart rejects nodes that also belong to another cluster in the inventory or
// the play, because each cluster would overwrite the other's configuration.
func CheckApart(p *recipes.Play, recipe, instance string, nodes []inventory.Host) error {
	for _, n := range nodes {
		other := cmp.Or(inInventory(n, recipe, instance), overlap(p.Inventory, n, recipe, instance, nodes), inPlay(p, n, recipe, instance))
		if other != "" {
			return fmt.Errorf("host %s is also a node of %s: give each cluster its own nodes, or list several VIPs under addresses", n.Name, other)
		}
	}
	return nil
}

// inInventory returns the variable of another cluster that has the node, or "".
func inInventory(n inventory.Host, recipe, instance string) string {
	for _, o := range Others(n, recipe, instance) {
		if slices.Contains(n.Groups, o.Group) {
			return o.Variable()
		}
	}
	return ""
}

// overlap returns the other unnamed cluster if it has the node, and is not an alternative
// to this one. It is one if either has all nodes of the other.
func overlap(inv *inventory.Inventory, n inventory.Host, recipe, instance string, nodes []inventory.Host) string {
	if instance != "" {
		return ""
	}
	other := map[string]string{"hapx": "vrrp", "vrrp": "hapx"}[recipe]
	for variable, host := range clusters(inv) {
		if variable != other {
			continue
		}
		group := describe(variable, host).group
		theirs, _ := inv.Group(group) // without a group, there is no cluster
		if slices.Contains(n.Groups, group) && !within(nodes, theirs) && !within(theirs, nodes) {
			return other
		}
	}
	return ""
}

func within(some, all []inventory.Host) bool {
	return !slices.ContainsFunc(some, func(h inventory.Host) bool {
		return !slices.ContainsFunc(all, func(k inventory.Host) bool { return k.Name == h.Name })
	})
}

// inPlay describes another instance, or the other recipe, if that already sets up the
// node. Otherwise it returns "".
func inPlay(p *recipes.Play, n inventory.Host, recipe, instance string) string {
	rival := map[string]string{"hapx": keepalived.Reload, "vrrp": corosync.Reload}[recipe]
	for _, s := range p.Stages {
		has := func(handler string) bool {
			return slices.ContainsFunc(s.Hosts, func(h *recipes.Host) bool {
				return h.Name == n.Name && slices.ContainsFunc(h.Handlers, func(hd *recipes.Handler) bool { return hd.Name == handler })
			})
		}
		label, ok := strings.CutSuffix(s.Name, "nodes")
		if ok && !s.ReadOnly() && has(haproxy.Reload) && (strings.TrimSuffix(label, ": ") != instance || has(rival)) {
			return "another cluster in this run"
		}
	}
	return ""
}
