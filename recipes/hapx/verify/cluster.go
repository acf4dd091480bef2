package verify

import (
	"fmt"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// apply is the remedy for whatever hapx repairs.
const apply = "apply the recipe hapx to this cluster"

// cluster queries all nodes and compares the results on the control node, which is
// available whichever node is down.
func (r Recipe) cluster(p *recipes.Play, nodes []inventory.Host) error {
	if r.Verify.Clocks < time.Second {
		return fmt.Errorf("verify: clocks within %v of each other: want at least 1s, the precision of the comparison", r.Verify.Clocks)
	}
	var own []string
	var holders []tasks.Task
	for _, v := range r.VirtualIPs() {
		own = append(own, v.ID)
		holders = append(holders, health.Holders{
			Address: v.Address, NIC: v.NIC, Since: since(v.ID),
			Nowhere: "fix the other findings first, then " + apply + "; crm_mon -1 --inactive on a node shows why " + v.ID + " is not started",
			Twice:   "if the cluster is split, follow that finding; otherwise " + apply + ", which makes pacemaker remove the extra address",
		}.Of(nodes))
	}
	own = append(own, r.Pacemaker.Proxy.ID)
	p.Stage("cluster", []inventory.Host{recipes.ControlNode(p.Inventory)}, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(
			quorum(nodes),
			running(nodes, r.IDs(p.Inventory)),
			oneCluster(nodes),
			members(nodes),
			resources(nodes, own),
			failures(nodes),
			settings(nodes),
			leftByHand(nodes),
		)
		h.Do(holders...)
		h.Do(health.Clocks(nodes, r.Verify.Clocks))
		return nil
	}))
	return nil
}

// since returns a script that prints the Unix time at which the cluster started
// the resource on this node, if it did. cibadmin exits 105 if nothing matches and
// 102 if no cluster runs (crm_error(8)); its messages are then discarded.
func since(id string) sh.Script {
	return `name=$(timeout 10 crm_node --name 2>&1) || exit 0
said=$(timeout 10 cibadmin --query --xpath "//node_state[@uname='$name']//lrm_resource[@id=` + sh.Script("'"+id+"'") + `]/lrm_rsc_op[@operation='start']" 2>&1)
case $? in 0) ;; *) exit 0 ;; esac
said=${said#*' last-rc-change="'}
printf '%s\n' "${said%%'"'*}"`
}
