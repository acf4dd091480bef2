package instance

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/haproxy"
)

// CheckApart rejects nodes that also belong to another cluster in the inventory or
// the play, because each cluster would overwrite the other's configuration.
func CheckApart(p *recipes.Play, recipe, instance string, nodes []inventory.Host) error {
	for _, n := range nodes {
		if other := cmp.Or(inInventory(n, recipe, instance), inPlay(p, n, instance)); other != "" {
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

// inPlay describes another instance that already sets up the node, or returns "".
func inPlay(p *recipes.Play, n inventory.Host, instance string) string {
	proxies := func(h *recipes.Host) bool {
		return h.Name == n.Name && slices.ContainsFunc(h.Handlers, func(hd *recipes.Handler) bool { return hd.Name == haproxy.Reload })
	}
	for _, s := range p.Stages {
		label, ok := strings.CutSuffix(s.Name, "nodes")
		if ok && !s.ReadOnly() && strings.TrimSuffix(label, ": ") != instance && slices.ContainsFunc(s.Hosts, proxies) {
			return "another cluster in this run"
		}
	}
	return ""
}
