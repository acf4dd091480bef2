package availability

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// installed prints the version and the feature set of the pacemaker that the next start will run.
const installed sh.Script = `timeout 10 pacemakerd --features 2>/dev/null | sed -n -e 's/^Pacemaker \([^ ]*\).*/version: \1/p' -e 's/^ *Supporting v\([0-9.]*\):.*/features: \1/p'
`

// older reports whether a coordinator with the feature set b rejects a node with a.
// Pacemaker ignores the third number.
func older(a, b string) bool {
	var sets [2][2]int
	for i, text := range []string{a, b} {
		_, err := fmt.Sscanf(text, "%d.%d", &sets[i][0], &sets[i][1])
		if err != nil {
			return false
		}
	}
	return slices.Compare(sets[0][:], sets[1][:]) < 0
}

// mixed returns a warning if a member of the cluster has an older pacemaker than another node.
func (c cluster) mixed() string {
	var versions, behind []string
	for _, v := range c.versions {
		versions = append(versions, v.facts["version"]+" on "+v.host)
		newer := func(other view) bool { return older(v.facts["features"], other.facts["features"]) }
		if c.best.online(v.host) && slices.ContainsFunc(c.versions, newer) {
			behind = append(behind, v.host)
		}
	}
	if len(behind) == 0 {
		return ""
	}
	return warning.MixedVersions.Label("the nodes have different versions of pacemaker (" + strings.Join(versions, ", ") + "): do not restart " +
		strings.Join(behind, " or ") + " except to upgrade it, because an older node cannot rejoin once a newer one is the coordinator")
}

// rejected returns a fault for each node that is too old to join.
func (c cluster) rejected() (faults health.Faults) {
	coordinator, required := c.best.DC.Name, c.coordinatorFeatures()
	for _, v := range c.versions {
		if !slices.Contains(c.best.Online(), v.host) && older(v.facts["features"], required) {
			faults.Add(v.host+" cannot join the cluster: its pacemaker "+v.facts["version"]+" is older than that of the coordinator, "+coordinator,
				"upgrade "+v.host+" to the release that "+coordinator+" has; until then, neither a restart nor the recipe can bring it back")
		}
	}
	return faults
}

// coordinatorFeatures prefers the feature set that is running, which older versions do not report.
func (c cluster) coordinatorFeatures() string {
	var running, onDisk string
	for _, n := range c.best.Nodes {
		if n.Name == c.best.DC.Name {
			running = n.FeatureSet
		}
	}
	for _, v := range c.versions {
		if v.host == c.best.DC.Name {
			onDisk = v.facts["features"]
		}
	}
	return cmp.Or(running, onDisk)
}
