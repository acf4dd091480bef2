{ shown=$(systemctl show -p LoadState,DropInPaths,FragmentPath,NeedDaemonReload haproxy.service) || {
	rc=$?
	[ ! -d /run/systemd/system ] || exit $rc
	if [ -d /run/openrc ]; then init=OpenRC; else read -r init </proc/1/comm; fi
	echo "no systemd: ${init:-unknown}"
	exit 0
}
stale=read load=
for line in $shown; do
	case $line in
	LoadState=*) load=${line#*=} ;;
	NeedDaemonReload=yes) [ "$load" = masked ] || stale=stale ;;
	FragmentPath=*) ;;
	esac
done
case $shown in
*/50-limits.conf*) ;;
*LoadState=loaded*DropInPaths=*) [ ! -f /etc/systemd/system/haproxy.service.d/50-limits.conf ] || stale=stale ;;
esac
echo $stale
} &&
{ for f in /etc/systemd/system/haproxy.service.d/*.conf; do
	if [ "$f" != /etc/systemd/system/haproxy.service.d/50-limits.conf ] && { [ -e "$f" ] || [ -L "$f" ]; }; then printf 'other %s\n' "${f##*/}" || exit; fi
done
} &&
{ p=/etc/systemd/system/haproxy.service.d/50-limits.conf d=/etc/systemd/system/haproxy.service.d
q=/etc/systemd/system/haproxy.service.d
until [ -L "$q" ] || [ -z "$q" ]; do case $q in */*) q=${q%/*} ;; *) q= ;; esac; done
if [ -n "$q" ] && [ -e /etc/systemd/system/haproxy.service.d ]; then
	way() {
		[ -n "$1" ] || return 0
		way "${1%/*}"
		[ -L "$1" ] || return 0
		case $(stat -c %u "$1") in 0|"${SUDO_UID:-0}"|"$(id -u)") ;; *) printf '%s\n' "$1 is a link that $(stat -c %U "$1") created, and is not followed: run as that user, or create the link as root" >&2; exit 2 ;; esac
		q=$(readlink "$1")
		case $q in /*) way "$q" ;; *) way "${1%/*}/$q" ;; esac
	}
	way /etc/systemd/system/haproxy.service.d
fi
if [ -L "$p" ]; then
	l=$(readlink "$p") && printf 'link %s\n' "$l" && if [ -f "$p" ]; then stat -L -c 'linked-mode %a' "$p"; fi
elif [ -f "$p" ]; then
	size=$(stat -c 'file %a %u:%g %U:%G %s' "$p") && echo "${size% *}" && size=${size##* } &&
h=$(sha256sum <"$p") &&
case $h in
e2631211a3955b0dc03f63d2da38856e2430398ba021abc5eaedd436d7f4984a*) echo "${h%% *}" ;;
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
