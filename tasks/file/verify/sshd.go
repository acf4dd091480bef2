package verify

import "github.com/hrun-dev/hrun/tasks/sh"

// SSHD verifies an sshd(8) configuration, either the main file or an included
// one. sshd -t accepts references to missing files, but a missing
// TrustedUserCAKeys file blocks all certificate logins, and a missing
// RevokedKeys file all key logins. So both must exist, and the CA file must
// contain keys. pending lists files that earlier tasks write, which may be
// missing in check mode. In recent versions, RevokedKeys can list several files.
//
// sshd needs /run/sshd for the check, so it is created temporarily if missing.
func SSHD(pending ...string) sh.Script {
	excused := sh.Script(`''`)
	for _, p := range pending {
		excused += "|" + sh.Word(p)
	}
	return with("sshd", `sshd=$(command -v sshd) || exit
if [ ! -d /run/sshd ]; then
	mkdir -m 755 /run/sshd || exit
	trap 'rmdir /run/sshd' EXIT
fi
"$sshd" -t -f "$1" && settings=$("$sshd" -T -f "$1" && cat "$1") || exit
printf '%s\n' "$settings" | awk '
	{ key = tolower($1) }
	key == "trustedusercakeys" || key == "revokedkeys" {
		sub(/^[ \t]*[^ \t]+[ \t]+/, ""); sub(/[ \t]+$/, ""); gsub(/"/, "")
		if (key == "revokedkeys") while (match($0, /[ \t]+\//)) { print key, substr($0, 1, RSTART - 1); $0 = substr($0, RSTART + RLENGTH - 1) }
		if (tolower($0) != "none") print key, $0
	}' | sort -u | {
	rc=0
	while read -r key file; do
		if [ -f "$file" ]; then
			[ "$key" = revokedkeys ] || ssh-keygen -l -f "$file" >/dev/null || rc=1
		else
			case $file in
			`+excused+`) ;;
			*) printf '%s %s: there is no such file\n' "$key" "$file" >&2; rc=1 ;;
			esac
		fi
	done
	exit $rc
}`)
}
