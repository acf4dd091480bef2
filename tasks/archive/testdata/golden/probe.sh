( q=/var/cache
until [ -L "$q" ] || [ -z "$q" ]; do case $q in */*) q=${q%/*} ;; *) q= ;; esac; done
if [ -n "$q" ] && [ -e /var/cache ]; then
	way() {
		[ -n "$1" ] || return 0
		way "${1%/*}"
		[ -L "$1" ] || return 0
		case $(stat -c %u "$1") in 0|"${SUDO_UID:-0}"|"$(id -u)") ;; *) printf '%s\n' "$1 is a link that $(stat -c %U "$1") created, and is not followed: run as that user, or create the link as root" >&2; exit 2 ;; esac
		q=$(readlink "$1")
		case $q in /*) way "$q" ;; *) way "${1%/*}/$q" ;; esac
	}
	way /var/cache
fi
p=/var/cache/app.tar.gz d=/var/cache
if [ -L "$p" ]; then
	l=$(readlink "$p") && printf 'link %s\n' "$l"
elif [ -f "$p" ]; then
	stat -c 'file %a %u:%g %U:%G' "$p"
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
) &&
( q=/opt
until [ -L "$q" ] || [ -z "$q" ]; do case $q in */*) q=${q%/*} ;; *) q= ;; esac; done
if [ -n "$q" ] && [ -e /opt ]; then
	way() {
		[ -n "$1" ] || return 0
		way "${1%/*}"
		[ -L "$1" ] || return 0
		case $(stat -c %u "$1") in 0|"${SUDO_UID:-0}"|"$(id -u)") ;; *) printf '%s\n' "$1 is a link that $(stat -c %U "$1") created, and is not followed: run as that user, or create the link as root" >&2; exit 2 ;; esac
		q=$(readlink "$1")
		case $q in /*) way "$q" ;; *) way "${1%/*}/$q" ;; esac
	}
	way /opt
fi
if { [ -L /opt/app ] && [ -d /opt/app ] && at=$(
l=/opt/app/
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
pwd -P); }; then
	printf 'at %s\n' "$at" && stat -c 'directory %a %u:%g %U:%G' "$at"
else
p=/opt/app d=/opt
if [ -L "$p" ]; then
	l=$(readlink "$p") && printf 'link %s\n' "$l"
elif [ -f "$p" ]; then
	stat -c 'file %a %u:%g %U:%G' "$p"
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
) &&
{ find / -prune -group app >/dev/null 2>&1 || echo 'no group app'; } &&
{ command -v gzip >/dev/null || case $(readlink -f "$(command -v tar)") in */busybox*) ;; *) false ;; esac || echo lacking gzip
} &&
( if [ ! -f /var/cache/app.tar.gz ]; then exit; fi
s=$(sha256sum </var/cache/app.tar.gz) && echo "source ${s%% *}" ) &&
( i=/opt/app
if { [ -L "$i" ] && [ -d "$i" ] && at=$(
l="$i"/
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
pwd -P); }; then i=$at; fi
if [ ! -d "$i" ] || [ -L "$i" ]; then exit; fi
cd -P "$i" || exit
s=/dev/null
if [ -f ./.hrun-archive ] && [ ! -L ./.hrun-archive ]; then s=./.hrun-archive; fi
m=$({ rc=$({ {
	find . -xdev ! -type d -exec stat -c '%f %u:%g %s %n' {} + && find . -xdev -type d -exec stat -c '%f %u:%g - %n' {} + && {
		find . -xdev -type l -printf 'link - - %p//%l\n' 2>/dev/null ||
		find . -xdev -type l -exec sh -c 'for l; do t=$(readlink "$l") && printf "link - - %s//%s\n" "$l" "$t" || exit; done' sh {} +
	}
	echo $? >&3
} | sort >&4; } 3>&1); } 4>&1 && [ "$rc" = 0 ]
) || exit
printf '%s\n' "$m" | keep='etc
it'\''s' awk -v stamp="$s" '
function name() { return substr($0, length($1) + length($2) + length($3) + 4) }
function mine(n,   i) {
	if (n == "./.hrun-archive") return 0
	for (i = 1; i <= keeps; i++) if (n == "./" keep[i] || index(n, "./" keep[i] "/") == 1) return 0
	return 1
}
function above(n,   i) {
	for (i = 1; i <= keeps; i++) if (index("./" keep[i], n "/") == 1) return 1
	return 0
}
function tell(kind, n) { if (!once[n]++ && ++told[kind] <= 10) print kind " " n }
function link(   i) { n = name(); i = index(n, "//"); to = substr(n, i + 2); n = substr(n, 1, i - 1) }
BEGIN {
	keeps = split(ENVIRON["keep"], keep, "\n")
	if ((getline <stamp) > 0) print "stamp " $0
	while ((getline <stamp) > 0) {
		if ($1 == "link") { link(); target[n] = to; continue }
		n = name()
		if (mine(n)) { want[n] = $1 " " $2 " " $3; order[++wanted] = n }
	}
}
$1 == "link" { link(); if (mine(n) && n in target && target[n] != to) tell("changed", n); next }
{
	n = name()
	if (!mine(n)) next
	seen[n] = 1
	if (!(n in want)) { if (n != "." && !above(n)) tell("other", n) }
	else if (want[n] != $1 " " $2 " " $3) tell("changed", n)
}
END { for (i = 1; i <= wanted; i++) if (!(order[i] in seen)) tell("missing", order[i]) }' )
