package partition

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/health"
)

// Remedy says how to end a split that the network has caused.
const Remedy = "repair the link between the nodes (corosync-cfgtool -s on a node shows which is down; corosync uses UDP, port 5405 by default), and they rejoin by themselves; " +
	"if two nodes hold a VIP meanwhile, run on the one that clients should not use: systemctl stop pacemaker corosync"

func (c Check) judge(answers []recipes.Answer) (warning string, faults health.Faults) {
	var views []view
	var unknown []string
	for _, a := range answers {
		if a.Err != nil {
			unknown = append(unknown, a.Host)
		} else if v := parse(a.Host, a.Printed); len(v.members) > 0 {
			views = append(views, v)
		}
	}
	switch {
	case len(views) == 0:
		return "", nil
	case !slices.ContainsFunc(views, views[0].apart):
		return c.judgeMissing(views, unknown, len(views)+len(unknown) < len(answers))
	case !c.explained(views):
		faults.Add("the cluster is split: "+c.describe(views), Remedy)
	case !c.Repairs:
		faults.Add("the cluster is split: "+c.describe(views),
			"a change is unfinished, or the nodes' corosync keys or settings differ: apply the recipe hapx to all nodes of this cluster; if the split remains, check that UDP passes between them (port 5405 by default), and run on those that do not serve: systemctl restart corosync pacemaker")
	}
	return "", faults
}

// explained reports whether the configuration accounts for every pair of nodes
// that do not see each other.
func (c Check) explained(views []view) bool {
	for _, a := range views {
		for _, b := range views {
			if a.apart(b) && a.settings == b.settings && !c.changing(a) && !c.changing(b) {
				return false
			}
		}
	}
	return true
}

// changing reports whether a node is new, is in the middle of an interrupted change,
// or has yet to switch to a new address.
func (c Check) changing(v view) bool {
	want, known := c.Addresses[v.host]
	return v.passive || known && len(v.links) > 0 && !slices.Contains(v.links, want)
}

// judgeMissing decides whether the only visible partition may be changed, although
// nodes that could not be queried may form another. stopped is true if corosync is
// stopped on a reachable node.
func (c Check) judgeMissing(views []view, unknown []string, stopped bool) (warning string, faults health.Faults) {
	v := views[0]
	var missing []string
	for _, host := range unknown {
		if slices.Contains(v.listed, host) && !slices.Contains(v.members, host) {
			missing = append(missing, host)
		}
	}
	if len(missing) == 0 {
		return "", nil
	}
	what := fmt.Sprintf("the cluster may be split: %s; %s could not be checked", c.describe(views), strings.Join(missing, ", "))
	// Starting a node or repairing the quorum device may restore quorum.
	if v.has("Quorate") || stopped || v.has("Qdevice") {
		return what, nil
	}
	faults.Add(what, "bring the missing nodes back, or repair the network; if they are off for good, hapx/verify shows how to restore quorum without them")
	return "", faults
}

// describe says who sees whom, and who serves.
func (c Check) describe(views []view) string {
	var parts []string
	for _, v := range views {
		side := strings.Join(v.members, ", ") + " see each other"
		if len(v.members) == 1 {
			side = v.host + " sees only itself"
		}
		if v.has("Quorate") {
			side += ", with quorum"
		} else {
			side += ", without quorum"
		}
		if !slices.Contains(parts, side) {
			parts = append(parts, side)
		}
	}
	for _, a := range c.VIPs {
		vip := a.VIP.Addr()
		var holders []string
		for _, v := range views {
			if slices.Contains(v.addresses, vip) {
				holders = append(holders, v.host)
			}
		}
		if len(holders) == 0 {
			holders = []string{"no node that was checked"}
		}
		parts = append(parts, fmt.Sprintf("%v is on %s", vip, strings.Join(holders, " and ")))
	}
	return strings.Join(parts, "; ")
}
