package lockout

// sshd restarts the daemon if the undo has altered its configuration, or if it has been started, stopped or
// reloaded since it was saved. Otherwise it still runs as it did before, and a restart might load an edit that
// the undo knows nothing of.
//
// A socket cannot start while its service runs, and a daemon that has failed may have reached its start limit.
// Stopping these units ends no login, but removes /run/sshd, without which sshd cannot test its configuration.
const sshd = `sshd_units='ssh.socket sshd.socket ssh.service sshd.service'
active_sshd() {
	[ -d /run/systemd/system ] || return 0
	for name in $sshd_units; do
		! systemctl -q is-active $name || echo $name
	done
}
sshd_starts() {
	for name in $(active_sshd); do systemctl show -p Id,ActiveEnterTimestampMonotonic,ExecReload $name; done
}
sshd_files() {
	echo sshd_config sshd_config.d/* ssh_host_*_key $(sed -n 's/^[ 	]*[Ii]nclude[ 	]//p' sshd_config sshd_config.d/*) \
		/etc/default/ssh /etc/sysconfig/sshd /etc/systemd/system/ssh*.s* /etc/systemd/system/ssh*.d/*
}
sshd_config() (
	cd /etc/ssh || exit 0
	cat $(sshd_files) | sha256sum
) 2>/dev/null
save_sshd() { active_sshd >"$dir/access/sshd" && sshd_starts >"$dir/access/starts"; }
note_sshd() { [ ! -d "$dir/access" ] || [ -e "$dir/access/config" ] || sshd_config >"$dir/access/config"; }
restarts_sshd() {
	case $1 in ssh | sshd | ssh.service | sshd.service | ssh.socket | sshd.socket) [ -s "$dir/access/sshd" ] ;; *) false ;; esac
}
restore_sshd() {
	[ "$(cat "$dir/access/config")" != "$(sshd_config)" ] || [ "$(cat "$dir/access/starts")" != "$(sshd_starts)" ] || return 0
	controls_sshd || return 0
	load_sshd || return
	echo '` + restartedSSHD + `'
	sshd_config >"$dir/access/config"
	sshd_starts >"$dir/access/starts"
	return 0
}
controls_sshd() {
	[ -s "$dir/access/sshd" ] || { read -r daemon 2>/dev/null </var/run/sshd.pid && grep -qs '^sshd' "/proc/$daemon/comm"; }
}
load_sshd() {
	test_sshd || return
	if [ -s "$dir/access/sshd" ]; then restart_sshd $(cat "$dir/access/sshd"); else kill -HUP "$daemon"; fi
}
test_sshd() {
	daemon_path=$(command -v sshd) || return 0
	mkdir -p -m 755 /run/sshd
	problem=$("$daemon_path" -t 2>&1) || { echo "sshd was not restarted: $problem" >&2; return 1; }
}
restart_sshd() {
	systemctl daemon-reload
	for name do
		case $(systemctl is-enabled $name 2>/dev/null) in masked*) systemctl -q unmask $name ;; esac
	done
	running=$(active_sshd)
	[ -z "$running" ] || systemctl stop $running 2>/dev/null
	systemctl reset-failed $sshd_units 2>/dev/null
	started=0
	for name do systemctl start $name || started=1; done
	return $started
}
`

// restartedSSHD is a line of the undo's output. It reverses nothing by itself.
const restartedSSHD = "restarted sshd"
