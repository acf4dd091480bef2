package lockout

import (
	"context"
	"slices"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Account is a user that a change is about to alter.
type Account struct {
	Name        string // empty for a group; groups are not saved
	NewPassword bool
	Lasting     bool // the change goes beyond the fields that are always restored
}

// saveAccounts returns the script that saves the accounts that are not saved yet. It creates the file
// "lasting" if a change will not be fully reversed.
func saveAccounts(all []Account) sh.Script {
	script := sh.Script(accountFiles)
	for _, a := range all {
		script += sh.Cmd("save_account", a.Name) + " || exit\n"
		if !a.Lasting {
			script += `[ -s "$saved/passwd" ] || `
		}
		script += `true >"$dir/lasting" || exit` + "\n"
		if a.NewPassword {
			script += sh.Cmd("mark_account", a.Name, "password") + " || exit\n"
		}
	}
	return script
}

// saveLogins returns the script that saves root and the login user, since any command could lock them out.
// The user is empty if the inventory does not name one.
func saveLogins(user string) sh.Script {
	return accountFiles + `for user in root "${SUDO_USER-}" "${DOAS_USER-}" ` + sh.Word(user) + `; do save_login "$user" || exit; done
`
}

// dropAccounts removes the saved password hashes from a host that keeps the run. They must outlast the
// disarming, since a lockout in a later batch undoes the whole run.
func (w *watcher) dropAccounts() {
	if w.guardsAccounts() && w.state() == kept {
		_ = w.ask(context.Background(), w.script(`[ ! -e "$dir/kept" ] || rm -rf "$dir/accounts"`)) // if this fails, the next watcher removes them
	}
}

// dropOldAccounts does the same for other runs, which may have been killed.
const dropOldAccounts = `for other in "${dir%/*}"/*; do
	case ${other##*/} in "$run"-*) ;; *) [ ! -e "$other/kept" ] || [ ! -d "$other/accounts" ] || rm -rf "$other/accounts" ;; esac
done
`

// unsaved returns the accounts that the watcher has not saved yet.
func (w *watcher) unsaved(all []Account) []Account {
	return slices.DeleteFunc(slices.Clone(all), func(a Account) bool { return slices.Contains(w.saved, a) })
}

// accountFiles reads local accounts. The directory accounts/NAME gets the user's entries in passwd and shadow,
// and a list of the user's groups. These files are empty if there is no such user.
const accountFiles = `entry() {
	[ ! -r "/etc/$1" ] || while IFS= read -r line; do
		case $line in "$2":*) printf '%s\n' "$line"; break ;; esac
	done <"/etc/$1"
}
groups_of() {
	while IFS=: read -r group _ number members; do
		case ,$members, in *,"$1",*) printf '%s\n' "$group:$number" ;; esac
	done </etc/group
}
is_name() { case $1 in '' | [-.]* | */*) false ;; esac; }
save_account() {
	saved=$dir/accounts/$1
	is_name "$1" && [ ! -e "$saved/passwd" ] || return 0
	mkdir -p "$saved" && groups_of "$1" >"$saved/groups" && entry shadow "$1" >"$saved/shadow" && entry passwd "$1" >"$saved/passwd"
}
mark_account() { ! is_name "$1" || true >"$dir/accounts/$1/$2"; }
save_login() {
	is_name "$1" && [ ! -e "$dir/accounts/$1/login" ] || return 0
	save_account "$1" && mark_account "$1" login || return
	IFS=: read -r _ _ _ _ _ home _ <"$saved/passwd" || return 0
	[ ! -f "$home/.ssh/authorized_keys" ] || cp -P "$home/.ssh/authorized_keys" "$saved/keys" 2>/dev/null || :
}
`

// accounts restores individual fields of the saved accounts, so other edits to passwd and shadow are preserved.
// A password is only restored if a task has changed it and hrun logs in to that account. Such an account is also
// recreated if it was removed, because the undo deletes the keys of its replacement.
//
// set_field prefers the host's own tool. It edits the file directly, under the same lock, if the tool is missing
// (as with BusyBox) or fails (as usermod does when asked to change the home of a user who is logged in).
const accounts = accountFiles + `with_field() {
	while IFS= read -r line || [ -n "$line" ]; do
		case $line in "$1":*)
			head= rest=$line: at=1
			while [ $at -lt $2 ]; do head=$head${rest%%:*}: rest=${rest#*:} at=$((at + 1)); done
			line=$head$3:${rest#*:}
			line=${line%:}
		esac
		printf '%s\n' "$line" || return
	done
}

# set_field takes FILE NAME NUMBER VALUE COMMAND...
set_field() (
	file=/etc/$1 name=$2 number=$3 value=$4
	shift 4
	! "$@" >/dev/null 2>&1 || exit 0
	(set -C && printf %s $$ >"$file.lock") || exit
	trap 'rm -f "$file.lock"' EXIT
	cp -p "$file" "$file+" && with_field "$name" "$number" "$value" <"$file" >"$file+" && mv "$file+" "$file" || exit
	! command -v restorecon >/dev/null || restorecon "$file"
)
report() {
	if [ $? = 0 ]; then
		printf 'restored the %s of %s\n' "$1" "$user"
	else
		printf 'the %s of %s could not be restored\n' "$1" "$user" >&2
		status=1
	fi
}

# restore_field takes WHAT FILE NUMBER PROGRAM OPTION, and optionally the argument that clears the field.
restore_field() {
	old=$(cut -d: -f$3 "$saved/$2")
	[ "$old" != "$(entry $2 "$user" | cut -d: -f$3)" ] || return 0
	set_field $2 "$user" $3 "$old" $4 $5 "${old:-${6-}}" "$user"
	report "$1"
}
restore_groups() {
	now=$(groups_of "$user" | cut -d: -f1) old=$(cut -d: -f1 "$saved/groups") failed=0
	[ "$(echo "$now" | sort)" != "$(echo "$old" | sort)" ] || return 0
	while IFS=: read -r group number; do
		[ -n "$(entry group "$group")" ] || groupadd -g "$number" "$group" || addgroup -g "$number" "$group"
		echo "$now" | grep -qxF "$group" || gpasswd -a "$user" "$group" || addgroup "$user" "$group" || failed=1
	done <"$saved/groups" >/dev/null 2>&1
	for group in $now; do
		echo "$old" | grep -qxF "$group" || gpasswd -d "$user" "$group" || delgroup "$user" "$group" || failed=1
	done >/dev/null 2>&1
	[ $failed = 0 ]
	report groups
}
restore_password() {
	old=$(cut -d: -f2 "$saved/shadow") now=$(entry shadow "$user" | cut -d: -f2) day=$(entry shadow "$user" | cut -d: -f3)
	hash=${now#"${now%%[!!]*}"} what=lock
	case $hash in '' | '*'*) want=$old ;; *) want=${old%%[!!]*}$hash ;; esac
	case $old in *[!!*]*) ;; *) [ "$want" = "$old" ] || want=$hash ;; esac
	if [ -e "$saved/login" ] && [ -e "$saved/password" ]; then want=$old what=password; fi
	if [ "$want" != "$now" ]; then
		printf '%s:%s\n' "$user" "$want" | set_field shadow "$user" 2 "$want" chpasswd -e
		report $what
		[ "$want" != "$old" ] || day=$(cut -d: -f3 "$saved/shadow")
		set_field shadow "$user" 3 "$day" chage -d "${day:--1}" "$user"
	fi
	[ "$day" != 0 ] || restore_field 'password expiry' shadow 3 chage -d -1
}
recreate() {
	IFS=: read -r _ _ uid gid comment home shell <"$saved/passwd"
	grep -q "^[^:]*:[^:]*:$gid:" /etc/group || groupadd -g "$gid" "$user" || return
	useradd -M -u "$uid" -g "$gid" -c "$comment" -d "$home" -s "$shell" "$user" || return
	[ ! -e "$home" ] || return 0
	mkdir -p "$home/.ssh" && { [ ! -e "$saved/keys" ] || cp -P "$saved/keys" "$home/.ssh/authorized_keys"; } && chown -hR "$uid:$gid" "$home" || return
	! command -v restorecon >/dev/null || restorecon -R "$home"
}
restore_account() {
	if [ -z "$(entry passwd "$user")" ]; then
		[ -e "$saved/login" ] || return 0
		recreate
		report account
	fi
	restore_groups
	if grep -q "^[^:]*:[^:]*:$(cut -d: -f4 "$saved/passwd"):" /etc/group; then restore_field 'primary group' passwd 4 usermod -g; fi
	if [ -d "$(cut -d: -f6 "$saved/passwd")" ]; then restore_field home passwd 6 usermod -d; fi
	restore_field shell passwd 7 usermod -s
	[ -s "$saved/shadow" ] || return 0
	restore_password
	restore_field 'password expiry' shadow 5 chage -M -1
	restore_field 'password expiry' shadow 7 chage -I -1
	restore_field expiry shadow 8 chage -E -1
}
restore_accounts() (
	result=0
	for saved in "$dir"/accounts/*; do
		user=${saved##*/} status=0
		[ ! -s "$saved/passwd" ] || restore_account
		if [ $status = 0 ]; then rm -rf "$saved"; else result=1; fi
	done
	exit $result
)
`
