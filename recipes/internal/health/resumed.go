package health

import "github.com/hrun-dev/hrun/recipes/pacemaker"

// Resumed checks that no run has left a pacemaker cluster in maintenance mode.
func Resumed() Look {
	return Look{
		Name:   "no cluster change is unfinished",
		Script: "if " + pacemaker.Paused + "; then echo 'an unfinished run has left the cluster in maintenance mode, so nothing fails over'; exit 1; fi",
		Remedy: "apply the recipe hapx to this cluster, which finishes the change; do not turn maintenance mode off by hand",
	}
}
