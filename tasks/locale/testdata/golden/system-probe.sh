if ! command -v locale >/dev/null; then l=none; else l=$(locale -a) || exit; fi
if ! printf '%s\n' "$l" | grep -qxF -e C.utf8 -e C.UTF-8; then echo 'lacking C.UTF-8'"$(sed -n 's/^ID\(_LIKE\)*=/ /p' /etc/os-release 2>/dev/null | tr -d "\n\"'")"; fi
if ! printf '%s\n' "$l" | grep -qxF -e de_DE.utf8 -e de_DE.UTF-8; then echo 'lacking de_DE.UTF-8'"$(sed -n 's/^ID\(_LIKE\)*=/ /p' /etc/os-release 2>/dev/null | tr -d "\n\"'")"; fi
if [ -L /etc/default/locale ] || { [ ! -e /etc/default/locale ] && [ ! -e /etc/debian_version ]; }; then
echo /etc/locale.conf
p=/etc/locale.conf d=/etc
q=/etc
until [ -L "$q" ] || [ -z "$q" ]; do case $q in */*) q=${q%/*} ;; *) q= ;; esac; done
if [ -n "$q" ] && [ -e /etc ]; then
	way() {
		[ -n "$1" ] || return 0
		way "${1%/*}"
		[ -L "$1" ] || return 0
		case $(stat -c %u "$1") in 0|"${SUDO_UID:-0}"|"$(id -u)") ;; *) printf '%s\n' "$1 is a link that $(stat -c %U "$1") created, and is not followed: run as that user, or create the link as root" >&2; exit 2 ;; esac
		q=$(readlink "$1")
		case $q in /*) way "$q" ;; *) way "${1%/*}/$q" ;; esac
	}
	way /etc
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
else
echo /etc/default/locale
p=/etc/default/locale d=/etc/default
q=/etc/default
until [ -L "$q" ] || [ -z "$q" ]; do case $q in */*) q=${q%/*} ;; *) q= ;; esac; done
if [ -n "$q" ] && [ -e /etc/default ]; then
	way() {
		[ -n "$1" ] || return 0
		way "${1%/*}"
		[ -L "$1" ] || return 0
		case $(stat -c %u "$1") in 0|"${SUDO_UID:-0}"|"$(id -u)") ;; *) printf '%s\n' "$1 is a link that $(stat -c %U "$1") created, and is not followed: run as that user, or create the link as root" >&2; exit 2 ;; esac
		q=$(readlink "$1")
		case $q in /*) way "$q" ;; *) way "${1%/*}/$q" ;; esac
	}
	way /etc/default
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
fi
