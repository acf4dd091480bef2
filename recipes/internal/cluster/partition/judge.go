package partition

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
)

// Remedy says how to end a split that the network has caused.
const Remedy = "repair the link between the nodes (corosync-cfgtool -s on a node shows which is down; corosync uses UDP, port 5405 by default), and they rejoin by themselves; " +
	"if two nodes hold a VIP meanwhile, run on the one that clients should not use: systemctl stop pacemaker corosync"

func (c Check) judge(answers []recipes.Answer) (warning string, faults health.Faults) {
	var all, views []view // the latter of the nodes that run corosync
	var unknown []string
	for _, a := range answers {
		if a.Err != nil {
			unknown = append(unknown, a.Host)
			continue
		}
		v := parse(a.Host, a.Printed)
		all = append(all, v)
		if len(v.members) > 0 && !v.hangs {
			views = append(views, v)
		}
	}
	for _, v := range all {
		if v.hangs {
			faults.Add("corosync does not answer on "+v.host+": "+c.describe(all),
				"unless "+v.host+" is merely overloaded, run there: systemctl kill --signal KILL corosync; "+
					"then apply the recipe hapx to all nodes")
		}
	}
	switch {
	case len(views) == 0 || len(faults) > 0:
	case !slices.ContainsFunc(views, views[0].apart):
		return c.judgeMissing(views[0], all, unknown, len(views) < len(all))
	case !c.explained(views):
		faults.Add("the cluster is split: "+c.describe(all), Remedy)
	case !c.Repairs:
		faults.Add("the cluster is split: "+c.describe(all),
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
func (c Check) judgeMissing(v view, all []view, unknown []string, stopped bool) (warning string, faults health.Faults) {
	var missing []string
	for _, host := range unknown {
		if slices.Contains(v.listed, host) && !slices.Contains(v.members, host) {
			missing = append(missing, host)
		}
	}
	if len(missing) == 0 {
		return "", nil
	}
	what := fmt.Sprintf("the cluster may be split: %s; %s could not be checked", c.describe(all), strings.Join(missing, ", "))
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
		if len(v.members) == 0 || v.hangs {
			continue
		}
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
		names := holders(views, a.VIP.Addr())
		if len(names) == 0 {
			names = []string{"no node that was checked"}
		}
		parts = append(parts, fmt.Sprintf("%v is on %s", a.VIP.Addr(), strings.Join(names, " and ")))
	}
	return strings.Join(parts, "; ")
}
