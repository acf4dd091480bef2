package duplicate

import "github.com/hrun-dev/hrun/tasks/sh"

// findInstances sets $second_masters and $second_workers. An instance is a master with its workers, or a process
// that has neither.
const findInstances sh.Script = `set +f
second_masters= second_workers= second_state=
for second_dir in /proc/[0-9]*; do
	{ read -r second_name <"$second_dir/comm"; } 2>/dev/null || continue
	case $second_name in haproxy*) ;; *) continue ;; esac
	{ read -r second_stat <"$second_dir/stat"; } 2>/dev/null || continue
	set -- ${second_stat##*") "} # the state and the parent; see proc_pid_stat(5)
	{ read -r second_parent <"/proc/$2/comm"; } 2>/dev/null || second_parent=
	if [ "$second_parent" = "$second_name" ]; then
		second_workers="${second_workers}worker ${second_dir#/proc/} $2
"
	elif [ "$1" != Z ]; then
		second_masters="$second_masters ${second_dir#/proc/}"
	fi
done
second_by_agent() {
	second_args=
	{ read -r second_args <"/proc/$1/cmdline"; } 2>/dev/null # read drops the NUL bytes between arguments
	case $second_args in *-W-D-p/run/haproxy.pid-f/etc/haproxy/haproxy.cfg) ;; *) return 1 ;; esac
}
set -- $second_masters
`

// describeInstances has the masters as its arguments.
const describeInstances sh.Script = `if [ $# -lt 2 ] && [ -z "$second_state" ]; then
	:
elif ! command -v ss >/dev/null; then
	echo no ss
else
	[ -z "$second_state" ] || echo "$second_state"
	{ read -r second_recorded </run/haproxy.pid; } 2>/dev/null || second_recorded=
	for second_id; do
		printf 'master %s' "$second_id"
		[ "$second_id" != "$second_recorded" ] || printf ' pidfile'
		! grep -qs '/haproxy[.]service$' "/proc/$second_id/cgroup" || printf ' unit'
		if [ "/proc/$second_id/ns/pid" -ef /proc/self/ns/pid ]; then # the paths of a container are its own
			! tr '\0' '\n' 2>/dev/null <"/proc/$second_id/cmdline" | grep -qxF /etc/haproxy/haproxy.cfg || printf ' config'
			! second_by_agent "$second_id" || printf ' agent'
		fi
		echo
	done
	printf %s "$second_workers"
	ss -Hltnp
fi`
