p='/srv/my data' e='/srv/my\040data' s=
if [ -e /dev/disk/by-uuid/1234 ]; then s=$(readlink -f /dev/disk/by-uuid/1234) && printf 'source %s\n' "$s" || exit; else echo source unknown; fi
m=$(e="$e" awk '$5 == ENVIRON["e"] { for (i = 7; i < NF && $i != "-"; i++); print "mount", $(i + 1), $(i + 2), $6, $(i + 3), $4; n = $3 }
END { if (n) print n }' /proc/self/mountinfo) || exit
if [ -n "$m" ]; then
	b=/sys/dev/block/${m##*
} m=${m%
*}
	printf '%s\n' "$m"
	d=${m##*"mount "} d=${d#* } d=${d%% *} r=
	if [ -L "$d" ]; then d=$(readlink -f "$d") && r=$d || exit; fi
	if [ -e "$b/loop/backing_file" ]; then
		r=$(cat "$b/loop/backing_file") || exit
	elif [ -e "$b/uevent" ]; then
		r=$(sed -n 's|^DEVNAME=|/dev/|p' "$b/uevent") || exit
	fi
	for b in /sys/fs/btrfs/*/devices; do
		if [ -e "$b/${d##*/}" ] && [ -n "$s" ] && [ -e "$b/${s##*/}" ]; then r=$s; fi
	done
	if [ -n "$r" ]; then printf 'real %s\n' "$r"; fi
elif [ -d "$p" ]; then
	r=$(cd -P "$p" && pwd -P) || exit
	if [ "$r" = "$p" ]; then echo place directory; else printf 'place via %s\n' "$r"; fi
elif [ -e "$p" ]; then
	if [ -f "$p" ]; then echo place file; else echo place other; fi
else
	d=$p
	while [ ! -e "$d" ]; do d=${d%/*} d=${d:-/}; done
	[ ! -d "$d" ] || [ -x "$d" ] || { printf 'cannot look into %s\n' "$d" >&2; exit 1; }
	r=$(cd -P "$d" 2>/dev/null && pwd -P) || r=$d
	if [ "$r" = "$d" ]; then echo place absent; else printf 'place via %s%s\n' "${r%/}" "${p#"$d"}"; fi
fi
p=/etc/fstab d=/etc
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
