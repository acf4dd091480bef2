package verify

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/crmmon"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/partition"
)

// oneCluster detects a network partition, in which each side elects its own
// coordinator.
func oneCluster(nodes []inventory.Host) recipes.Deferred {
	return health.Together("all nodes are in one cluster", nodes, look, judgeSides)
}

func judgeSides(said []health.Said) (found string, faults health.Faults) {
	sides := map[string][]string{}
	var order []string
	for _, s := range said {
		seen, answers, silent := parse(s.Text)
		if !answers {
			for _, f := range silent {
				faults.Add(s.Host+": "+f.What, f.Remedy)
			}
			continue
		}
		side := seen.side()
		if sides[side] == nil {
			order = append(order, side)
		}
		sides[side] = append(sides[side], s.Host)
	}
	for i, side := range order {
		order[i] = strings.Join(sides[side], ", ") + side
	}
	if len(order) > 1 {
		faults.Add("the cluster is split: "+strings.Join(order, "; "),
			"this also causes the findings about links, quorum and the VIP. If others name corosync's files, its node list or an unfinished change, "+apply+". Otherwise "+partition.Remedy)
	}
	return strings.Join(order, "; "), faults
}

// side describes the partition that a node is in.
func (s state) side() string {
	quorum, dc := "with quorum", "the coordinator "+s.DC.Name
	if !s.DC.Quorum {
		quorum = "without quorum"
	}
	if !s.DC.Present {
		dc = "no coordinator"
	}
	return fmt.Sprintf(" with %s, %s, online: %s", dc, quorum, strings.Join(s.Online(), " "))
}

// members checks the state of each node.
func members(nodes []inventory.Host) recipes.Deferred {
	var names []string
	for _, n := range nodes {
		names = append(names, n.Name)
	}
	return health.Alike("nodes of the cluster", nodes, look, ofState(func(s state) (string, health.Faults) { return s.judgeMembers(names) }))
}

func (s state) judgeMembers(names []string) (found string, faults health.Faults) {
	switch {
	case !s.DC.Present:
		faults.Add("no node is the coordinator (DC), so nothing is started or moved", "an election should take seconds; on a node, check crmadmin -S NODE and journalctl -u pacemaker")
	case !s.DC.Quorum:
		faults.Add("the remaining nodes have no quorum (no-quorum-policy is "+s.Options.Policy+")", "bring the missing nodes back")
	}
	well := 0
	var known []string
	for _, n := range s.Nodes {
		known = append(known, n.Name)
		before := len(faults)
		judgeMember(n, &faults)
		if !slices.Contains(names, n.Name) {
			faults.Add(n.Name+" is a node of the cluster, but is not in its inventory group", "add it to the group, or to the parameter removed, and "+apply)
		}
		if len(faults) == before {
			well++
		}
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			faults.Add(name+" is not a node of the cluster", apply+" to add it")
		}
	}
	return fmt.Sprintf("%d of %d nodes healthy", well, len(names)), faults
}

func judgeMember(n crmmon.Node, faults *health.Faults) {
	switch {
	case n.Unclean:
		faults.Add(n.Name+" is unclean: the cluster does not know what runs there", "make sure that it is powered off, then run on another node: stonith_admin --confirm "+n.Name)
	case !n.Online:
		faults.Add(n.Name+" is offline", "check that the node is up and that its peers can reach it; if corosync or pacemaker is stopped there, "+apply)
	case n.Pending:
		faults.Add(n.Name+" is joining and not a member yet", "joining should take seconds; on that node, check journalctl -u pacemaker")
	}
	if n.Standby {
		faults.Add(n.Name+" is in standby: nothing can run there", "on a node, run: crm_standby --delete --node "+n.Name+"; if hapx/upgrade was interrupted, run that again instead")
	}
	if n.StandbyOnFail {
		faults.Add(n.Name+" is in standby because a resource failed there", "fix the cause, then run on a node: crm_resource --cleanup --node "+n.Name)
	}
	if n.Maintenance {
		faults.Add(n.Name+" is in maintenance: its resources are not monitored", "on a node, run: crm_attribute --name maintenance --delete --node "+n.Name)
	}
}

// settings checks for properties that disable the whole cluster.
func settings(nodes []inventory.Host) recipes.Deferred {
	return health.Alike("the cluster is allowed to work", nodes, look, ofState(judgeSettings))
}

func judgeSettings(s state) (found string, faults health.Faults) {
	if s.Options.Policy == "ignore" {
		found = "no-quorum-policy=ignore: isolated nodes keep running resources"
	}
	if s.Options.Maintenance {
		faults.Add("maintenance-mode is on: nothing is monitored, started or moved", "follow the first finding, about the availability of the service")
	}
	if s.Options.StopAll {
		faults.Add("stop-all-resources is on: nothing runs", "on a node, run: crm_attribute --name stop-all-resources --delete")
	}
	return found, faults
}
