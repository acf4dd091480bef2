package accessfile

// InspectSSHD defines shell functions that change nothing:
//
//	active_sshd        prints the active units of sshd, sockets first
//	sshd_files         prints the files that the daemon reads, relative to /etc/ssh
//	sshd_unit_files    prints the files that only the start of a unit reads
//	find_daemon        sets $daemon to its PID and $options to its arguments, or fails
//	sshd_is_current    tests whether it has loaded all its files
//	sshd_may_restart   tests whether a restart would change nothing, and could be repeated if it failed
//	sshd_loads PATH... tests whether such a restart would read these paths of [SSHD]
//
// The daemon writes its PID at each start and reload. That says nothing about its socket, which Ubuntu generates
// from sshd_config. Without systemd, a daemon in the foreground may be what keeps a container alive.
const InspectSSHD = `sshd_units='ssh.socket sshd.socket ssh.service sshd.service'
active_sshd() {
	[ -d /run/systemd/system ] || return 0
	for name in $sshd_units; do
		! systemctl -q is-active $name || echo $name
	done
}
sshd_includes() { sed -n 's/^[ 	]*[Ii]nclude[ 	]//p' sshd_config sshd_config.d/*; }
sshd_files() { echo sshd_config sshd_config.d sshd_config.d/* ssh_host_*_key $(sshd_includes) $(sshd_includes | sed -n 's,/\*[^/]*$,,p'); }
sshd_unit_files() { echo /etc/default/ssh /etc/sysconfig/sshd /etc/systemd/system/ssh*.s* /etc/systemd/system/ssh*.d/*; }
find_daemon() {
	read -r daemon </var/run/sshd.pid && grep -q '^sshd' "/proc/$daemon/comm" || return
	grep -q '^Uid:	0	' "/proc/$daemon/status" && ! grep -q '^State:	Z' "/proc/$daemon/status" || return
	options=$(tr '\0' ' ' <"/proc/$daemon/cmdline" | sed 's/^sshd: //; s/ \[listener\].*//; s/^[^ ]*//')
} 2>/dev/null
detaches() { case $options in *' -D'* | *' -'[46eq]D*) false ;; esac; }

# none_newer takes a test of find(1), its argument, and files.
none_newer() {
	comparison=$1 reference=$2
	shift 2
	for file do
		[ -e "$file" ] || continue
		newer=$(find -L "$file" -prune "$comparison" "$reference") && [ -z "$newer" ] || return
	done
}
unit_has() { [ "$(systemctl show -p "$2" "$1")" = "$2=$3" ]; }
unit_is_current() {
	unit_has $1 NeedDaemonReload no || return
	started=$(systemctl show --timestamp=us+utc -p ActiveEnterTimestamp $1 || TZ=UTC systemctl show -p ActiveEnterTimestamp $1)
	none_newer -newerct "${started#* }" $(sshd_unit_files) || return
	if [ ${1#*.} = socket ] && [ -e /usr/lib/systemd/system-generators/sshd-socket-generator ]; then
		none_newer -newerct "${started#* }" $(sshd_files)
	fi
}
sshd_is_current() (
	cd /etc/ssh && find_daemon && none_newer -cnewer /var/run/sshd.pid $(sshd_files) || exit
	case $options in *' -f'*) exit 1 ;; esac
	for name in $(active_sshd); do unit_is_current $name || exit; done
) 2>/dev/null
sshd_may_restart() (
	sshd_is_current && sshd -t && find_daemon || exit
	set -f -- $(active_sshd)
	[ $# != 0 ] || { detaches && sshd -t $options; } || exit
	for name do
		unit_has $name LoadState loaded || exit
		[ ${name#*.} = socket ] || unit_has $name KillMode process || exit # any other mode may end the open logins
	done
) >/dev/null 2>&1
sshd_loads() {
	[ -z "$(active_sshd)" ] || return 0
	for file do
		case $file in /etc/ssh/*) ;; *) return 1 ;; esac
	done
}
`
