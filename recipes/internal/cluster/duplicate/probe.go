package duplicate

import "github.com/hrun-dev/hrun/tasks/sh"

// findInstances sets $proxies_masters and $proxies_workers. An instance is a master with its workers, or a process
// that has neither.
const findInstances sh.Script = `set +f
proxies_masters= proxies_workers= proxies_state=
for proxies_dir in /proc/[0-9]*; do
	{ read -r proxies_name <"$proxies_dir/comm"; } 2>/dev/null || continue
	case $proxies_name in haproxy*) ;; *) continue ;; esac
	{ read -r proxies_stat <"$proxies_dir/stat"; } 2>/dev/null || continue
	set -- ${proxies_stat##*") "} # the state and the parent; see proc_pid_stat(5)
	{ read -r proxies_parent <"/proc/$2/comm"; } 2>/dev/null || proxies_parent=
	if [ "$proxies_parent" = "$proxies_name" ]; then
		proxies_workers="${proxies_workers}worker ${proxies_dir#/proc/} $2
"
	elif [ "$1" != Z ]; then
		proxies_masters="$proxies_masters ${proxies_dir#/proc/}"
	fi
done
proxies_by_agent() {
	proxies_args=
	{ read -r proxies_args <"/proc/$1/cmdline"; } 2>/dev/null # read drops the NUL bytes between arguments
	case $proxies_args in *-W-D-p/run/haproxy.pid-f/etc/haproxy/haproxy.cfg) ;; *) return 1 ;; esac
}
set -- $proxies_masters
`

// describeInstances has the masters as its arguments.
//
// Its functions take a process ID:
//
//	proxies_base     prints the directory of its relative paths, if that is known. A chroot changes the working
//	                 directory, so only an absolute path after -C can name that.
//	proxies_config   reads its arguments, and prints whether it has the managed configuration, or may have. -f may
//	                 also name a directory of configuration files.
const describeInstances sh.Script = `proxies_list() { tr '\0' '\n' 2>/dev/null <"/proc/$1/$2"; }
proxies_base() {
	if [ "/proc/$1/root" -ef / ]; then
		echo "/proc/$1/cwd"
	else
		proxies_list "$1" cmdline | sed -n '/^-C$/{n;p;}' | tail -n 1 | grep ^/
	fi
}
proxies_config() {
	proxies_option= proxies_doubt= proxies_dir=$(proxies_base "$1")
	while IFS= read -r proxies_arg; do
		case $proxies_arg in /*) proxies_path=$proxies_arg ;; *) proxies_path=${proxies_dir:+$proxies_dir/$proxies_arg} ;; esac
		if [ "$proxies_path" = /etc/haproxy/haproxy.cfg ] || [ "$proxies_path" -ef /etc/haproxy/haproxy.cfg ] ||
			{ [ "$proxies_option" = -f ] && [ "$proxies_path" -ef /etc/haproxy ]; }; then
			printf ' config'
			return
		fi
		[ "$proxies_option,$proxies_path" != -f, ] || proxies_doubt=' maybe-config'
		proxies_option=$proxies_arg
	done
	printf %s "$proxies_doubt"
}
if [ $# -lt 2 ] && [ -z "$proxies_state" ]; then
	:
elif ! command -v ss >/dev/null; then
	echo no ss
else
	[ -z "$proxies_state" ] || echo "$proxies_state"
	{ read -r proxies_recorded </run/haproxy.pid; } 2>/dev/null || proxies_recorded=
	for proxies_id; do
		printf 'master %s' "$proxies_id"
		[ "$proxies_id" != "$proxies_recorded" ] || printf ' pidfile'
		! grep -qs '/haproxy[.]service$' "/proc/$proxies_id/cgroup" || printf ' unit'
		if [ "/proc/$proxies_id/ns/pid" -ef /proc/self/ns/pid ]; then # the paths of a container are its own
			proxies_list "$proxies_id" cmdline | proxies_config "$proxies_id"
			! proxies_by_agent "$proxies_id" || printf ' agent'
			! proxies_list "$proxies_id" environ | grep -qx OCF_RESOURCE_TYPE=haproxy || printf ' ocf'
		fi
		echo
	done
	printf %s "$proxies_workers"
	ss -Hltnp
fi`
