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
