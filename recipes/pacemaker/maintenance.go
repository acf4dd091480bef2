package pacemaker

import (
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// pauseMark names the property, and its set, that records an unfinished change.
// Its value says who turned maintenance mode on: "hrun" or "administrator".
const pauseMark = "hrun-maintenance"

// readMark sets $stored to "none", "empty", "resources" or "paused". It reads the
// node's copy on disk, so it starts no process and works while pacemaker is down.
// Properties precede resources in the file.
const readMark sh.Script = `stored=none
if [ -r ` + cibPath + ` ]; then
	stored=empty
	while read -r stored_line; do
		case $stored_line in
		*'name="` + pauseMark + `"'*) stored=paused; break ;;
		*'<primitive '*) stored=resources; break ;;
		esac
	done <` + cibPath + `
fi
`

// Conditions for a shell's "if". Paused is true between [Pause] and [Resume].
// Passive is also true on a node whose cluster has no resources: in both cases,
// neither a partition nor a loss of quorum starts or stops anything.
const (
	Paused  sh.Script = "{ " + readMark + `[ $stored = paused ]; }`
	Passive sh.Script = "{ " + readMark + `[ $stored = paused ] || [ $stored = empty ]; }`
)

// property defines a function that sets $said to a cluster property, or to "unset".
const property sh.Script = `property() { said=$(timeout 20 crm_attribute --type crm_config --name "$1" --query --quiet --default unset) || exit; }
`

// inMaintenance is a condition that needs [property].
const inMaintenance sh.Script = `{ property maintenance-mode; case $said in [Tt][Rr][Uu][Ee]|[Oo][Nn]|[Yy]|[Yy][Ee][Ss]|1) ;; *) false ;; esac; }`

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
	return readMark + `case $stored in none|empty) ` + none + ` ;; esac
systemctl is-active --quiet pacemaker || { ` + none + `; }
` + property + `if [ $stored = paused ] && ` + inMaintenance + `; then echo paused; exit 0; fi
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
func (Pause) Plan(got string) (c tasks.Change, err error) {
	switch got {
	case "managed\n":
		c.Differ("maintenance mode", "off", "on", pause())
		c.Warning = "there is no failover while the cluster is in maintenance mode: if the run fails or is interrupted, apply again to end it"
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
` + pause()
}

// pause first lets a failover in progress finish, if it can. Raising admin_epoch
// makes this configuration win over that of new nodes, which may have formed a
// cluster of their own. The mark precedes the mode, so that hrun never mistakes
// its own maintenance for an administrator's.
func pause() sh.Script {
	return property + `owner=hrun
if ` + inMaintenance + `; then
	property ` + pauseMark + `
	[ "$said" = hrun ] || owner=administrator
else
	timeout 40 crm_resource --wait --timeout=30s >&2
fi
timeout 20 cibadmin --modify --xml-text '<cib admin_epoch="admin_epoch++"/>' &&
timeout 20 crm_attribute --type crm_config --set-name ` + pauseMark + ` --name ` + pauseMark + ` --update $owner &&
timeout 20 crm_attribute --type crm_config --name maintenance-mode --update true || exit
` + saved(Paused+` && grep 'name="maintenance-mode"' `+cibPath+` | grep -q 'value="true"'`)
}

// saved waits for a condition on the copy on disk, which pacemaker writes in the
// background.
func saved(condition sh.Script) sh.Script {
	return `tries=150
until ` + condition + `; do
	[ $((tries -= 1)) -gt 0 ] || { echo 'pacemaker has not saved its configuration to ` + cibPath + `: is the disk full?' >&2; exit 1; }
	sleep 0.2
done`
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

// Probe prints "paused" or "none".
func (Resume) Probe() sh.Script { return "if " + Paused + "; then echo paused; else echo none; fi" }

// Question implements [tasks.Questioner].
func (r Resume) Question() tasks.Question { return tasks.Question{Probe: r.Probe(), Answer: r.Probe()} }

// Plan ends the maintenance mode that an interrupted run has left.
func (r Resume) Plan(got string) (c tasks.Change, err error) {
	switch got {
	case "paused\n":
		c.Differ("hrun's maintenance mode", "on", "off", r.Do())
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

// Do waits for the nodes, and for pacemaker to find the resources that kept
// running, and then ends maintenance mode.
func (r Resume) Do() sh.Script {
	idle := Formed(r.Nodes, r.Within)
	idle.Holds += "\ncrm_resource --wait --timeout=20s" // polled, because it can fail while nodes join
	formed, _ := idle.Plan("not yet\n")                 // fails only for other output
	ready := sh.Subshell(formed.Script())
	for _, node := range r.Removed {
		f := Forgotten{Node: node}
		ready += ` && if [ "$( ` + sh.Subshell(f.Probe()) + ` )" = known ]; then ` + f.remove() + "; fi"
	}
	return ready + ` || {
	echo 'the cluster stays in maintenance mode, so the service will not fail over: make sure that all nodes reach each other (corosync-cfgtool -s), or list the missing ones in removed, and apply again' >&2
	exit 1
}
` + property + `property ` + pauseMark + `
[ "$said" != hrun ] || timeout 20 crm_attribute --type crm_config --name maintenance-mode --delete >&2 || exit
timeout 20 cibadmin --delete --scope crm_config --xml-text '<cluster_property_set id="` + pauseMark + `"/>' || exit
` + saved("! "+Paused)
}
