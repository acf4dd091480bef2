package corosync

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// reload makes all running members reread their configuration, which adds and
// removes nodes without a restart. It refuses changes that would split the cluster,
// or lose quorum outside maintenance mode.
// A member that has started since the change needs no reload.
type reload struct {
	Cluster string // the name: another cluster takes over nothing, but is restarted
	IDs     string // of the nodes of the new configuration, each between blanks
	Device  int    // votes of a quorum device
	Quorum  int    // how many votes of these and the device must be there for the new configuration to have quorum

	Addresses   string // ID=ADDRESS of each node, between blanks
	Maintenance *Maintenance
	Later       []string `definition:"-"` // handlers that a restart satisfies
}

var _ tasks.Action = reload{}

func (m Member) reload() reload {
	ids := make([]int, len(m.Nodes))
	for i, n := range m.Nodes {
		ids[i] = n.ID
	}
	slices.Sort(ids)
	r := reload{Cluster: m.Cluster, IDs: " ", Quorum: len(m.Nodes)/2 + 1, Addresses: " ", Maintenance: m.Maintenance, Later: m.restarts()}
	for _, n := range m.Nodes {
		r.Addresses += fmt.Sprintf("%d=%s ", n.ID, n.Address)
	}
	for _, id := range ids {
		r.IDs += strconv.Itoa(id) + " "
	}
	switch {
	case *m.TwoNode:
		r.Quorum = 1
	case m.Device != nil:
		r.Device = m.Device.Votes(len(m.Nodes))
		r.Quorum = (len(m.Nodes)+r.Device)/2 + 1
	}
	return r
}

// minority explains why nodes cannot be removed. The shell expands it.
const minority = "there is no quorum, so the removed nodes with IDs$unseen may be serving on their own: make sure that they are off, then run on this node: corosync-quorumtool -e $present"

// Do looks at the members as they are now. corosync-quorumtool exits with 2
// where there is no quorum, and marks a node that a quorum device votes for with
// A,V. A vote that is there already counts.
//
// The running configuration can differ from the file that was replaced, so this
// also handles other nodes and other addresses. corosync cannot reload the latter.
// A new token reaches the timers of the links only with a second reload.
func (r reload) Do() sh.Script {
	words := strings.Fields(r.IDs)
	return sh.Script(fmt.Sprintf(`(
wanted='%s' addresses=%[6]s
members=$(timeout 10 corosync-cmapctl totem.cluster_name && timeout 10 corosync-cmapctl runtime.members. && timeout 10 corosync-cmapctl nodelist.) || exit
votes=$(timeout 10 corosync-quorumtool -s)
case $? in
0) quorate=yes ;;
2) quorate=no ;;
*) exit 1 ;;
esac
present=0 listed=0 strangers= unseen= moved=
while read -r key type equals value; do
	case $key in
	[0-9]*) case "$equals $value" in A,V,*' (local)') present=$((present + %[5]d)) ;; esac ;;
	runtime.members.*.status)
		[ "$value" = joined ] || continue
		id=${key#runtime.members.} id=${id%%.status}
		case $wanted in *" $id "*) present=$((present + 1)) ;; *) strangers="$strangers $id" ;; esac
		;;
	totem.cluster_name)
		[ "$value" = %[4]s ] || { echo "the cluster $value runs here, and needs a restart"; exit 0; }
		;;
	nodelist.node.*.nodeid)
		id=$value listed=$((listed + 1))
		case $wanted in *" $id "*) ;; *) unseen="$unseen $id" ;; esac
		;;
	nodelist.node.*.ring0_addr)
		case $addresses in *" $id=$value "*) ;; *" $id="*) moved=yes ;; esac
		;;
	esac
done <<MEMBERS
$members
$votes
MEMBERS
if [ -n "$strangers" ]; then
	echo "removed nodes are still active members, with IDs$strangers: stop pacemaker and corosync there, or turn them off" >&2
	exit 1
fi
if [ -n "$moved" ]; then
	%[7]s
	exit
fi
if [ -n "$unseen" ] || [ $listed -ne %[8]d ]; then
	%[9]s || exit
fi
if %[10]s; then quorate=irrelevant; fi
if [ $quorate = yes ] && [ $present -lt %[2]d ]; then
	echo "only $present of %[3]d votes are present, and %[2]d are needed: the cluster would stop its service" >&2
	exit 1
fi
if [ $quorate = no ] && [ -n "$unseen" ]; then
	echo "%[11]s" >&2
	exit 1
fi
token() { timeout 10 corosync-cmapctl -g `+tokenKey+`; }
before=$(token)
timeout 20 corosync-cfgtool -R || exit
[ "$(token)" = "$before" ] || timeout 20 corosync-cfgtool -R || exit
%[12]s
)`, r.IDs, r.Quorum, len(words)+r.Device, sh.Quote(r.Cluster), r.Device,
		sh.Quote(r.Addresses), r.Maintenance.restart(r.Later).Do(), len(words), r.Maintenance.enter(), r.Maintenance.passive(), minority, checkLog))
}

// Paid tells whether corosync does not run, or has started since.
func (reload) Paid() sh.Script { return systemd.Reload("corosync").Paid() }
