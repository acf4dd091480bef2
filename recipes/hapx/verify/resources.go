package verify

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"html"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/crmmon"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// resources checks that the recipe's resources all run on one node. Other
// resources need only be free of errors.
func resources(nodes []inventory.Host, own []string) recipes.Deferred {
	return health.Alike("resources", nodes, look, ofState(func(s state) (string, health.Faults) { return s.judgeResources(own) }))
}

func (s state) judgeResources(own []string) (found string, faults health.Faults) {
	var known, places, running []string
	for _, r := range s.Resources.All() {
		known = append(known, r.ID)
		ours := slices.Contains(own, r.ID)
		judgeResource(r, ours, s.idle(r), &faults)
		if !ours || len(r.On) == 0 {
			continue
		}
		running = append(running, r.ID+" on "+on(r))
		if !slices.Contains(places, on(r)) {
			places = append(places, on(r))
		}
	}
	for _, id := range own {
		if !slices.Contains(known, id) {
			faults.Add("the cluster has no resource "+id, apply+" to create it")
		}
	}
	if len(places) > 1 {
		faults.Add("colocated resources run on different nodes: "+strings.Join(running, ", "), "on a node, check placement with crm_simulate -sL and failures with crm_mon -1")
	}
	if len(places) == 1 {
		return fmt.Sprintf("%d on %s", len(running), places[0]), faults
	}
	return strings.Join(running, ", "), faults
}

// idle reports whether a resource is unmanaged only because its node or the
// cluster is in maintenance.
func (s state) idle(r crmmon.Resource) bool {
	return s.Options.Maintenance || slices.ContainsFunc(s.Nodes, func(n crmmon.Node) bool { return n.Maintenance && on(r) == n.Name })
}

func on(r crmmon.Resource) string {
	names := make([]string, len(r.On))
	for i, n := range r.On {
		names[i] = n.Name
	}
	return strings.Join(names, " and ")
}

func judgeResource(r crmmon.Resource, ours, idle bool, faults *health.Faults) {
	switch {
	case r.Orphaned:
		faults.Add(r.ID+" is no longer configured, but still known to the cluster", "on a node, run: crm_resource --cleanup --resource "+r.ID)
		return
	case r.Blocked:
		faults.Add(r.ID+" is blocked: the cluster cannot safely recover it", "repair it manually on "+on(r)+", then run on a node: crm_resource --cleanup --resource "+r.ID)
	case r.Failed:
		faults.Add(r.ID+" has failed on "+on(r), "fix the cause, then run on a node: crm_resource --cleanup --resource "+r.ID)
	}
	if !r.Managed && !idle {
		faults.Add(r.ID+" is unmanaged: the cluster will not restart or move it", "on a node, run: crm_resource --meta --delete-parameter is-managed --resource "+r.ID+" (and likewise for maintenance, if that is set)")
	}
	switch {
	case !ours:
	case len(r.On) > 1:
		faults.Add(r.ID+" runs on "+on(r), "on a node, run crm_resource --refresh --resource "+r.ID+" to probe it again")
	case len(r.On) == 1 && r.Role == "Started":
	case r.TargetRole == "Stopped":
		faults.Add(r.ID+" does not run: its target-role is Stopped", "on a node, run: crm_resource --meta --delete-parameter target-role --resource "+r.ID)
	default:
		faults.Add(r.ID+" does not run (it is "+r.Role+")", "if the cluster has quorum, "+apply+": it restores the files and makes pacemaker try again; crm_simulate -sL on a node explains the placement")
	}
}

// failures checks for uncleared failed actions. One that a monitor found and pacemaker
// has repaired is only mentioned, as long as it bans the resource from no node.
func failures(nodes []inventory.Host) recipes.Deferred {
	return health.Alike("no action has failed", nodes, look, ofState(judgeFailures))
}

// maxReason is the length, in bytes, at which pacemaker truncates an exit reason.
const maxReason = 128

func judgeFailures(s state) (found string, faults health.Faults) {
	for _, f := range s.Failures {
		id := f.Operation
		if i := strings.LastIndex(id, "_"+f.Task+"_"); i > 0 {
			id = id[:i]
		}
		what := fmt.Sprintf("%s of %s failed on %s at %s: %s (%s)", f.Task, id, f.Node, f.At, f.Status, f.Code)
		hint := "fix the cause, then run on a node: crm_resource --cleanup --resource " + id + " --node " + f.Node
		reason := html.UnescapeString(f.Reason) // crm_mon escapes it twice
		if len(reason) >= maxReason {
			reason += "... (truncated by pacemaker)"
			hint = "check journalctl -u pacemaker on " + f.Node + " for the full message; " + hint
		}
		if reason != "" {
			what += ": " + reason
		}
		if s.recovered(id, f) {
			found = strings.TrimPrefix(found+"; recovered: "+what, "; ")
		} else {
			faults.Add(what, hint)
		}
	}
	return found, faults
}

// recovered reports whether a resource runs again, and may still run on that node. The
// OCF statuses 1 and 7 are "error" and "not running"; most others ban the node.
func (s state) recovered(id string, f crmmon.Failure) bool {
	runs := func(r crmmon.Resource) bool { return r.ID == id && r.Role == "Started" && !r.Failed }
	if f.Task != "monitor" || f.Code != "1" && f.Code != "7" || !slices.ContainsFunc(s.Resources.All(), runs) {
		return false
	}
	for _, n := range s.History {
		for _, r := range n.Resources {
			if n.Node == f.Node && r.ID == id {
				count, err := strconv.Atoi(cmp.Or(r.Failures, "0")) // a failed probe may not be counted
				return err == nil && (r.Threshold == 0 || count < r.Threshold)
			}
		}
	}
	return false
}

// leftByHand checks for the permanent constraints that "crm resource move" and
// "ban" leave behind.
func leftByHand(nodes []inventory.Host) recipes.Deferred {
	const source sh.Script = `said=$(timeout 20 cibadmin --query --scope constraints)
case $? in 0) printf '%s\n' "$said" ;; 102|124) ;; *) exit 1 ;; esac`
	return health.Alike("no resource was moved by hand", nodes, source, judgeConstraints)
}

func judgeConstraints(text string) (found string, faults health.Faults, sees bool) {
	var constraints struct {
		Locations []struct {
			ID       string `xml:"id,attr"`
			Resource string `xml:"rsc,attr"`
			Node     string `xml:"node,attr"`
			Score    string `xml:"score,attr"`
		} `xml:"rsc_location"`
	}
	begin := strings.Index(text, "<constraints")
	if begin < 0 {
		return "", nil, false // another check reports the missing cluster
	}
	if err := xml.Unmarshal([]byte(text[begin:]), &constraints); err != nil {
		faults.Add(fmt.Sprintf("cannot parse the output of cibadmin: %v", err), "")
	}
	for _, l := range constraints.Locations {
		if !strings.HasPrefix(l.ID, "cli-") {
			continue
		}
		where := "on " + l.Node
		switch {
		case l.Node == "": // by a rule, such as one that expires
			where = "on or off a node"
		case strings.HasPrefix(l.Score, "-"):
			where = "off " + l.Node
		}
		faults.Add(fmt.Sprintf("the constraint %s keeps %s %s: it was moved manually", l.ID, l.Resource, where), "on a node, run: crm_resource --clear --resource "+l.Resource)
	}
	return "", faults, true
}
