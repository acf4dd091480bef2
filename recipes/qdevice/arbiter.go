package qdevice

import (
	"fmt"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// Arbiter is the role of the tie-breaking host. It runs corosync-qnetd on TCP port
// 5403 of all addresses, and accepts only clients with a certificate from the CA.
// It must not be a node, or fail together with one. Clusters with different names
// and the same Credentials can share an arbiter.
type Arbiter struct {
	Cluster     string // corosync's name of the cluster
	Nodes       int    // not needed: the arbiter learns each cluster's size from its nodes
	Credentials Credentials
}

// The handler names. Everywhere restarts all nodes at once, for a change of
// arbiter or algorithm.
const (
	RestartArbiter          = "restart corosync-qnetd"
	RestartDeviceEverywhere = "restart corosync-qdevice everywhere"
	RestartDevice           = "restart corosync-qdevice"
)

const (
	arbiterUnit = "corosync-qnetd"
	deviceUnit  = "corosync-qdevice"

	arbiterDirectory = "/etc/corosync/qnetd/nssdb"
	deviceConfig     = "/etc/corosync/qdevice"
	deviceDirectory  = deviceConfig + "/net/nssdb"
)

// On installs the daemon and replaces the certificates that Debian's package
// generates.
//
// A restart withdraws the vote for a few seconds, so it waits until no cluster
// that uses the arbiter is missing a node.
func (a Arbiter) On(h *recipes.Host) error {
	d, err := a.Credentials.database(database{Directory: arbiterDirectory, Group: "coroqnetd", Nick: arbiterNick, Trust: arbiterTrust}, arbiterName, "arbiter")
	if err != nil {
		return err
	}
	restart := h.Handler(RestartArbiter, systemd.Restart(arbiterUnit))
	restart.Rolling = &recipes.Rolling{Name: a.Cluster + " arbiter", Before: []tasks.Task{wait.Until{
		Name:  fmt.Sprintf("the cluster %s can do without its arbiter", a.Cluster),
		Holds: idle,
	}}}
	h.Do(packages.Portable("corosync-qnetd", "libnss3-tools"))
	h.DoThen(loadedOptions{}, restart)
	h.DoThen(options{Etc: "/etc"}, restart)
	h.DoThen(d, restart)
	h.Do(systemd.Running(arbiterUnit))
	return nil
}

// idle exits 0 unless taking the vote away could cost a node its quorum: in every
// cluster, each connected node sees all nodes of its configuration.
const idle sh.Script = `state=$(systemctl show --value -p ActiveState ` + arbiterUnit + `) || exit 2
[ "$state" = active ] || exit 0
said=$(timeout 10 corosync-qnetd-tool -l) || exit 2
nodes=0
while read -r first second third rest; do
	set -- $rest
	case "$first $second" in
	'Cluster '*) cluster=${second%:} ;;
	'Node ID') node=${third%:} ;;
	'Configured node') nodes=$# ;;
	'Membership node') [ $# -ge $nodes ] || { echo "node $node of the cluster $cluster sees $# of $nodes nodes, and may need the arbiter's vote"; exit 1; } ;;
	esac
done <<STATUS
$said
STATUS`
