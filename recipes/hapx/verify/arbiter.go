package verify

import (
	"strconv"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/recipes/qdevice"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// arbiter checks that all nodes are connected to the arbiter, if any, and have its
// vote. The drift check covers certificate validity.
func (r Recipe) arbiter(p *recipes.Play, nodes []inventory.Host) error {
	host, known := p.Inventory.Host(r.Arbiter)
	if !known {
		return nil
	}
	p.Stage("arbiter", []inventory.Host{host}, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(health.Look{
			Name: "nodes at the arbiter", Script: connected(r.Cluster, len(nodes)),
			Remedy: "check journalctl -u corosync-qdevice on the missing node and journalctl -u corosync-qnetd on the arbiter; TCP port 5403 must be open to the nodes",
		})
		return nil
	}))
	p.Stage("quorum device", nodes, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(health.Look{
			Name: "vote of the arbiter", Script: voted,
			Remedy: "in a split cluster the arbiter votes for one side only, so repair the split first; otherwise check journalctl -u corosync-qdevice on this node, and " +
				apply + " to repair certificates and settings",
		})
		return nil
	}))
	return nil
}

// connected is the script that counts a cluster's nodes at the arbiter, by what
// corosync-qnetd-tool(8) lists.
func connected(cluster string, nodes int) sh.Script {
	return "nodes=" + sh.Script(strconv.Itoa(nodes)) + `
said=$(timeout 10 corosync-qnetd-tool -l -v -c ` + sh.Word(cluster) + ` 2>&1) || { echo "corosync-qnetd does not answer: ${said:-the query timed out}"; exit 1; }
there=0 id= open= told=0
while read -r first second rest; do
	case "$first $second" in
	'Node ID') there=$((there + 1)) id=${rest%:} ;;
	'TLS active:') told=$((told + 1)); case $rest in 'Yes (client certificate verified)') ;; *) open="$open $id" ;; esac ;;
	esac
done <<STATUS
$said
STATUS
[ -z "$open" ] || { echo "the arbiter has not verified the certificates of the nodes with the ids$open"; exit 1; }
[ $there -eq $nodes ] || { echo "only $there of $nodes nodes are connected to the arbiter: the cluster may not survive the next failure"; exit 1; }
[ $told -eq $there ] || { echo "corosync-qnetd-tool does not tell whether the nodes' certificates are verified"; exit 1; }
echo "$there of $nodes are connected, and verified"`
}

// voted is the script that says whether a node has the arbiter's vote, and has
// shown its certificate for it.
var voted = `why=$(
` + qdevice.Voting().Holds + `
) || { echo "$why"; exit 1; }
said=$(timeout 10 corosync-qdevice-tool -s -v) || exit 2
case $said in
*'TLS active:'*'Yes (client certificate sent)'*) echo 'it votes, over TLS' ;;
*'TLS active:'*No*) echo 'the connection to the arbiter is not encrypted'; exit 1 ;;
*) echo 'corosync-qdevice-tool does not confirm that the node has sent its certificate over TLS'; exit 1 ;;
esac`
