package verify

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// fencing checks, if fencing is enabled, that each node can be fenced by another
// and that the last attempt did not fail.
func (r Recipe) fencing(p *recipes.Play, nodes []inventory.Host) error {
	if !r.Pacemaker.Fences() {
		return nil
	}
	p.Stage("fencing", []inventory.Host{recipes.ControlNode(p.Inventory)}, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(health.Together("every node can be fenced", nodes, fencers(nodes), func(said []health.Said) (string, health.Faults) {
			return judgeFencing(said, nodes)
		}))
		return nil
	}))
	return nil
}

// fencers returns a script that lists the devices with which this node can fence
// the others. stonith_admin(8) lists local devices, but cluster-wide history, which
// includes failures only with --verbose.
func fencers(nodes []inventory.Host) sh.Script {
	names := make([]string, len(nodes))
	for i, n := range nodes {
		names[i] = sh.Quote(n.Name)
	}
	return `for node in ` + sh.Script(strings.Join(names, " ")) + `; do
	said=$(timeout 20 stonith_admin --list "$node" 2>&1) || { printf 'silent %s\n' "$said"; exit 0; }
	echo "can $node" $said
	said=$(timeout 20 stonith_admin --history "$node" --verbose 2>&1) || { printf 'silent %s\n' "$said"; exit 0; }
	if printf '%s\n' "$said" | grep ' failed' | grep -qv 'later attempt'; then echo "failed $node"; fi
done`
}

func judgeFencing(said []health.Said, nodes []inventory.Host) (found string, faults health.Faults) {
	fenced, failed := map[string]bool{}, map[string]bool{}
	none := []string{"0", "fence", "devices", "found"}
	answers := 0
	for _, s := range said {
		for line := range strings.Lines(s.Text) {
			f := strings.Fields(line)
			switch {
			case len(f) == 0:
			case f[0] == "silent":
				faults.Add(s.Host+": "+silent("the cluster's fencer", strings.Join(f[1:], " ")), revive)
			case len(f) < 2:
			case f[0] == "failed":
				failed[f[1]] = true
			case f[0] == "can":
				answers++
				if f[1] != s.Host && !slices.Equal(f[2:], none) {
					fenced[f[1]] = true
				}
			}
		}
	}
	if answers == 0 {
		return "", faults
	}
	for _, n := range nodes {
		if !fenced[n.Name] {
			faults.Add(n.Name+" cannot be fenced: no other node has a working device for it", "on a node, check the device with crm_mon -1; if a node crashes and cannot be fenced, its resources stay stopped")
		}
		if failed[n.Name] {
			faults.Add(n.Name+" could not be fenced: an earlier attempt failed", "on a node, check stonith_admin --history "+n.Name+" -V, fix the cause, then run: stonith_admin --cleanup --history "+n.Name)
		}
	}
	return fmt.Sprintf("%d of %d", len(fenced), len(nodes)), faults
}
