q=/etc/ssh/ssh_known_hosts2
if [ -f "$q" ] && [ -r "$q" ]; then
	[ "$(stat -L -c %s "$q")" -le 1048576 ] || { echo "$q is larger than 1 MiB" >&2; exit 1; }
	l=$(readlink "$q") || l=
	if [ "${l##*/}2" != "${q##*/}" ]; then awk '{ print "second " $0 }' "$q" || exit; fi
fi
if [ -L "$q" ]; then l=$(readlink "$q") && printf 'linked %s\n' "$l" || exit; fi
p=/etc/ssh/ssh_known_hosts d=/etc/ssh
q=/etc/ssh
until [ -L "$q" ] || [ -z "$q" ]; do case $q in */*) q=${q%/*} ;; *) q= ;; esac; done
if [ -n "$q" ] && [ -e /etc/ssh ]; then
	way() {
		[ -n "$1" ] || return 0
		way "${1%/*}"
		[ -L "$1" ] || return 0
		case $(stat -c %u "$1") in 0|"${SUDO_UID:-0}"|"$(id -u)") ;; *) printf '%s\n' "$1 is a link that $(stat -c %U "$1") created, and is not followed: run as that user, or create the link as root" >&2; exit 2 ;; esac
		q=$(readlink "$1")
		case $q in /*) way "$q" ;; *) way "${1%/*}/$q" ;; esac
	}
	way /etc/ssh
fi
if { [ -L "$p" ] && [ -f "$p" ] && at=$(
l="$p"/
cd /
while [ -n "$l" ]; do
	c=${l%%/*} l=${l#*/} w=$(pwd -P)
	if [ -L "./$c" ]; then
		s=$(stat -c '%u %i %z' "./$c") t=$(readlink "./$c")
		[ "$s" = "$(stat -c '%u %i %z' "./$c")" ] || s=
		case $s in "0 "*|"${SUDO_UID:-0} "*|"$(id -u) "*) ;; *) :; exit 2 ;; esac
		case $t in /*) cd / ;; esac
		l=$t/$l
	else
		[ -n "$l" ] || { printf '%s\n' "${w%/}/$c"; exit; }; cd -P "./$c" || exit 2
		case $c in ''|.|..) ;; *) [ "$(pwd -P)" = "${w%/}/$c" ] || { printf 'another process is modifying %s\n' "$w" >&2; exit 2; } ;; esac
	fi
done 2>/dev/null
exit 2); }; then p=$at; printf 'at %s\n' "$at"; fi
if [ -L "$p" ]; then
	l=$(readlink "$p") && printf 'link %s\n' "$l"
elif [ -f "$p" ]; then
	size=$(stat -c 'file %a %u:%g %U:%G %s' "$p") && echo "${size% *}" && size=${size##* } &&
if [ "$size" -gt 1048576 ]; then echo large; else echo text; cat "$p"; fi
elif [ -d "$p" ]; then
	stat -c 'directory %a %u:%g %U:%G' "$p"
elif [ -e "$p" ]; then
	stat -c 'other %F' "$p"
elif [ -d "$d" ] && [ -x "$d" ]; then
	echo absent
else
	while [ ! -e "$d" ]; do d=${d%/*} d=${d:-/}; done
	[ ! -d "$d" ] || [ -x "$d" ] || { printf 'cannot look into %s\n' "$d" >&2; exit 1; }
	echo missing
fi
