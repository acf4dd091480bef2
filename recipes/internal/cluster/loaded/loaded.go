// Package loaded has what the tasks share that compare a running daemon with its files.
//
// Such a task changes nothing itself. It notifies the handlers that a change of the file
// would, so a repair keeps their order, and it is in sync once they are pending. It precedes
// the tasks that write the files, so that check and apply see the same state.
package loaded

import (
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// ProxyTask is the name of haproxy's task.
const ProxyTask = "haproxy has loaded its files"

// Pending returns the condition that a handler is pending, and still has to run. It starts
// no process unless there is a marker.
func Pending(m program.Marker) sh.Script {
	return `{ [ -e "$hrun_state"/owed/` + sh.Word(m.File()) + ` ] && { loaded_marker() ` + sh.Subshell(m.Probe()) + `
[ "$(loaded_marker)" = owed ]; }; }`
}

// Setting returns the step for a value that differs in the daemon.
func Setting(name, running, want string) tasks.Step {
	return tasks.Step{Field: name, Was: running, Want: want, Op: tasks.Update, Do: ":"}
}

// File returns the step for a file that has changed since the daemon read it.
func File(path string) tasks.Step { return Setting(path, "not loaded", "loaded") }

// Started defines the function "loaded_started PIDFILE TIME", where TIME is that of the file. It sets
// $loaded_started to the earliest time that a file can have which was changed since. That is before TIME if
// the clock was set back, which also moves the time of the boot. It starts no process.
const Started sh.Script = `loaded_started() {
	loaded_started=$2
	{ read -r pid <"$1" && read -r loaded_line <"/proc/$pid/stat"; } 2>/dev/null || return 0
	set -- $loaded_line # proc_pid_stat(5)
	case ${22} in '' | *[!0-9]*) return 0 ;; esac
	while read -r loaded_line loaded_time; do
		[ "$loaded_line" = btime ] || continue
		loaded_time=$((loaded_time + ${22} / 100))
		# A daemon takes a moment to write the file.
		[ $((loaded_time + 10)) -ge "$loaded_started" ] || loaded_started=$loaded_time
		break
	done </proc/stat
}
`
