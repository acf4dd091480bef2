package pacemaker

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/maintenance"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Relieved is the role of a node that is about to be removed. It puts the node in
// standby until pacemaker stops. Passive nodes go first, so that the service moves
// at most once.
type Relieved struct {
	Staying []string // cluster names of the remaining nodes, including those that have yet to join
}

// On makes the stage a rolling update.
func (r Relieved) On(h *recipes.Host) error {
	h.RollingUpdate(&recipes.Rolling{Name: "removed nodes", Rank: rank()})
	h.Do(relieve{Staying: strings.Join(r.Staying, " ")})
	return nil
}

// relieve is the task of [Relieved].
type relieve struct{ Staying string }

var _ tasks.Task = relieve{}

func (relieve) String() string { return "service left to the remaining nodes" }

// Probe prints "relieved", "passive" or "active", or else what prevents the
// handover: "offline NODE", "no successor" or "unmanaged". A node without quorum has
// nobody to hand over to, and is simply stopped.
func (r relieve) Probe() sh.Script {
	const done = `echo relieved; exit 0`
	return maintenance.ReadMark + `case $stored in none|empty) ` + done + ` ;; esac
systemctl is-active --quiet pacemaker || { ` + done + `; }
` + look(done) + `if [ "$resources" -eq 0 ]; then
	[ $stored != paused ] || { ` + done + `; }
else
	case $said in *' maintenance-mode="true"'*|*' maintenance="true"'*|*' managed="false"'*) echo unmanaged; exit 0 ;; esac
fi
[ $quorate = yes ] || { ` + done + `; }
staying=` + sh.Word(r.Staying) + ` successor=
for node in $staying; do
	case $said in *"<node name=\"$node\" "*) ;; *) continue ;; esac
	case $online in *" $node "*) ;; *) echo "offline $node"; exit 0 ;; esac
	case $able in *" $node "*) successor=$node ;; esac
done
if [ "$resources" -eq 0 ]; then
	case $able in *" $name "*) ;; *) ` + done + ` ;; esac
fi
if [ -z "$successor" ]; then echo 'no successor'; elif [ "$resources" -eq 0 ]; then echo passive; else echo active; fi`
}

// Plan starts the standby, and waits until the resources run elsewhere.
func (relieve) Plan(got string) (c tasks.Change, err error) {
	state := strings.TrimSpace(got)
	if node, ok := strings.CutPrefix(state, "offline "); ok {
		return c, fmt.Errorf("%s is to stay in the cluster, but is offline: bring it back first, or list it in removed too", node)
	}
	switch state {
	case "relieved":
	case "active":
		c.Warning = warning.ServiceInterruption.Label("a removed node runs resources, which move to another node: clients get no answer for a few seconds, and open connections are lost")
		fallthrough
	case "passive":
		drained, err := Drained(0).Plan("not yet\n")
		c.Differ("node", state, "standby", sh.Lines(Leave(), drained.Script(), "timeout 100 crm_resource --wait --timeout=90s"))
		return c, err
	case "no successor":
		err = errors.New("no remaining node can run the service: end the standby of one, repair its links and its route to the backends, " +
			"or add the new nodes before you remove all old ones")
	case "unmanaged":
		err = errors.New("this node runs resources that may not move, because of maintenance mode or an unmanaged resource: end that first; if an interrupted run left it on, apply without removing this node")
	default:
		err = fmt.Errorf("probe printed %q", got)
	}
	return c, err
}

// Sample is a host without a cluster.
func (relieve) Sample() (before, after string) { return "relieved\n", "relieved\n" }
