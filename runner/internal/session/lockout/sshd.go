package lockout

import "github.com/hrun-dev/hrun/internal/effect/accessfile"

// sshd restarts the daemon if it has been started, stopped or reloaded since it was saved, or if it may have loaded
// files that the undo has altered. Otherwise it still runs as it did before, and a restart might load an edit that
// the undo knows nothing of.
//
// A socket cannot start while its service runs, and a daemon that has failed may have reached its start limit.
// Stopping these units ends no login, but removes /run/sshd, without which sshd cannot test its configuration.
//
// Without systemd, sshd gets a SIGHUP. It exits if it then cannot listen, so its options are saved to start it again.
const sshd = accessfile.InspectSSHD + `daemon_start() { find_daemon && stat -c "$daemon %z" /var/run/sshd.pid; }
sshd_starts() {
	reloads=
	daemon_start || reloads=,ExecReload
	for name in $(active_sshd); do systemctl show -p Id,ActiveEnterTimestampMonotonic$reloads $name; done
}
sshd_config() (
	cd /etc/ssh || exit 0
	cat $(sshd_files) $(sshd_unit_files) | sha256sum
) 2>/dev/null
save_sshd() {
	active_sshd >"$dir/access/sshd" && sshd_starts >"$dir/access/starts" || return
	if find_daemon && detaches; then printf %s "$options" >"$dir/access/options"; fi
}
note_sshd() { [ ! -d "$dir/access" ] || [ -e "$dir/access/config" ] || sshd_config >"$dir/access/config"; }
restarts_sshd() {
	case $1 in ssh | sshd | ssh.service | sshd.service | ssh.socket | sshd.socket) [ -s "$dir/access/sshd" ] ;; *) false ;; esac
}
sshd_needs_restart() {
	[ "$(cat "$dir/access/starts")" = "$(sshd_starts)" ] || return 0
	[ "$(cat "$dir/access/config")" != "$(sshd_config)" ] || return
	if [ -s "$dir/earlier" ] || ! find_daemon; then return 0; fi
	grep -q socket "$dir/access/sshd" && [ ! -e "$dir/risky" ] # a daemon-reload may have closed the socket
}
restore_sshd() {
	sshd_needs_restart || return 0
	[ -s "$dir/access/sshd" ] || [ -e "$dir/access/options" ] || find_daemon || return 0
	load_sshd $(cat "$dir/access/sshd") || return
	echo '` + restartedSSHD + `'
	sshd_config >"$dir/access/config"
	sshd_starts >"$dir/access/starts"
	return 0
}
load_sshd() {
	test_sshd || return
	if [ $# = 0 ]; then reload_daemon; else restart_sshd "$@"; fi || { echo 'sshd did not start' >&2; return 1; }
}
reload_daemon() {
	if previous=$(daemon_start) && find_daemon; then
		kill -HUP "$daemon" || return
	else
		(set -f && umask 022 && cd / && env -i "PATH=$PATH" "$daemon_path" $(cat "$dir/access/options")) </dev/null >/dev/null 2>&1 || return
	fi
	tries=0
	until latest=$(daemon_start) && [ "$latest" != "$previous" ]; do
		[ $((tries += 1)) -le 50 ] || return
		sleep 0.1 2>/dev/null || sleep 1
	done
}
test_sshd() {
	daemon_path=$(command -v sshd) || return 0
	mkdir -p -m 755 /run/sshd
	problem=$("$daemon_path" -t 2>&1) || { echo "sshd was not restarted: $(printf %s "$problem" | tr -s '\r\n' '  ')" >&2; return 1; }
}
restart_sshd() {
	systemctl daemon-reload
	for name do
		case $(systemctl is-enabled $name 2>/dev/null) in masked*) systemctl -q unmask $name ;; esac
	done
	running=$(active_sshd)
	if [ $# = 1 ] && [ "$running" = $1 ]; then # unlike a stop, this leaves the units that require it running
		systemctl reset-failed $1
		systemctl restart $1
		return
	fi
	[ -z "$running" ] || systemctl stop $running 2>/dev/null
	systemctl reset-failed $sshd_units 2>/dev/null
	started=0
	for name do systemctl start $name || started=1; done
	return $started
}
`

// restartedSSHD is a line of the undo's output. It reverses nothing by itself.
const restartedSSHD = "restarted sshd"
