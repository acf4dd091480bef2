package corosync

import (
	"fmt"
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// Apart is a role that waits until removed nodes have left the membership. Put it
// before [Member]: starting with a configuration that omits nodes that are still
// connected would cost the cluster its quorum. A partition without quorum may not
// remove nodes, because they may be serving on their own.
type Apart struct{ Member Member }

// On waits briefly for the removed nodes to disappear.
func (a Apart) On(h *recipes.Host) error {
	h.Do(a.wait())
	return nil
}

func (a Apart) wait() wait.Until {
	ids := " "
	for _, n := range a.Member.Nodes {
		ids += strconv.Itoa(n.ID) + " "
	}
	return wait.Until{
		Name: "those who leave are members no more", Within: 15 * time.Second,
		Holds: sh.Script(fmt.Sprintf(`command -v corosync-cmapctl >/dev/null || exit 0
state=$(systemctl show --value -p ActiveState corosync) || exit
[ "$state" = active ] || exit 0
members=$(timeout 10 corosync-cmapctl totem.cluster_name && timeout 10 corosync-cmapctl runtime.members. && timeout 10 corosync-cmapctl nodelist.) || exit
present=0 unseen=
while read -r key type equals value; do
	case $key in
	totem.cluster_name) [ "$value" = %s ] || exit 0 ;;
	runtime.members.*.status)
		id=${key#runtime.members.} id=${id%%.status}
		case $value,'%s' in
		joined,*" $id "*) present=$((present + 1)) ;;
		joined,*) echo "the node with the id $id still runs as a member: stop pacemaker and corosync there, or turn it off"; exit 1 ;;
		esac
		;;
	nodelist.node.*.nodeid) case '%[2]s' in *" $value "*) ;; *) unseen="$unseen $value" ;; esac ;;
	esac
done <<MEMBERS
$members
MEMBERS
if [ -z "$unseen" ] || %[3]s || timeout 10 corosync-quorumtool -s >/dev/null; then exit 0; fi
echo "%[4]s"
exit 1`, sh.Quote(a.Member.WithDefaults().Cluster), ids, a.Member.Maintenance.passive(), minority)),
	}
}
