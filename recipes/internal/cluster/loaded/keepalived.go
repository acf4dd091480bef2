package loaded

import "github.com/hrun-dev/hrun/tasks/sh"

// Keepalived defines two functions, which start no process.
//
// keepalived_copy sets $keepalived_copy to the copy of its configuration that keepalived keeps open
// for its child processes. It fails if keepalived does not run, or is older than 2.2.
//
// "keepalived_words FILE" sets $keepalived_words to the lines of a file without comments and indentation.
const Keepalived sh.Script = `keepalived_copy() {
	set +f
	for keepalived_pidfile in /run/keepalived.pid /run/keepalived/keepalived.pid; do
		{ read -r keepalived_id <"$keepalived_pidfile"; } 2>/dev/null || continue
		for keepalived_copy in "/proc/$keepalived_id"/fd/*; do
			[ -f "$keepalived_copy" ] && [ -s "$keepalived_copy" ] && read -r keepalived_line <"$keepalived_copy" || continue
			[ "$keepalived_line" != '# /etc/keepalived/keepalived.conf' ] || return 0
		done
	done
	return 1
}
keepalived_words() {
	keepalived_words=
	while read -r keepalived_line; do
		case $keepalived_line in '' | '#'* | '!'*) continue ;; esac
		keepalived_words="$keepalived_words$keepalived_line
"
	done <"$1"
}
`
