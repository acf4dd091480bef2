package verify

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/availability"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// quorum checks the votes. corosync-quorumtool(8) exits 2 without quorum. The date
// is removed so that the output is stable.
func quorum(nodes []inventory.Host) recipes.Deferred {
	const source sh.Script = `votes=$(timeout 10 corosync-quorumtool -s 2>&1)
case $? in
0|2) printf '%s\n' "$votes" | sed '/^Date:/d'; timeout 10 corosync-cmapctl nodelist.node. || exit ;;
*) printf 'silent %s\n' "$votes"; exit 0 ;;
esac
echo "Policy:$(timeout 20 crm_attribute --type crm_config --name no-quorum-policy --query --quiet 2>/dev/null)"`
	return health.Alike("quorum", nodes, source, func(text string) (string, health.Faults, bool) {
		found, faults := judgeQuorum(text)
		return found, faults, true
	})
}

// Danger is the split-brain notice that verify shows for a two_node cluster.
const Danger = "two_node: either node keeps running alone, so both hold the VIP if the link between them fails"

func judgeQuorum(text string) (found string, faults health.Faults) {
	if why, failed := strings.CutPrefix(text, "silent "); failed {
		faults.Add(silent("corosync", why), revive)
		return "", faults
	}
	is := map[string]string{}
	var present []string
	members := false
	for line := range strings.Lines(text) {
		key, value, ok := strings.Cut(line, ":")
		if f := strings.Fields(line); members && len(f) > 2 && f[1] != "=" {
			present = append(present, f[0])
			votes, err := strconv.Atoi(f[1])
			if err == nil && votes != 1 && f[0] != "0" { // 0 is the arbiter
				faults.Add(fmt.Sprintf("the node with the id %s has %d votes, want 1", f[0], votes), "once all nodes are online, "+apply)
			}
		}
		if ok {
			is[strings.TrimSpace(key)] = strings.TrimSpace(value)
		}
		members = members || strings.Contains(line, "Nodeid") && strings.Contains(line, "Votes")
	}
	total, expected, needed := is["Total votes"], is["Expected votes"], strings.Fields(is["Quorum"] + " ?")[0]
	if total == "" || expected == "" {
		faults.Add("corosync-quorumtool reports no votes: "+oneLine(text), "")
		return "", faults
	}
	found = fmt.Sprintf("%s of %s votes", total, expected)
	if slices.Contains(strings.Fields(is["Flags"]), "2Node") {
		found += "; " + Danger
	}
	missing := "; missing: " + strings.Join(nodelist(text).but(present), ", ")
	missing = strings.TrimSuffix(missing, "; missing: ")
	switch {
	case is["Quorate"] != "Yes" && is["Policy"] == "ignore":
		faults.Add(fmt.Sprintf("there is no quorum: %s of %s votes%s; pacemaker may run resources anyway, because no-quorum-policy is ignore", total, expected, missing),
			"start the missing nodes; if they are running, they may hold the VIP too: repair the network between the nodes")
	case is["Quorate"] != "Yes" && waits(total, needed):
		faults.Add(fmt.Sprintf("there is no quorum: %s of %s votes, and a node that has just started waits for all the others (wait_for_all)%s", total, expected, missing),
			"start the missing nodes; if you cannot, and none of them is serving clients, run on a remaining node: "+availability.ForceQuorum(is))
	case is["Quorate"] != "Yes":
		faults.Add(fmt.Sprintf("there is no quorum: %s of %s votes, and %s are needed%s", total, expected, needed, missing),
			"bring the missing nodes back; if you cannot, and none of them is serving clients, run on a remaining node: "+availability.ForceQuorum(is))
	case total != expected:
		faults.Add(fmt.Sprintf("only %s of %s votes are present%s", total, expected, missing), "check that the missing nodes are up and reachable")
	}
	return found, faults
}

// waits reports whether quorum is missing despite enough votes.
func waits(total, needed string) bool {
	has, err := strconv.Atoi(total)
	needs, wrong := strconv.Atoi(needed)
	return err == nil && wrong == nil && has >= needs
}
