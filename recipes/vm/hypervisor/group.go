package hypervisor

import "github.com/hrun-dev/hrun/tasks/sh"

// Tree sets $tree to the control group of the lab $lab: in systemd's hierarchy
// with cgroup v1, and in the unified one otherwise.
const Tree sh.Script = `tree=/sys/fs/cgroup/systemd
[ -e "$tree/cgroup.procs" ] || tree=/sys/fs/cgroup
tree=$tree/hrun/$lab
`

// Join defines the shell function join, which moves the shell into a control
// group under hrun in each hierarchy that systemd uses. Containers that shared
// a group would stop each other's services. It writes 0, meaning the writer,
// because $$ is wrong in a subshell.
const Join sh.Script = `join() {
	for hierarchy in /sys/fs/cgroup/systemd /sys/fs/cgroup/unified /sys/fs/cgroup; do
		[ -e "$hierarchy/cgroup.procs" ] || continue
		mkdir -p "$hierarchy/hrun/$1" && echo 0 >"$hierarchy/hrun/$1/cgroup.procs" || return
	done
}
`

// End defines the shell function end, which kills all processes in a control
// group under hrun and removes it from every hierarchy. A container's groups
// vanish concurrently, so only the final state is checked.
const End sh.Script = `end() {
	for hierarchy in /sys/fs/cgroup/systemd /sys/fs/cgroup/unified /sys/fs/cgroup; do
		[ -d "$hierarchy/hrun/$1" ] || continue
		tries=0
		while left=$(find "$hierarchy/hrun/$1" -name cgroup.procs -exec cat {} + 2>/dev/null); [ -n "$left" ]; do
			tries=$((tries + 1))
			[ "$tries" -le 200 ] || { echo "these processes do not end:" $left >&2; return 1; }
			kill -KILL $left 2>/dev/null
			sleep 0.05
		done
		find "$hierarchy/hrun/$1" -depth -type d -exec rmdir {} + || return
	done
}
`

// Halt defines the shell function halt, which asks all nspawn processes under a
// control group to shut down, and waits up to 20 seconds. Use [End] for any
// that remain.
const Halt sh.Script = `halt() {
	tries=0
	while left=$(find "$1" -path '*/supervisor/cgroup.procs' -exec cat {} + 2>/dev/null); [ -n "$left" ]; do
		[ "$tries" != 0 ] || kill -TERM $left 2>/dev/null
		tries=$((tries + 1))
		[ "$tries" -le 200 ] || { echo "these containers did not shut down, and are being killed:" $left >&2; return 0; }
		sleep 0.1
	done
}
`

// Alive is a probe fragment that prints whether the control group $group,
// excluding its children, has a process.
const Alive sh.Script = `state=stopped
if [ -e "$group/cgroup.procs" ]; then
	processes=$(cat "$group/cgroup.procs") || exit
	[ -z "$processes" ] || state=running
fi
`
