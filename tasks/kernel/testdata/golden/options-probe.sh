p=/etc/modprobe.d/hrun-nf_conntrack.conf d=/etc/modprobe.d
q=/etc/modprobe.d
until [ -L "$q" ] || [ -z "$q" ]; do case $q in */*) q=${q%/*} ;; *) q= ;; esac; done
if [ -n "$q" ] && [ -e /etc/modprobe.d ]; then
	way() {
		[ -n "$1" ] || return 0
		way "${1%/*}"
		[ -L "$1" ] || return 0
		case $(stat -c %u "$1") in 0|"${SUDO_UID:-0}"|"$(id -u)") ;; *) printf '%s\n' "$1 is a link that $(stat -c %U "$1") created, and is not followed: run as that user, or create the link as root" >&2; exit 2 ;; esac
		q=$(readlink "$1")
		case $q in /*) way "$q" ;; *) way "${1%/*}/$q" ;; esac
	}
	way /etc/modprobe.d
fi
if [ -L "$p" ]; then
	l=$(readlink "$p") && printf 'link %s\n' "$l" && if [ -f "$p" ]; then stat -L -c 'linked-mode %a' "$p"; fi
elif [ -f "$p" ]; then
	size=$(stat -c 'file %a %u:%g %U:%G %s' "$p") && echo "${size% *}" && size=${size##* } &&
h=$(sha256sum <"$p") &&
case $h in
c420bb3d277ba04f9eeb54fc794fc7e5dc168a214e448367940b83552b1a1d22*) echo "${h%% *}" ;;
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
