package liveness

import (
	"path"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// CheckPath is the program with which keepalived tracks haproxy.
const CheckPath = "/usr/libexec/keepalived/proxy-runs"

const check = `#!/bin/sh
# Written by hrun; changes are lost.
#
# keepalived's check of haproxy: it fails if there is none, or if the current worker
# is stopped. It needs no privileges, and a busy haproxy cannot delay it.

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
`

// Check returns the tasks that install the program at [CheckPath].
func Check() []tasks.Task {
	dir := path.Dir(CheckPath)
	return []tasks.Task{
		file.Directory{Path: path.Dir(dir), Mode: 0o755},
		file.Directory{Path: dir, Mode: 0o755, Owner: "root:root"},
		file.Content{Path: CheckPath, Body: check, Mode: 0o755, Owner: "root:root"},
	}
}
