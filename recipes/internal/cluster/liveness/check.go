package liveness

import (
	"path"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// CheckPath is the program with which keepalived tracks haproxy.
const CheckPath = "/usr/libexec/keepalived/proxy-runs"

// ContestedPath lists the VIPs that a second router could take during a change of shared
// settings, as lines of "ADDRESS PORT". It exists only until all routers have reloaded;
// its name carries the version.
const ContestedPath = "/etc/keepalived/contested-vips.1"

// Yields defines a function that succeeds if this node has no contested VIP, and another
// machine answers for one. A refused connection counts, because a new node does not know
// the old port, unless a gateway's firewall may have refused it.
// It takes at most a second.
const Yields sh.Script = `yields() {
	[ -r ` + ContestedPath + ` ] && shown=$(ip -o addr show) || return
	while read -r vip port; do
		case $shown in *" $vip/"*) return 1 ;; esac
	done <` + ContestedPath + `
	answers=$(while read -r vip port; do
		case $(LC_ALL=C timeout 1 bash -c 'exec 3<>"/dev/tcp/$0/$1" && echo accepted' "$vip" "$port" 2>&1) in
		*accepted*) echo held ;;
		*refused*) case $(ip route get "$vip") in *" via "*) ;; *) echo held ;; esac ;;
		esac &
	done <` + ContestedPath + `)
	[ -n "$answers" ]
}`

// The rule for contested VIPs is not a script of its own, because a master that reloads
// with a new script may release the VIPs. A haproxy that hangs passes: its restart takes no
// longer than a failover, and the last node would lose the VIPs until the next election.
const check = `#!/bin/sh
# Written by hrun; changes are lost.
#
# keepalived's check of haproxy: it fails if there is none. During an unfinished change,
# it also fails while another node has the VIPs.

` + string(Yields) + `
! yields || exit 1
{ read -r master <` + pidPath + `; } 2>/dev/null || exec pgrep -x haproxy
{ read -r _ name state _ <"/proc/$master/stat"; } 2>/dev/null && [ "$name" = '(haproxy)' ] && [ "$state" != Z ]
`

// Processes are the arguments with which pgrep and pkill select haproxy's master and workers. The
// name alone also matches the resource agent, and a haproxy that only checks or asks something.
// Those have no pid file.
const Processes = `-f '^[^ ]*haproxy .*-p /'`

// Serves is the condition that haproxy runs, and that no signal has stopped its current worker.
const Serves sh.Script = `(
set +f
{ read -r master <` + pidPath + `; } 2>/dev/null || master= # then any haproxy counts
newest=-1 verdict=1
for dir in /proc/[0-9]*; do
	{ read -r name <"$dir/comm" && [ "$name" = haproxy ] && read -r stat <"$dir/stat"; } 2>/dev/null || continue
	set -- $stat # proc_pid_stat(5)
	if [ "$1" = "$master" ]; then
		start=0 # it counts only if it has no worker
	elif [ "$4" = "${master:-$4}" ]; then
		start=${22}
	else
		continue
	fi
	[ "$3" != Z ] && [ "$start" -ge "$newest" ] || continue
	newest=$start verdict=0
	[ "$3" != T ] || verdict=1
done
exit "$verdict"
)`

// Check returns the tasks that install the program at [CheckPath].
func Check() []tasks.Task {
	dir := path.Dir(CheckPath)
	return []tasks.Task{
		file.Directory{Path: path.Dir(dir), Mode: 0o755},
		file.Directory{Path: dir, Mode: 0o755, Owner: "root:root"},
		file.Content{Path: CheckPath, Body: check, Mode: 0o755, Owner: "root:root"},
	}
}
