package pacemaker

import (
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Forgotten removes all records of a departed node from the cluster. Run it on one
// host. Plan fails if the cluster does not respond, or if the node is still a
// member and would reappear at once.
type Forgotten struct {
	Node string // the name that the cluster had for it
}

var _ tasks.Task = Forgotten{}

// What Plan returns if the node cannot be removed.
var (
	ErrNoCluster   = errors.New("no cluster is running here")
	ErrStillMember = errors.New("it is still a member of the cluster: stop pacemaker and corosync there, or turn it off")
)

// Validate rejects an invalid node name.
func (f Forgotten) Validate() error {
	if !nodeName().MatchString(f.Node) {
		return fmt.Errorf("%q is not a valid node name", f.Node)
	}
	return nil
}

func (f Forgotten) String() string { return "cluster has forgotten " + f.Node }

// Probe looks up the node in the configuration and the status. cibadmin exits 105
// if nothing matches, and 102 if no cluster runs. A member's in_ccm is "true" or,
// since pacemaker 2.1.7, the time it joined.
func (f Forgotten) Probe() sh.Script {
	is := "[@uname='" + f.Node + "']"
	ask := func(xpath string) sh.Script { return sh.Cmd("timeout", "20", "cibadmin", "--query", "--xpath", xpath) }
	return `command -v cibadmin >/dev/null || { echo 'no cluster'; exit 0; }
said=$(` + ask("//node"+is+"|//node_state"+is) + ` 2>&1)
case $? in
0) ;;
102) echo 'no cluster'; exit 0 ;;
105) echo unknown; exit 0 ;;
*) printf '%s\n' "$said" >&2; exit 1 ;;
esac
case ${said#*"<node_state "} in
"$said"|*' in_ccm="false"'*|*' in_ccm="0"'*) echo known ;;
*' in_ccm="'*) echo member ;;
*) echo known ;;
esac`
}

// Plan removes the node's records.
func (f Forgotten) Plan(got string) (c tasks.Change, err error) {
	switch got {
	case "unknown\n":
		return c, nil
	case "known\n":
		c.Add(tasks.Step{Op: tasks.Remove, Field: "node", Was: "known", Want: "unknown", Do: f.remove()})
		return c, nil
	case "member\n":
		return c, ErrStillMember
	case "no cluster\n":
		return c, ErrNoCluster
	}
	return c, fmt.Errorf("probe printed %q", got)
}

func (f Forgotten) remove() sh.Script {
	return sh.Cmd("timeout", "20", "crm_node", "--force", "--remove", f.Node)
}

// Sample simulates a host without a cluster.
func (Forgotten) Sample() (before, after string) { return "no cluster\n", "unknown\n" }
