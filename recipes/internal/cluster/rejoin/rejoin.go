// Package rejoin keeps hrun from stopping a pacemaker that is still joining its cluster.
//
// The coordinator would send that node the probes of its resources together with the
// order to shut down, and get no answer. It then does nothing until the probes time out,
// after two minutes by default, and restarts the resources, which might run on both nodes.
package rejoin

import (
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// joined succeeds if pacemaker is not running, or if this node is a member whose resources
// need no more probes. The order matters: the scheduler plans no probes for other nodes.
const joined sh.Script = `systemctl is-active --quiet pacemaker || exit 0
name=$(timeout 20 crm_node --name) || exit
timeout 20 cibadmin --query --xpath "//node_state[@uname='$name'][@join='member']" >/dev/null || exit
actions=$(timeout 20 crm_simulate --live-check --quiet --save-graph /dev/stdout) || exit
case $actions in *'_monitor_0" on_node="'"$name"'"'*) exit 1 ;; esac`

// Around returns a script that restarts pacemaker, by running restart between two waits for
// it to join. The second one protects it from a plain restart that follows.
//
// Each wait gives up after 90 s without an error, since a pacemaker that cannot join may need
// the restart. Later steps report a cluster that does not form.
func Around(restart sh.Script) sh.Script { return around(restart, 90*time.Second) }

func around(restart sh.Script, within time.Duration) sh.Script {
	until := wait.Until{Name: "pacemaker has joined the cluster", Holds: joined, Within: within, Every: 500 * time.Millisecond}
	change, _ := until.Plan("not yet\n") // fails only for other output
	await := sh.Group(sh.Subshell(change.Script()) + " 2>/dev/null || :")
	return sh.Lines(await, sh.Subshell(restart), await)
}
