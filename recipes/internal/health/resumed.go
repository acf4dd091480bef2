package health

import "github.com/hrun-dev/hrun/recipes/pacemaker"

// Resumed checks that no run has left a pacemaker cluster in maintenance mode.
func Resumed() Look {
	return Look{
		Name:   "no cluster change is unfinished",
		Script: "if " + pacemaker.Paused + "; then echo 'a run has entered maintenance mode, and has not finished its change'; exit 1; fi",
		Remedy: "once all nodes are reachable, apply the recipe hapx to this cluster, which finishes the change",
	}
}
