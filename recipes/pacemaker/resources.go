package pacemaker

import (
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/crmmon"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/cib"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// Resources configures a cluster. Run it on one node, with
// [recipes.Play.StageOnce]; the cluster replicates the result.
type Resources struct {
	Nodes         []string // cluster names of the nodes that must be online first
	Forgotten     []string // names of nodes that have left the cluster for good
	Configuration cib.Configuration
	Within        time.Duration // how long to wait for the nodes; 0 means 90 s
}

// On waits for the cluster to form, then configures it. Forming a cluster or
// adding a node takes about 20 s. If the cluster is already configured and knows
// all nodes, one member is enough, so that a degraded cluster can still be
// repaired.
func (r Resources) On(h *recipes.Host) error {
	if err := r.Configuration.Validate(); err != nil {
		return err
	}
	formed := ready{Until: Formed(r.Nodes, r.Within), Nodes: r.Nodes}
	if ps := r.Configuration.Primitives; len(ps) > 0 {
		formed.Primitive = ps[0].ID
		formed.Holds = configured(ps[0].ID, r.Nodes) + formed.Holds
	}
	h.Do(formed)
	for _, n := range r.Forgotten {
		h.Do(Forgotten{Node: n})
	}
	h.Do(r.Configuration)
	return nil
}

// ready is the wait for a cluster that can be configured.
type ready struct {
	wait.Until
	Nodes     []string
	Primitive string // the id of a resource that a configured cluster has
}

// Plan waits, but not for the arbiter.
func (r ready) Plan(got string) (tasks.Change, error) {
	r.Holds = complete(r.Nodes) + r.Holds
	return r.Until.Plan(got)
}

// Question implements [tasks.Questioner]. It is answered if the cluster is
// configured and all nodes are online.
func (r ready) Question() tasks.Question {
	answer := `case $status in *' online="false"'*|*' pending="true"'*) return 1 ;; esac
for part in '<current_dc present="true"' ` + sh.Word(`<resource id="`+r.Primitive+`"`)
	for _, n := range r.Nodes {
		answer += " " + sh.Word(`<node name="`+n+`"`)
	}
	return tasks.Question{Probe: r.Probe(), Query: crmmon.Snapshot, Answer: answer + `; do
	case $status in *"$part"*) ;; *) return 1 ;; esac
done
echo holds`}
}

// configured returns a script that exits 0 if the cluster has the primitive, knows
// all nodes, and has a joined member and none still joining. Unlike the
// configuration, membership does not survive a restart, so it proves that a
// coordinator will see changes. Errors from cibadmin are left for the next check
// to explain.
func configured(id string, nodes []string) sh.Script {
	all := "//primitive[@id='" + id + "' and //node_state[@join='member'] and not(//node_state[@in_ccm!='false' and @in_ccm!='0' and @join!='member'])"
	for _, n := range nodes {
		all += " and //node[@uname='" + n + "']"
	}
	return `if said=$(` + sh.Cmd("timeout", "20", "cibadmin", "--query", "--xpath", all+"]") + ` 2>&1); then exit 0; fi
`
}
