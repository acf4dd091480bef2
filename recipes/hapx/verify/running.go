package verify

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// running compares the running corosync's nodes and ids with the inventory, since
// it may not have loaded its current file.
func running(nodes []inventory.Host, ids map[string]int) recipes.Deferred {
	const source sh.Script = `timeout 10 corosync-cmapctl nodelist.node. 2>&1 || echo "silent "`
	return health.Alike("corosync runs with the nodes that are described", nodes, source, func(text string) (string, health.Faults, bool) {
		found, faults := judgeNodes(text, ids)
		return found, faults, true
	})
}

func judgeNodes(text string, ids map[string]int) (found string, faults health.Faults) {
	if why, _, failed := strings.Cut(text, "silent "); failed {
		faults.Add(silent("corosync", why), revive)
		return "", faults
	}
	const remedy = apply + ": it finishes the membership change, or reports why it cannot"
	runs := map[string]string{}
	for id, name := range nodelist(text) {
		runs[name] = id
		if _, described := ids[name]; !described {
			faults.Add(fmt.Sprintf("%s (id %s) is in corosync's node list, but is not a node in the inventory", name, id), remedy)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(ids)) {
		want := strconv.Itoa(ids[name])
		switch id, known := runs[name]; {
		case !known:
			faults.Add(name+" is missing from corosync's node list", remedy)
		case id != want:
			faults.Add(fmt.Sprintf("%s has the id %s, want %s", name, id, want), "a node's id cannot change: add its current id to the parameter node_ids")
		}
	}
	return fmt.Sprintf("%d nodes", len(runs)), faults
}
