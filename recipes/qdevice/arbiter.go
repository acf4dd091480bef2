package qdevice

import (
	"fmt"
	"strconv"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// Arbiter is the role of the tie-breaking host. It runs corosync-qnetd on TCP port
// 5403 of all addresses, and accepts only clients with a certificate from the CA.
// It must not be a node, or fail together with one.
type Arbiter struct {
	Cluster     string // corosync's name of the cluster
	Nodes       int    // number of nodes in the cluster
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
// generates. corosync-qnetd 3.0.3 accepts "req", not the "required" of its manual.
//
// A restart withdraws the vote for a few seconds, so it waits until all nodes are
// online and connected.
func (a Arbiter) On(h *recipes.Host) error {
	d, err := a.Credentials.database(database{Directory: arbiterDirectory, Group: "coroqnetd", Nick: arbiterNick, Trust: arbiterTrust}, arbiterName, "arbiter")
	if err != nil {
		return err
	}
	restart := h.Handler(RestartArbiter, systemd.Restart(arbiterUnit))
	restart.Rolling = &recipes.Rolling{Name: a.Cluster + " arbiter", Before: []tasks.Task{wait.Until{
		Name:  fmt.Sprintf("the cluster %s can do without its arbiter", a.Cluster),
		Holds: a.idle(),
	}}}
	h.Do(packages.Set{Names: []string{"corosync-qnetd", "libnss3-tools"}})
	h.DoThen(file.Line{
		Path: "/etc/default/corosync-qnetd", Line: `COROSYNC_QNETD_OPTIONS="-s req -c on"`, Match: "^COROSYNC_QNETD_OPTIONS=", Create: true,
	}, restart)
	h.DoThen(d, restart)
	h.Do(systemd.Running(arbiterUnit))
	return nil
}

// idle is the script that exits 0 unless taking the vote away could cost a node
// its quorum: no node of the cluster is connected, or all are and each sees all.
func (a Arbiter) idle() sh.Script {
	return "nodes=" + sh.Script(strconv.Itoa(a.Nodes)) + `
state=$(systemctl show --value -p ActiveState ` + arbiterUnit + `) || exit 2
[ "$state" = active ] || exit 0
said=$(timeout 10 corosync-qnetd-tool -l -c ` + sh.Word(a.Cluster) + `) || exit 2
there=0 whole=0
while read -r first second third rest; do
	case "$first $second" in
	'Node ID') there=$((there + 1)) ;;
	'Membership node')
		set -- $rest
		[ $# -lt "$nodes" ] || whole=$((whole + 1)) ;;
	esac
done <<STATUS
$said
STATUS
[ $there -eq 0 ] || [ $whole -eq "$nodes" ] || { echo "$there of $nodes nodes are connected to the arbiter, and $whole of them see all others: those may need its vote"; exit 1; }`
}
