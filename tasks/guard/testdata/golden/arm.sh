(
dir=/run/hrun
[ -w /run ] || dir=$hrun_state/run
dir=$dir/x
program='dir=$1
shift
alive() {
	for process in "$@"; do
		read -r stat <"/proc/${process%:*}/stat" && runs "${process#*:}" ${stat##*") "} || return
	done
}
runs() {
	case $2 in Z|X) return 1 ;; esac
	[ "$1" = "${21}" ]
}
signal_group() {
	case $(command -v kill) in
		/*) kill "-$1" -- "-$2" ;;
		*) kill "-$1" "-$2" ;;
	esac
}
finish() {
	alive "$1" && read -r stat <"/proc/${1%:*}/stat" || return
	set -- ${stat##*") "}
	signal_group TERM "$3"
	tries=0
	while [ "$tries" -lt 50 ] && signal_group 0 "$3"; do
		tries=$((tries + 1))
		sleep 0.1 || sleep 1
	done
	signal_group KILL "$3"
}
itself() { echo "$$:${20}"; }
read -r stat </proc/$$/stat && itself ${stat##*") "} >"$dir/process" && read -r up rest </proc/uptime || exit
end=$((${up%.*} + 900))
( sleep 5
) &
(
	read -r guard <"$dir/process"
	while alive "$guard"; do sleep 1; done
	kill -TERM 0
) &
trap '\''echo >"$dir/now"'\'' HUP INT TERM
until [ -e "$dir/now" ] || ! alive "$@"; do
	read -r up rest </proc/uptime && [ "${up%.*}" -lt "$end" ] || break
	sleep 0.5 || sleep 1
done
[ -e "$dir/now" ] || alive "$@" || finish "$1"
trap : HUP INT TERM
kill -TERM 0
wait
read -r up rest </proc/uptime
end=$((${up%.*} + 600))
said=/dev/null
if true >"$dir/said"; then said=$dir/said; fi
while :; do
	( true
) >"$said" 2>&1
	[ $? != 0 ] || break
	read -r up rest </proc/uptime && [ "${up%.*}" -lt "$end" ] || exit
	sleep 1
done
rm -rf "$dir"'
watched= process=$$
while [ "$process" -gt 1 ] && read -r stat <"/proc/$process/stat"; do
	set -- ${stat##*") "}
	watched="$watched $process:${20}"
	read -r called <"/proc/$process/comm" || break
	case $called in sh|ash|bash|busybox|csh|dash|doas|env|fish|ksh*|mksh|runuser|su|sudo|tcsh|zsh) ;; *) break ;; esac
	process=$2
done
[ -n "$watched" ] || exit
if [ -e "$dir/program" ]; then echo "${dir##*/} has not been rolled back yet" >&2; exit 1; fi
(umask 077 && rm -rf "$dir" && mkdir -p "$dir") && printf '%s\n' "$program" >"$dir/new" && mv "$dir/new" "$dir/program" || exit
export hrun_state
setsid sh "$dir/program" "$dir" $watched </dev/null >/dev/null 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&- &
tries=0
until [ -e "$dir/process" ]; do
	tries=$((tries + 1))
	[ "$tries" -le 200 ] || { echo 'the guard did not start' >&2; exit 1; }
	sleep 0.05 2>/dev/null || sleep 1
done
)
