unknown() {
{ find / -prune -group daemon >/dev/null 2>&1 || echo 'no group daemon'; }
}
p=/etc/app d=/etc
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
if { [ -L "$p" ] && [ -d "$p" ] && at=$(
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
		cd -P "./$c" || exit 2
		case $c in ''|.|..) ;; *) [ "$(pwd -P)" = "${w%/}/$c" ] || { printf 'another process is modifying %s\n' "$w" >&2; exit 2; } ;; esac
	fi
done 2>/dev/null
pwd -P); }; then p=$at; printf 'at %s\n' "$at"; fi
if [ -L "$p" ]; then
	l=$(readlink "$p") && printf 'link %s\n' "$l" && unknown
elif [ -f "$p" ]; then
	size=$(stat -c 'file %a %u:%g %U:%G %s' "$p") && echo "${size% *}" && case $size in *' root:daemon '*) ;; *) unknown ;; esac && size=${size##* }
elif [ -d "$p" ]; then
	size=$(stat -c 'directory %a %u:%g %U:%G %s' "$p") && echo "${size% *}" && case $size in *' root:daemon '*) ;; *) unknown ;; esac && size=${size##* } &&
(
cd -P "$p" || exit
IFS='
'
set -f
l='d conf.d
7aa7a5359173d05b63cfd682e3c38487f3cb4f7f1d60659fe59fab1505977d4c conf.d/a
l current'
for x in $l; do
	n=./${x#* }
	case $x in d\ *)
		if [ -L "$n" ] || { [ -e "$n" ] && [ ! -d "$n" ]; }; then printf 'no directory %s\n' "$n"; exit; fi
		[ ! -d "$n" ] || [ -x "$n" ] || { printf 'cannot look into %s\n' "$n" >&2; exit 1; } ;;
	esac
done
for x in $l; do
	n=./${x#* }
	if [ -e "$n" ] || [ -L "$n" ]; then printf '%s\0' "$n"; fi
done | xargs -0 -r stat -c '%f %u:%g %U:%G %n' || exit
s=$(for x in $l; do
	n=./${x#* }
	case $x in [dl]\ *) ;; *) if [ -f "$n" ] && [ ! -L "$n" ]; then printf '%s\0' "$n"; fi ;; esac
done | xargs -0 -r sha256sum) || exit
set -- $s
k=0
for x in $l; do
	n=./${x#* }
	if [ -L "$n" ]; then t=$(readlink "$n") && printf 'target %s %s\n%s\n' "${#t}" "$n" "$t" || exit; fi
	case $x in
	[dl]\ *) ;;
	*)
		if [ -L "$n" ] && [ -f "$n" ]; then stat -L -c 'linked-mode %a %n' "$n" || exit; fi
		if [ ! -f "$n" ] || [ -L "$n" ]; then continue; fi
		h=${1#\\}
		h=${h%% *}
		shift
		if [ "$h" = "${x%% *}" ]; then continue; fi
		z=$(stat -c %s "$n") || exit
		if [ "$z" -le 65536 ] && [ $((k + z)) -le 1048576 ] && [ "$(tr -d '\000' <"$n" | wc -c)" -eq "$z" ]; then
			k=$((k + z))
			printf 'body %s %s %s %s\n' "$z" "$h" "$z" "$n" && cat "$n" && echo || exit
		else
			printf 'body 0 %s %s %s\n\n' "$h" "$z" "$n"
		fi ;;
	esac
done
echo names
{ rc=$({ { find . -mindepth 1 -xdev -print0 -type d -print0; echo $? >&3; } | sort -z >&4; } 3>&1); } 4>&1
exit "$rc"
)
elif [ -e "$p" ]; then
	stat -c 'other %F' "$p"
elif [ -d "$d" ] && [ -x "$d" ]; then
	echo absent && unknown
else
	while [ ! -e "$d" ]; do d=${d%/*} d=${d:-/}; done
	[ ! -d "$d" ] || [ -x "$d" ] || { printf 'cannot look into %s\n' "$d" >&2; exit 1; }
	echo missing && unknown
fi
