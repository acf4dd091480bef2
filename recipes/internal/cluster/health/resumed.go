package health

import "github.com/hrun-dev/hrun/recipes/internal/cluster/maintenance"

// Resumed checks that no run has left a change of corosync unfinished.
func Resumed() Look {
	return Look{
		Name:   "no cluster change is unfinished",
		Script: "if " + maintenance.Unfinished() + "; then echo 'a run began to change corosync, and did not finish'; exit 1; fi",
		Remedy: "once all nodes are reachable, apply the recipe hapx to this cluster, which finishes the change",
	}
}
