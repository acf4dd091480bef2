package lockout

import (
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// attended are the scripts of a watcher that has no process and no files on the host: the open login runs
// the undo. That is enough where no firewall can cut it, and all that a host can do if it cannot keep a
// process. Only the control node knows the state; see [watcher.note].
type attended struct{ *watcher }

func (a attended) arm(inventory.Connection) sh.Script { return a.says(armed) }
func (a attended) renew(time.Duration) sh.Script      { return a.says(armed) }
func (a attended) diagnose() sh.Script                { return a.says(armed) + findLimit + `echo "$limited"` }
func (a attended) disarm(bool) sh.Script              { return a.says(kept) }
func (a attended) follow() sh.Script                  { return a.fire() }
func (a attended) fireWait() time.Duration            { return undoWait }

func (a attended) says(s state) sh.Script { return a.enter() + sh.Cmd("echo", string(s)) + "\n" }

func (a attended) fire() sh.Script {
	return a.enter() + `undo() ` + sh.Subshell(a.undo()) + `
if said=$(undo "$run" 2>&1 </dev/null); then echo undone; else echo partial; fi
printf '\n%s\n' "$said"`
}
