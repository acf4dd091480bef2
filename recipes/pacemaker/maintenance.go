package pacemaker

import (
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/maintenance"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Conditions for a shell's "if". Paused is true between [Pause] and [Resume].
// Passive is also true on a node whose cluster has no resources: in both cases,
// neither a partition nor a loss of quorum starts or stops anything.
const (
	Paused  sh.Script = "{ " + maintenance.ReadMark + `[ $stored = paused ]; }`
	Passive sh.Script = "{ " + maintenance.ReadMark + `[ $stored = paused ] || [ $stored = empty ]; }`
)

// Pause puts the cluster in maintenance mode, in which resources keep running
// through a restart of pacemaker or a loss of quorum, and do not fail over. It
// records that in the cluster configuration, so that [Resume] can end it from any
// node and in any later run. Run it on one node at a time.
//
// It does nothing on a node that has no service to protect: one without a running
// cluster, without configured resources, or idle and without quorum.
type Pause struct {
	// Leaving names nodes that are about to stop. While one of them runs resources,
	// Pause does nothing: in maintenance mode, that node would keep the VIP.
	Leaving []string
}

var _ tasks.Task = Pause{}

func (Pause) String() string { return "maintenance mode on" }

// Probe prints "managed", "paused" or "no service".
func (p Pause) Probe() sh.Script {
	const none = `echo 'no service'; exit 0`
	return maintenance.ReadMark + `case $stored in none|empty) ` + none + ` ;; esac
systemctl is-active --quiet pacemaker || { ` + none + `; }
` + maintenance.Property + `if [ $stored = paused ] && ` + maintenance.On + `; then echo paused; exit 0; fi
` + look(none) + `[ "$resources" -gt 0 ] || timeout 10 corosync-quorumtool -s >/dev/null || { ` + none + `; }
leaving=` + sh.Word(" "+strings.Join(p.Leaving, " ")+" ") + `
while read -r line; do
	case $line in '<node '*' online='*)
		case $leaving in *" $(value name) "*) has resources_running 0 || { ` + none + `; } ;; esac ;;
	esac
done <<STATE
$said
STATE
echo managed`
}

// Plan turns maintenance mode on.
func (p Pause) Plan(got string) (c tasks.Change, err error) {
	switch got {
	case "managed\n":
		c.Differ("maintenance mode", "off", "on", p.enter())
		c.Warning = warning.MaintenanceMode.Label("there is no failover while the cluster is in maintenance mode: if the run fails or is interrupted, apply again to finish the change")
	case "paused\n", "no service\n":
	default:
		err = fmt.Errorf("probe printed %q", got)
	}
	return c, err
}

// Sample is a host without a cluster.
func (Pause) Sample() (before, after string) { return "no service\n", "no service\n" }

// Script returns the probe and the change as one script, for use in a handler.
func (p Pause) Script() sh.Script {
	return "state=$( " + sh.Subshell(p.Probe()) + ` ) || exit
[ "$state" = managed ] || exit 0
` + p.enter()
}

func (p Pause) enter() sh.Script {
	return maintenance.Enter(p.Leaving) + maintenance.AwaitSaved(Paused+` && grep 'name="maintenance-mode"' `+cibPath+` | grep -q 'value="true"'`)
}

// Resume undoes [Pause] once the cluster has quorum and all nodes are online: a
// missing node may still hold the VIP. Maintenance mode that an administrator
// turned on stays on. Resume is both a task and a handler's action; run it on one
// node at a time.
type Resume struct {
	Nodes   []string      // cluster names of all nodes
	Removed []string      // nodes to forget first, which the cluster would otherwise fence as unseen
	Within  time.Duration // how long to wait for Nodes; 0 means 90 s
}

var (
	_ tasks.Task   = Resume{}
	_ tasks.Action = Resume{}
)

func (Resume) String() string { return "no unfinished cluster change" }

// Probe prints "none", "paused", or "administrator" if hrun found maintenance mode on.
func (Resume) Probe() sh.Script {
	return "if " + maintenance.Borrowed + "; then echo administrator; elif [ $stored = paused ]; then echo paused; else echo none; fi"
}

// Question implements [tasks.Questioner].
func (r Resume) Question() tasks.Question { return tasks.Question{Probe: r.Probe(), Answer: r.Probe()} }

// Plan ends the maintenance mode that an interrupted run has left.
func (r Resume) Plan(got string) (c tasks.Change, err error) {
	switch got {
	case "paused\n":
		c.Differ("hrun's maintenance mode", "on", "off", r.Do())
	case "administrator\n":
		c.Differ("change", "unfinished", "finished, and the administrator's maintenance mode stays on", r.Do())
	case "none\n":
	default:
		err = fmt.Errorf("probe printed %q", got)
	}
	return c, err
}

// Sample is a host without a cluster.
func (Resume) Sample() (before, after string) { return "none\n", "none\n" }

// Paid reports whether there is nothing to undo.
func (Resume) Paid() sh.Script { return "! " + Paused }

// probed is polled, because it can fail while nodes join. If a resource has failed or runs
// twice, crm_resource waits for a recovery that only the end of maintenance mode allows,
// so only pending probes count.
const probed sh.Script = `
tool crm_mon -1 --output-as=xml
case $said in *' nodes_running_on="'[2-9]*|*' failed="true"'*) exit 0 ;; esac
pending=$(crm_resource --wait --timeout=20s 2>&1) && exit 0
case $pending in *_monitor_0*) ;; *'Pending actions'*) exit 0 ;; esac
printf '%s\n' "$pending"
exit 1`

// Do waits for the nodes, and for pacemaker to find the resources that kept
// running. It then ends maintenance mode, and lets pacemaker recover what has failed.
func (r Resume) Do() sh.Script {
	idle := Formed(r.Nodes, r.Within)
	idle.Holds = complete(r.Nodes) + idle.Holds + probed
	formed, _ := idle.Plan("not yet\n") // fails only for other output
	ready := sh.Subshell(formed.Script())
	for _, node := range r.Removed {
		f := Forgotten{Node: node}
		ready += ` && if [ "$( ` + sh.Subshell(f.Probe()) + ` )" = known ]; then ` + f.remove() + "; fi"
	}
	return ready + ` || {
	echo 'the change is unfinished, and maintenance mode is still on, so the service cannot fail over: make sure that all nodes reach each other (corosync-cfgtool -s), or list the missing ones in removed if two others remain, and apply again' >&2
	exit 1
}
` + maintenance.Property + maintenance.Leave + "timeout 70 crm_resource --wait --timeout=60s >/dev/null 2>&1\n" + maintenance.AwaitSaved("! "+Paused)
}
