// Package rejoin waits for pacemaker to join its cluster, so that it can be stopped safely.
//
// If a node is stopped sooner, the coordinator sends it the probes of its resources together
// with the order to shut down, and gets no answer. It then does nothing until the probes time
// out, after two minutes by default, and restarts the resources, which might run on both nodes.
package rejoin

import (
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// joined succeeds if pacemaker is not running, or if this node is a member whose resources
// need no more probes. Membership comes first: no probes are planned for a node without it.
const joined sh.Script = `systemctl is-active --quiet pacemaker || exit 0
name=$(timeout 20 crm_node --name) || exit
timeout 20 cibadmin --query --xpath "//node_state[@uname='$name'][@join='member']" >/dev/null || exit
actions=$(timeout 20 crm_simulate --live-check --quiet --save-graph /dev/stdout) || exit
case $actions in *'_monitor_0" on_node="'"$name"'"'*) exit 1 ;; esac`

// Await returns a script that waits until this node has joined, and has probed its resources.
// After 90 s it says so on standard error and succeeds anyway, since a pacemaker that cannot
// join may need the restart. Later steps report a cluster that does not form.
func Await() sh.Script { return await(90 * time.Second) }

func await(within time.Duration) sh.Script {
	until := wait.Until{Name: "pacemaker has joined the cluster", Holds: joined, Within: within, Every: 500 * time.Millisecond}
	change, _ := until.Plan("not yet\n") // fails only for other output
	return sh.Group(sh.Subshell(change.Script()) + " || :")
}
