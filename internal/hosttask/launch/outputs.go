package launch

import (
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// A program gets pipes of its own, so /dev/stderr works for any user, and a daemon that it leaves
// behind cannot write into the output of later tasks. As in Ansible, they are read until all its
// children have closed them too, or until it has exited and nothing has come for a second.

// relay copies a pipe, and announces itself on descriptor 3. It stops at a mark, which loses nothing
// that is still in the pipe. Only /proc offers a way to send one without keeping the pipe open, so
// elsewhere the relay is killed.
//
// busybox sed reads a line ahead, and keeps NUL bytes only in what it prints by default.
const relay sh.Script = `hrun_relay() {
	export LC_ALL=C PATH="$PATH:/usr/bin:/bin"
	if command -v sed >/dev/null && { read -r hrun_pid hrun_rest </proc/self/stat; } 2>/dev/null; then
		echo "marked $hrun_pid" >&3
		exec sed "/^hrun-end-$$\$/{s/.*/` + blank + `/;q;}"
	fi
	exec sh -c 'echo "killed $$" >&3; exec cat'
}
`

// watch reads the announcements and the program's status, ends the relays if they fall silent, and
// exits with that status. Its input ends when both have.
const watch sh.Script = `hrun_watch() {
	PATH=$PATH:/usr/bin:/bin hrun_status=1 hrun_marked= hrun_killed= hrun_count=0
	while [ $hrun_count != 3 ] && read -r hrun_word hrun_number; do
		hrun_count=$((hrun_count + 1))
		case $hrun_word in
		status) hrun_status=$hrun_number ;;
		marked) hrun_marked="$hrun_marked $hrun_number" ;;
		killed) hrun_killed="$hrun_killed $hrun_number" ;;
		esac
	done
	exec 7<&0
	hrun_was=
	while :; do
		hrun_read=
		for hrun_pid in $hrun_marked; do read -r hrun_word </proc/$hrun_pid/io && hrun_read=$hrun_read$hrun_word; done
		[ "=$hrun_read" != "$hrun_was" ] || break
		hrun_was="=$hrun_read"
		sleep 1 &
		hrun_timer=$!
		{ read -r hrun_word <&7; kill -9 $hrun_timer; } &
		wait $hrun_timer || { wait; exit $hrun_status; }
		kill -9 $!
		wait
	done
	for hrun_pid in $hrun_marked; do (printf '\nhrun-end-%s\n\n' $$ >/proc/$hrun_pid/fd/0); done
	for hrun_pid in $hrun_killed; do kill $hrun_pid; done
	exit $hrun_status
}
`

// blank is the line that a relay prints for the mark. Progress shows no such line.
const blank = " \t \t "

// Piped runs a script with the pipes. Saved plans have digests of this text for async jobs, so it must not change.
func Piped(script sh.Script) sh.Script {
	return relay + watch + `{ { { {
	( exec 2>&4 3>&- 4>&- 6>&-
` + script + `
	)
	echo "status $?" >&3
} 2>/dev/null | hrun_relay >&6 4>&-; } 4>&1 | hrun_relay >&2; } 3>&1 | hrun_watch >/dev/null 2>&1 6>&-; } 6>&1`
}

// Printed returns what a script has written to one of the pipes.
func Printed(relayed string) string { return strings.TrimSuffix(relayed, "\n"+blank+"\n") }
