{ shown=$(systemctl show -p FragmentPath,NeedDaemonReload 'a\x2db@*.service') || {
	rc=$?
	[ ! -d /run/systemd/system ] || exit $rc
	if [ -d /run/openrc ]; then init=OpenRC; else read -r init </proc/1/comm; fi
	echo "no systemd: ${init:-unknown}"
	exit 0
}
stale=read load=
for line in $shown; do
	case $line in
	NeedDaemonReload=yes) stale=stale ;;
	FragmentPath=|FragmentPath='/etc/systemd/system/a\x2db@.service') ;;
	FragmentPath=*) stale=stale ;;
	esac
done
echo $stale
} &&
{ p='/etc/systemd/system/a\x2db@.service' d=/etc/systemd/system
q=/etc/systemd/system
until [ -L "$q" ] || [ -z "$q" ]; do case $q in */*) q=${q%/*} ;; *) q= ;; esac; done
if [ -n "$q" ] && [ -e /etc/systemd/system ]; then
	way() {
		[ -n "$1" ] || return 0
		way "${1%/*}"
		[ -L "$1" ] || return 0
		case $(stat -c %u "$1") in 0|"${SUDO_UID:-0}"|"$(id -u)") ;; *) printf '%s\n' "$1 is a link that $(stat -c %U "$1") created, and is not followed: run as that user, or create the link as root" >&2; exit 2 ;; esac
		q=$(readlink "$1")
		case $q in /*) way "$q" ;; *) way "${1%/*}/$q" ;; esac
	}
	way /etc/systemd/system
fi
if [ -L "$p" ]; then
	l=$(readlink "$p") && printf 'link %s\n' "$l" && if [ -f "$p" ]; then stat -L -c 'linked-mode %a' "$p"; fi
elif [ -f "$p" ]; then
	size=$(stat -c 'file %a %u:%g %U:%G %s' "$p") && echo "${size% *}" && size=${size##* } &&
h=$(sha256sum <"$p") &&
case $h in
2d711642b726b04401627ca9fbac32f5c8530fb1903cc4db02258717921a4881*) echo "${h%% *}" ;;
*) echo "${h%% *} $size" && if [ "$size" -le 8192 ]; then text=; while IFS= read -r line; do text="$text$line
"; done <"$p" && text=$text$line && { [ ${#text} != "$size" ] || printf %s "$text"; }
elif [ "$size" -le 65536 ] && [ "$(tr -d '\000' <"$p" | wc -c)" -eq "$size" ]; then cat "$p"; fi ;;
esac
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
}
