package loaded

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Runs defines the function "loaded_runs NAME PIDFILE...", which fails if a daemon does not run. It sets
// $loaded_pid, which is empty if the unit is active although no file names its process. Only then does it
// start a process.
const Runs sh.Script = `loaded_runs() {
	loaded_unit=$1.service
	shift
	for loaded_file; do
		{ read -r loaded_pid <"$loaded_file" && read -r _ loaded_name loaded_state _ <"/proc/$loaded_pid/stat"; } 2>/dev/null || continue
		# The kernel truncates the name.
		case "($loaded_unit" in "${loaded_name%?}"*) [ "$loaded_state" = Z ] || return 0 ;; esac
	done
	loaded_pid=
	[ -L "/run/systemd/units/invocation:$loaded_unit" ] && systemctl is-active --quiet "$loaded_unit"
}
`

// Ask adds the function "loaded_ask NAME PIDFILE COMMAND...", which sets $loaded_answer to the command's
// output. If it fails, that is a line for [Unreadable], or empty if the daemon does not run. A daemon may be
// starting or ending, so only two failures of the same process count, or one timeout.
const Ask = Runs + `loaded_ask() {
	loaded_daemon=$1 loaded_pidfile=$2 loaded_failed=none
	shift 2
	while :; do
		loaded_answer=$(exec timeout 10 "$@" 2>/dev/null) && [ -n "$loaded_answer" ] && return
		loaded_status=$? loaded_answer=
		loaded_runs "$loaded_daemon" "$loaded_pidfile" || return
		[ "$loaded_failed" = none ] || [ "$loaded_failed" = "$loaded_pid" ] || return
		[ "$loaded_failed" = none ] && [ $loaded_status != 124 ] || break
		loaded_failed=$loaded_pid
		sleep 2
	done
	case $loaded_status in
	124) loaded_answer='has timed out' ;;
	126 | 127) loaded_answer='is missing or cannot be run' ;;
	*) loaded_answer='has failed' ;;
	esac
	loaded_answer="` + unreadable + `$1 $loaded_answer"
	return 1
}
`

const unreadable = "unreadable: "

// NoPIDFile is the line for [Unreadable] if [Runs] finds no process ID.
const NoPIDFile = unreadable + "its PID file is missing or wrong"

// CmapFailed is the line for [Unreadable] if corosync-cmapctl fails after its first answer.
const CmapFailed = unreadable + "corosync-cmapctl has failed"

// Unreadable returns an error if a line of a probe's output says that the daemon could not be asked.
// A restart is left to the user: if the tool is at fault, every run would repeat it.
func Unreadable(daemon, printed string) error {
	for line := range strings.SplitSeq(printed, "\n") {
		why, found := strings.CutPrefix(line, unreadable)
		if found {
			return unreadableError{daemon, why}
		}
	}
	return nil
}

type unreadableError struct{ daemon, why string }

func (e unreadableError) Error() string {
	return fmt.Sprintf("%s runs, but hrun cannot read its settings: %s", e.daemon, e.why)
}

func (e unreadableError) Hint() string { return Remedy(e.daemon) }

// Remedy is the hint for an error of [Unreadable].
func Remedy(daemon string) string {
	return "if a tool is missing or damaged, reinstall its package. Otherwise run \"systemctl restart " + daemon +
		"\" on the node, after \"systemctl kill --signal KILL " + daemon + "\" if it hangs. Then apply again"
}
