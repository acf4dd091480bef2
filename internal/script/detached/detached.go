// Package detached has the scripts that start and find a process which outlives the run's shell, such as
// a guard. A process is named PID:START, since its ID alone may be reused (proc_pid_stat(5)).
package detached

import "github.com/hrun-dev/hrun/tasks/sh"

// Alive defines a function that checks whether all the given processes are running.
const Alive sh.Script = `alive() {
	for process in "$@"; do
		read -r stat <"/proc/${process%:*}/stat" && runs "${process#*:}" ${stat##*") "} || return
	done
}
runs() {
	case $2 in Z|X) return 1 ;; esac
	[ "$1" = "${21}" ]
}
`

// Itself defines a function that prints the name of the shell, given the fields of its stat file that
// follow the command.
const Itself sh.Script = `itself() { echo "$$:${20}"; }
`

// Background follows a command that begins with setsid. The command then runs without the caller's file
// descriptors and outside its session, so that stopping a script does not end it.
const Background sh.Script = " </dev/null >/dev/null 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&- &\n"
