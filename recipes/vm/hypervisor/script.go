// Package hypervisor provides what every kind of machine needs on a Linux host:
// control groups, networks and port forwarding. The host does not need systemd.
//
// A lab's processes are tracked by control group, never by PID files, since
// PIDs are reused. Under hrun/LAB there is a group machine/MACHINE for each
// machine, and forward/PORT-MACHINE for each forwarded port.
//
// Unsupported: This package exists for hrun's own use. Programs that import it
// keep working, but new ones should not use it.
package hypervisor

import "github.com/hrun-dev/hrun/tasks/sh"

// With wraps the script in a subshell that first sets variables, given as
// alternating names and values.
func With(script sh.Script, pairs ...string) sh.Script {
	return "(\n" + Assign(pairs...) + script + "\n)"
}

// Assign returns the script that sets variables.
func Assign(pairs ...string) (set sh.Script) {
	for i := 0; i+1 < len(pairs); i += 2 {
		set += sh.Script(pairs[i]) + "=" + sh.Word(pairs[i+1]) + "\n"
	}
	return set
}

// Alone locks the directory $image. Child processes inherit the lock, so the
// next run waits for a command that outlived a killed run.
const Alone sh.Script = `mkdir -p "$image" && exec 8>"$image/lock" || exit
flock -w 900 8 || { echo "another process has been using $image for 15 minutes" >&2; exit 1; }
`
