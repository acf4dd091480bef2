package pacemaker

import (
	"strings"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/rejoin"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Purge is a handler's action that restarts pacemaker, in maintenance mode, if its
// controller still knows a removed node. In version 2.1.5, crm_node --remove leaves
// the node in that cache, and the next election puts it back in the configuration.
// Run it on all nodes at once.
type Purge struct{ Removed []string }

var _ tasks.Action = Purge{}

// Do stops pacemaker, and starts it once the other nodes have stopped theirs: a
// coordinator that is shutting down would keep a new controller waiting for two
// minutes. The nodes wait for each other, not for hrun, so that an interrupted run
// cannot leave pacemaker stopped. One that needs no restart delays the others by 30 s.
func (Purge) Do() sh.Script {
	return sh.Lines(rejoin.Await(), sh.Subshell(Pause{}.Script()), sh.Cmd("setsid", "--wait", "sh", "-c", restartTogether))
}

// restartTogether runs in a session of its own, which an interrupted run does not kill.
const restartTogether = `trap '' PIPE
controllers() { timeout 10 corosync-cpgtool -d : | sed -n 's/^crmd[^:]*:\([0-9]*:[0-9]*\).*/\1/p'; }
old=$(controllers)
systemctl stop pacemaker
tries=60
while [ -n "$old" ] && controllers | grep -qxF "$old" && [ $((tries -= 1)) -gt 0 ]; do sleep 0.5; done
systemctl start pacemaker`

// Paid reports whether the controller knows none of the nodes.
func (p Purge) Paid() sh.Script {
	return "removed=" + sh.Word(strings.Join(p.Removed, " ")) + `
known=$(timeout 20 crm_node --list) || exit 1
for node in $removed; do
	case $known in *" $node "*) exit 1 ;; esac
done`
}
