package guard

import (
	"time"

	"github.com/hrun-dev/hrun/internal/script/detached"
	"github.com/hrun-dev/hrun/internal/script/procgroup"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// watched sets $watched to the PID:START of each process whose exit ends the
// run: the shell and its ancestors, up to the sshd connection process or hrun.
// A busy shell does not notice a disconnect, but they do.
const watched sh.Script = `watched= process=$$
while [ "$process" -gt 1 ] && read -r stat <"/proc/$process/stat"; do
	set -- ${stat##*") "}
	watched="$watched $process:${20}"
	read -r called <"/proc/$process/comm" || break
	case $called in sh|ash|bash|busybox|csh|dash|doas|env|fish|ksh*|mksh|runuser|su|sudo|tcsh|zsh) ;; *) break ;; esac
	process=$2
done
[ -n "$watched" ] || exit
`

// finish defines a function that kills the process group of the shell
// PID:START, so that it cannot interfere with the rollback. Unlike the runner, it
// does not spare the daemons that earlier scripts have left in that group.
const finish sh.Script = procgroup.Signal + `finish() {
	alive "$1" && read -r stat <"/proc/${1%:*}/stat" || return
	set -- ${stat##*") "}
	signal_group TERM "$3"
	tries=0
	while [ "$tries" -lt 50 ] && signal_group 0 "$3"; do
		tries=$((tries + 1))
		sleep 0.1 || sleep 1
	done
	signal_group KILL "$3"
}
`

// orphaned stops While, which shares the guard's process group, if the guard is
// killed.
const orphaned sh.Script = `(
	read -r guard <"$dir/process"
	while alive "$guard"; do sleep 1; done
	kill -TERM 0
) &
`

// program returns the guard's script. Its arguments are its directory and the
// processes to watch. A termination signal also triggers the rollback.
func (g Guard) program() sh.Script {
	program := `dir=$1
shift
` + detached.Alive + finish + detached.Itself + `read -r stat </proc/$$/stat && itself ${stat##*") "} >"$dir/process" && read -r up rest </proc/uptime || exit
end=$((${up%.*} + ` + sh.Script(seconds(g.Within, 15*time.Minute)) + `))
`
	if g.While != "" {
		program += sh.Subshell(g.While) + " &\n" + orphaned
	}
	// Set the trap only now: a subshell signalled during startup could inherit
	// it and never exit.
	program += `trap 'echo >"$dir/now"' HUP INT TERM
until [ -e "$dir/now" ] || ! alive "$@"; do
	read -r up rest </proc/uptime && [ "${up%.*}" -lt "$end" ] || break
	sleep 0.5 || sleep 1
done
[ -e "$dir/now" ] || alive "$@" || finish "$1"
`
	if g.While != "" {
		program += `trap : HUP INT TERM
kill -TERM 0
wait
`
	}
	if g.Undo != "" { // it is not the loop's condition, in which the shell would ignore "set -e"
		program += `read -r up rest </proc/uptime
end=$((${up%.*} + 600))
said=/dev/null
if true >"$dir/said"; then said=$dir/said; fi
while :; do
	` + sh.Subshell(g.Undo) + ` >"$said" 2>&1
	[ $? != 0 ] || break
	read -r up rest </proc/uptime && [ "${up%.*}" -lt "$end" ] || exit
	sleep 1
done
`
	}
	return program + `rm -rf "$dir"`
}
