package pacemaker

import (
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Rolling returns a rolling update for disruptive handlers, such as restarts.
// Passive nodes go first, and the cluster must be healthy, with all nodes online,
// before the next node starts. Nodes not yet in a quorate cluster precede them,
// all at once, because a new cluster needs them all. nodes are cluster node names;
// name is shared by the cluster's handlers.
//
// If a node is dead, the gate fails and the update stops after the first node.
func Rolling(nodes []string, name string) *recipes.Rolling {
	return &recipes.Rolling{Name: name, Rank: rank(), Gate: []tasks.Task{Healthy(nodes, 0)}}
}

// rank prints "free" where no healthy cluster runs and no resources do, 0 on a
// member that runs no resources, and 1 on any node that does: without quorum
// too, if its policy lets it.
func rank() sh.Script {
	const free = `echo free; exit 0`
	return `command -v crm_mon >/dev/null || { ` + free + `; }
` + look(free) + `case $quorate$online in
yes*" $name "*) if [ "$resources" -eq 0 ]; then echo 0; else echo 1; fi ;;
*) if [ "$resources" -eq 0 ]; then echo free; else echo 1; fi ;;
esac`
}
