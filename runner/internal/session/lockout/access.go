package lockout

import (
	"github.com/hrun-dev/hrun/internal/effect/accessfile"
	"github.com/hrun-dev/hrun/tasks/sh"
)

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
	[ ! -e "$dir/access/files" ] || restore_firewall || status=1
	restore_sshd || status=1
	exit $status
)
`

// saveHomes lists the home directories with keys, whose owner and mode sshd checks. One that the run creates
// is left out, since it cannot be removed before its files.
const saveHomes = `[ -e "$dir/homes" ] || { cut -d: -f6 /etc/passwd; echo "${HOME-}"; } | while IFS= read -r home; do
	[ ! -d "$home/.ssh" ] || (cd -P "$home" && pwd)
done >"$dir/homes"
`

// hooks have undo_runs restore the files and units that decide a login, then access, and only then the rest.
// The files of accounts are not among them, since others write to those too. What has been saved does not
// reach back to earlier runs.
func hooks() sh.Script {
	return `with_access() (
dir=$lockout_dir
umask 077
` + access + `"$@"
) </dev/null
gives_access() {
	case $2/ in ` + sh.Script(accessfile.Patterns()) + `) return 0 ;; esac
	if [ -d "$2/.ssh" ] && grep -qsxF -e "$2" "$lockout_dir/homes"; then return 0; fi
	case $1:${2%.service}/ in
	path:/etc/ssh/* | path:*/.ssh/* | path:*/systemd/system/ssh[./]* | path:*/systemd/system/sshd[./]*) ;;
	path:/etc/sudo* | path:/etc/doas* | path:/etc/pam.d/* | path:/etc/security/* | path:/etc/nsswitch.conf/ | path:/etc/shells/ | path:/etc/nologin/) ;;
	path:/etc/hosts.allow/ | path:/etc/hosts.deny/) ;;
	unit:ssh/ | unit:sshd/ | unit:ssh.socket/ | unit:sshd.socket/ | unit:networking/ | unit:systemd-networkd/ | unit:NetworkManager/) ;;
	*) return 1 ;;
	esac
}
reverses() {
	[ ! -s "$lockout_dir/earlier" ] || return
	case $1 in
	ufw* | firewalld* | iptables* | nftables*) [ -e "$lockout_dir/access/files" ] ;;
	account) [ -d "$lockout_dir/accounts" ] && [ ! -e "$lockout_dir/lasting" ] ;;
	*) false ;;
	esac
}
leaves_unit() { with_access restarts_sshd "$1"; }
access_restored() { with_access restore_access 2>/dev/null || :; }
`
}

// undo returns the script that undoes the runs whose IDs are its arguments. It restores access once more at
// the end, since a service may have replaced the live rules. Only that attempt reports failures.
func (w *watcher) undo() sh.Script {
	skip := "0"
	if w.cfg.Scope == Prune {
		skip = w.logged
	}
	return w.cfg.Undo + "\nlockout_dir=" + sh.Word(w.dir()) + " undo_skip=" + sh.Word(skip) + "\n" + hooks() + `with_access note_sshd
undo_runs "$@"
status=$?
with_access restore_access || status=1
exit $status`
}
