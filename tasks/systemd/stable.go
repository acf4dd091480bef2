package systemd

import (
	"fmt"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// watch returns a script that checks whether a service that was started after
// $began ends within a second. It waits only for the types that count as started
// once their process exists.
//
// A failed service fails the script. One that exits cleanly or that systemd
// restarts may be meant to, like a kubelet without its configuration. Unless the
// unit must be Stable, the script then leaves a note for the probe that
// verifies this start. A later task or run starts the service again.
//
// A oneshot service that has ended fails the verification, so the script only says why.
func (u Unit) watch() sh.Script {
	show := sh.Cmd("systemctl", "show", "-p", "Type,ActiveState,InvocationID", u.Name)
	var tolerate sh.Script
	if !u.Stable {
		tolerate = `case $later in *ActiveState=failed*) ;; *) mkdir -p "${hrun_state:?}" && ` + thisRun + ` && echo "$run" >` + u.note() + `; exit ;; esac
		`
	}
	return `first=$(` + show + `) || exit
case $first in *Type=simple*|*Type=exec*|*Type=idle*)
	later=$first
	case $first in *ActiveState=active*) sleep 1; later=$(` + show + `) && [ "$later" = "$first" ] ;; *) false ;; esac || {
		` + tolerate + `echo 'the service ended within a second of its start' >&2
		journalctl --sync >/dev/null 2>&1
		` + explain(u.Name) + `
		exit 1
	} ;;
*Type=oneshot*)
	case $first in *ActiveState=inactive*) echo 'the service has run and ended, since it has Type=oneshot; add RemainAfterExit=yes, or start it with a handler or a timer' >&2 ;; esac ;;
esac`
}

// thisRun sets $run to a name for the run's shell.
const thisRun = `read -r run </proc/sys/kernel/random/boot_id && run=$run.$$`

// note returns the path of the note, as a shell word.
func (u Unit) note() sh.Script { return `"$hrun_state"/` + sh.Word("ended-"+full(u.Name)) }

// probeNote prints "Ended=yes" if this shell has left the note, and removes it
// so that later probes report the real state.
func (u Unit) probeNote() sh.Script {
	return `if [ -f ` + u.note() + ` ] && read -r by <` + u.note() + ` && ` + thisRun + ` && [ "$by" = "$run" ]; then rm ` + u.note() + ` && echo Ended=yes; fi`
}

// planEnded reports a service that the task has just started, and that has ended.
func (u Unit) planEnded(c *tasks.Change) {
	c.Found = fmt.Sprintf("but it ended within a second: see journalctl -u %s; a systemd.Unit with Stable makes this an error", u.Name)
}
