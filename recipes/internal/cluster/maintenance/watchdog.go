package maintenance

import (
	"cmp"
	"fmt"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/helper"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Unit is the name of the watchdog's service.
const Unit = "hrun-maintenance"

const programPath = "/usr/local/sbin/" + Unit

// Watchdog is the role that lets a node end hrun's maintenance mode after the run has
// gone. It must be in place on all nodes before any of them enters maintenance mode.
//
// That is safe if all nodes are online. Otherwise this node's partition must be
// allowed to run resources, and no machine outside it may hold the VIP.
//
// A node that boots during a change may have other settings than its peer. The watchdog
// keeps it from claiming the VIP too.
type Watchdog struct {
	VIP     VIP
	Timeout time.Duration // how long to wait for another run, in whole seconds
}

// On installs and starts the service.
func (w Watchdog) On(h *recipes.Host) error {
	restart := h.Handler("restart "+Unit, systemd.Restart(Unit))
	program := w.functions(cmp.Or(h.Connection.State, "/var/lib/hrun")) + loop
	h.DoThen(file.Content{Path: programPath, Body: header + string(program), Mode: 0o755, Owner: "root:root"}, restart)
	h.DoThen(systemd.UnitFile{Name: Unit + ".service", Body: unit}, restart)
	h.Do(systemd.Running(Unit))
	return nil
}

// Unwatched is the role of a node without a [Watchdog].
type Unwatched struct{}

// On stops and removes the service.
func (Unwatched) On(h *recipes.Host) error {
	h.Do(helper.Absent{What: Unit, Services: []string{Unit}})
	return nil
}

const unit = `# Written by hrun; changes are lost.
[Unit]
Description=End the maintenance mode of an interrupted hrun run
After=network.target

[Service]
ExecStart=/bin/sh ` + programPath + `
SyslogIdentifier=` + Unit + `
Restart=always
RestartSec=5

[Install]
WantedBy=multi-user.target
`

const header = `#!/bin/sh
# Written by hrun; changes are lost.
#
# Ends the maintenance mode that an interrupted run of hrun has left, once that is
# safe. To keep it on, run:
#   crm_attribute --name ` + Mark + ` --update administrator
`

// functions returns the settings and the functions of the program. A lost control
// node can keep the lock until sshd notices, which may take hours, so a held lock
// only extends the timeout.
func (w Watchdog) functions(state string) sh.Script {
	return sh.Script(fmt.Sprintf("timeout=%d\nlock=%s\nunfinished=%s\n",
		w.Timeout/time.Second, sh.Quote(state+"/lock"), sh.Quote(state+"/"+marker()),
	)) + Property + w.VIP.Functions() + `
# tick counts the $1 seconds since its last call, and succeeds once the time is up.
idle=0 busy=0
tick() {
	if [ -e "$lock" ] && ! flock -n "$lock" true; then
		[ $((busy += $1)) -ge $((timeout * 10)) ]
	else
		busy=0
		[ $((idle += $1)) -ge "$timeout" ]
	fi
}

# unsafe prints why maintenance mode must stay on, and fails if it need not.
unsafe() {
	status=$(timeout 20 crm_mon -1 --output-as=xml) || { echo 'pacemaker does not answer'; return; }
	case $status in *'<current_dc present="true"'*) ;; *) echo 'there is no coordinator'; return ;; esac
	case $status in *' pending="true"'*) echo 'a node is joining'; return ;; esac
	case $status in *' with_quorum="true"'*|*' no-quorum-policy="ignore"'*) ;; *) echo 'there is no quorum'; return ;; esac
	case $status in *' online="false"'*) ;; *) return 1 ;; esac
	locate || { echo "a node is offline, and $resource has no address"; return; }
	! held && ! vacant && echo "a node is offline, and another machine may hold $vip"
}

# away notes that this node has hung for $1 seconds or lost its link, and has the VIP.
absent=no
away() {
	if locate && held && { [ "$1" -ge 60 ] || ! linked; }; then absent=yes; fi
}

finish() (
	if ` + On + ` && property ` + Mark + ` && [ "$said" = hrun ]; then
		why=$(unsafe)
		if [ "$why,$absent" = 'there is no quorum,yes' ]; then
			echo 'the other nodes may have taken over while this one was away: ending maintenance mode, which stops its resources' >&2
		elif [ -n "$why" ]; then
			echo "$why"
			exit
		else
			` + outrank + ` || exit
			echo 'no run has finished the change in time: ending maintenance mode' >&2
		fi
	elif ` + On + `; then
		exit
	fi
	` + Leave + `)

# A node that is alone starts the resources after about 20 s, unless it has to wait for
# quorum, although it may only have booted with a key that its peer lacks.
hold() (
	votes=$(timeout 10 corosync-quorumtool -s 2>/dev/null) ||
		{ property no-quorum-policy 2>/dev/null && [ "$said" = ignore ]; } || exit
	printf '%s\n' "$votes" | grep -q '^Nodes: *1$' || exit
	locate && ! held && taken && ! ` + On + ` || exit
	echo "this node is alone during an unfinished change, and another machine holds $vip: entering maintenance mode" >&2
	owner=hrun
	` + set + `
)
`
}

// loop asks pacemaker instead of reading [CIB], which a full disk keeps from changing.
const loop sh.Script = `
read -r last _ </proc/uptime
told=
while sleep 5; do
	read -r now _ </proc/uptime
	elapsed=$((${now%.*} - ${last%.*})) last=$now
	mark=$(property ` + Mark + ` 2>/dev/null; echo "$said") || continue
	if [ "$mark" = unset ]; then
		idle=0 busy=0 absent=no told=
		[ ! -e "$unfinished" ] || hold
	elif away "$elapsed"; tick "$elapsed"; then
		why=$(finish)
		[ -z "$why" ] || [ "$why" = "$told" ] || echo "maintenance mode stays on: $why"
		told=$why
	fi
done
`
