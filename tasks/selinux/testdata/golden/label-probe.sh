if [ ! -e /sys/fs/selinux/enforce ] || grep -q ' /sys/fs/selinux selinuxfs ro' /proc/mounts; then echo disabled; exit 0; fi
type=$(sed -n 's/^[[:space:]]*SELINUXTYPE=\([^[:space:]]*\).*/\1/p' /etc/selinux/config) || exit
echo enabled
q=/srv/my.app
until [ -L "$q" ] || [ -z "$q" ]; do case $q in */*) q=${q%/*} ;; *) q= ;; esac; done
if [ -n "$q" ] && [ -e /srv/my.app ]; then
	way() {
		[ -n "$1" ] || return 0
		way "${1%/*}"
		[ -L "$1" ] || return 0
		case $(stat -c %u "$1") in 0|"${SUDO_UID:-0}"|"$(id -u)") ;; *) printf '%s\n' "$1 is a link that $(stat -c %U "$1") created, and is not followed: run as that user, or create the link as root" >&2; exit 2 ;; esac
		q=$(readlink "$1")
		case $q in /*) way "$q" ;; *) way "${1%/*}/$q" ;; esac
	}
	way /srv/my.app
fi
cd "/etc/selinux/$type/contexts/files" || exit
at=$(readlink -f /srv/my.app) || at=/srv/my.app
rule=$at
for f in file_contexts.subs file_contexts.subs_dist; do
	[ -e $f ] || continue
	other=$rule
	while read -r from to; do
		case $from in /*) case $rule in "$from"|"$from"/*) other=$to${rule#"$from"} ;; esac ;; esac
	done <$f || exit
	rule=$other
done
rule=$(printf '%s\n' "$rule" | sed 's/[.+()|^$]/\\&/g')'(/.*)?'
printf 'rule %s\n' "$rule"
look() {
	[ ! -e "$2" ] || grep -F -e "$rule" "$2" | while read -r expression context more; do
		[ "$expression" != "$rule" ] || [ -n "$more" ] || echo "$1 $context"
	done
}
look local file_contexts.local
look policy file_contexts
command -v semanage >/dev/null || echo missing semanage
[ -e "$at" ] || exit 0
printf 'at %s\n' "$at"
command -v restorecon >/dev/null || { echo missing restorecon; exit 0; }
echo "context $(stat -c %C "$at" 2>/dev/null)"
would=$({ restorecon -R -n -v "$at" || echo failed; } | grep -e '^Would relabel ' -e '^failed$' | head -n 10)
case $would in
*failed) exit 1 ;;
?*) printf '%s\n' "$would" ;;
esac
