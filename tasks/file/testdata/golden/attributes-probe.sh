unknown() {
{ find / -prune -user daemon >/dev/null 2>&1 || echo 'no user daemon'; } &&
{ find / -prune -group daemon >/dev/null 2>&1 || echo 'no group daemon'; }
}
p=/var/lib/app d=/var/lib
q=/var/lib
until [ -L "$q" ] || [ -z "$q" ]; do case $q in */*) q=${q%/*} ;; *) q= ;; esac; done
if [ -n "$q" ] && [ -e /var/lib ]; then
	way() {
		[ -n "$1" ] || return 0
		way "${1%/*}"
		[ -L "$1" ] || return 0
		case $(stat -c %u "$1") in 0|"${SUDO_UID:-0}"|"$(id -u)") ;; *) printf '%s\n' "$1 is a link that $(stat -c %U "$1") created, and is not followed: run as that user, or create the link as root" >&2; exit 2 ;; esac
		q=$(readlink "$1")
		case $q in /*) way "$q" ;; *) way "${1%/*}/$q" ;; esac
	}
	way /var/lib
fi
if [ -L "$p" ]; then
	l=$(readlink "$p") && printf 'link %s\n' "$l" && unknown
elif [ -f "$p" ]; then
	size=$(stat -c 'file %a %u:%g %U:%G %s' "$p") && echo "${size% *}" && case $size in *' daemon:daemon '*) ;; *) unknown ;; esac && size=${size##* }
elif [ -d "$p" ]; then
	size=$(stat -c 'directory %a %u:%g %U:%G %s' "$p") && echo "${size% *}" && case $size in *' daemon:daemon '*) ;; *) unknown ;; esac && size=${size##* } &&
{ { rc=$({ { find "$p" -xdev -exec stat -c '%u:%g %U:%G' {} +; echo $? >&3; } | sort | uniq -c >&4; } 3>&1); } 4>&1 && [ "$rc" = 0 ]; }
elif [ -e "$p" ]; then
	stat -c 'other %F' "$p"
elif [ -d "$d" ] && [ -x "$d" ]; then
	echo absent && unknown
else
	while [ ! -e "$d" ]; do d=${d%/*} d=${d:-/}; done
	[ ! -d "$d" ] || [ -x "$d" ] || { printf 'cannot look into %s\n' "$d" >&2; exit 1; }
	echo missing && unknown
fi
