package lockout

import "github.com/hrun-dev/hrun/tasks/sh"

// Restoring files does not always let hrun back in. The record has no accounts, an older file of firewall
// rules may only add to the live ones, and a command that restarted sshd is not repeated. So a watcher of
// root saves these before the run changes them.

// access defines these functions, which need $dir:
//
//	save_access     saves the firewall and sshd, unless they have been saved
//	restore_access  restores what has been saved and differs, accounts too; it may be called again
//
// Each thing that they restore gets a line that starts with [restoredPrefix].
const access = accounts + liveRules + firewall + sshd + `same() { [ -e "$1" ] && [ -e "$2" ] && [ "$(cat "$1")" = "$(cat "$2")" ]; }
save_access() {
	[ ! -d "$dir/access" ] || return 0
	mkdir "$dir/access" && save_firewall && save_sshd || { rm -rf "$dir/access"; return 1; }
}
restore_access() (
	status=0
	restore_accounts || status=1
	[ -d "$dir/access" ] || exit $status
	restore_firewall || status=1
	restore_sshd || status=1
	exit $status
)
`

// hooks have undo_runs restore the files and units that decide a login, then access, and only then the rest.
// The files of accounts are not among them, since others write to those too. What has been saved does not
// reach back to earlier runs.
const hooks = `with_access() (
dir=$lockout_dir
umask 077
` + access + `"$@"
) </dev/null
gives_access() {
	case $1:${2%.service}/ in
	path:/etc/ssh/* | path:*/.ssh/* | path:/etc/default/ssh/ | path:/etc/sysconfig/sshd/ | path:*/systemd/system/ssh[./]* | path:*/systemd/system/sshd[./]*) ;;
	path:/etc/sudo* | path:/etc/doas* | path:/etc/pam.d/* | path:/etc/security/* | path:/etc/nsswitch.conf/ | path:/etc/shells/ | path:/etc/nologin/) ;;
	path:/etc/ufw/* | path:/etc/default/ufw/ | path:/etc/firewalld/* | path:/etc/nftables* | path:/etc/iptables/* | path:/etc/hosts.allow/ | path:/etc/hosts.deny/) ;;
	path:/etc/network/* | path:/etc/netplan/* | path:/etc/systemd/network/* | path:/etc/NetworkManager/*) ;;
	unit:ssh/ | unit:sshd/ | unit:ssh.socket/ | unit:sshd.socket/ | unit:networking/ | unit:systemd-networkd/ | unit:NetworkManager/) ;;
	*) return 1 ;;
	esac
}
reverses() {
	case $1 in ufw* | firewalld* | iptables* | nftables*) [ -d "$lockout_dir/access" ] && [ ! -s "$lockout_dir/earlier" ] ;; *) false ;; esac
}
leaves_unit() { with_access restarts_sshd "$1"; }
access_restored() { with_access restore_access 2>/dev/null || :; }
`

// undo returns the script that undoes the runs whose IDs are its arguments. It restores access once more at
// the end, since a service may have replaced the live rules. Only that attempt reports failures.
func (w *watcher) undo() sh.Script {
	skip := "0"
	if w.cfg.Scope == Prune {
		skip = w.logged
	}
	return w.cfg.Undo + "\nlockout_dir=" + sh.Word(w.dir()) + " undo_skip=" + sh.Word(skip) + "\n" + hooks + `with_access note_sshd
undo_runs "$@"
status=$?
with_access restore_access || status=1
exit $status`
}
