# haproxy cannot tell which files it has read. But a file that has not changed since a worker
# started is the one that it has. A record of their digests keeps that knowledge when a file is
# touched or replaced. Each worker has its own, with lines "path PATH" and those of sha256sum.

# proxy_worker finds the newest worker, or a haproxy without a master. It sets $proxy_start, in
# hundredths of a second since boot, and $proxy_record. It fails if none runs.
proxy_worker() {
	{ read -r proxy_master <"$proxy_pidfile"; } 2>/dev/null || return
	proxy_start=0 proxy_record= proxy_children=
	set +f
	if [ -r "/proc/$proxy_master/task/$proxy_master/children" ]; then
		read -r proxy_children <"/proc/$proxy_master/task/$proxy_master/children"
	else
		proxy_children='/proc/[0-9]*'
	fi
	for proxy_id in "$proxy_master" $proxy_children; do
		{ read -r proxy_stat <"/proc/${proxy_id##*/}/stat"; } 2>/dev/null || continue
		set -- $proxy_stat # proc_pid_stat(5)
		[ "$2" = '(haproxy)' ] && [ "$3" != Z ] && [ "${22}" -ge "$proxy_start" ] || continue
		[ "$4" = "$proxy_master" ] || [ "$1,$proxy_record" = "$proxy_master," ] || continue
		proxy_start=${22} proxy_record=$proxy_records/$1.${22}
	done
	[ -n "$proxy_record" ]
}

# proxy_paths prints the configuration's path, and those that it names. Maps and lists count
# only if hrun installs them, since others are often updated through the runtime API.
proxy_paths() {
	awk -v own="${proxy_config%/*}/files/" '
	function found(path) { if (path ~ /^\// && !seen[path]++) print "path " path }
	function below(dir, path) { found(path ~ /^\// || dir == "" ? path : dir "/" path) }
	NR == 1 { found(FILENAME) }
	{ sub(/#.*/, ""); gsub(/["\047(),]/, " ") }
	$1 == "crt-base" || $1 == "ca-base" { base[$1] = $2; next }
	$1 == "errorfile" { found($3) }
	{
		for (i = 2; i <= NF; i++) {
			if ($(i - 1) == "crt") { below(base["crt-base"], $i); below(base["crt-base"], $i ".key") }
			else if ($(i - 1) ~ /^(ca|crl|ca-verify)-file$/) below(base["ca-base"], $i)
			else if (index($i, own) == 1) found($i)
			if ($(i - 1) != "crt-list") continue
			found($i)
			while ((getline entry <$i) > 0) if (split(entry, words) && words[1] !~ /^#/) below(base["crt-base"], words[1])
		}
	}' "$proxy_config"
}

# proxy_each COMMAND... runs a command on the files at the paths in $proxy_known.
proxy_each() {
	while read -r proxy_kind proxy_path; do
		[ "$proxy_kind" = path ] || continue
		for proxy_file in "$proxy_path" "${proxy_path%/}"/*; do
			case $proxy_file in *.ocsp) continue ;; esac # also updated through the runtime API
			[ ! -f "$proxy_file" ] || set -- "$@" "$proxy_file"
		done
	done <<KNOWN
$proxy_known
KNOWN
	"$@" </dev/null
}

# proxy_deduce prints a record. It reads the times last, so that it misses no change.
#
# A time in the future means that the clock was set back. And after a reload for one file, a
# rollback drops its hard links to the others, which changes only their status.
proxy_deduce() (
	proxy_known=$(proxy_paths) && sums=$(proxy_each sha256sum) && times=$(LC_ALL=C proxy_each stat -L -c '%.3Z %.3Y %n') || exit
	read -r uptime idle </proc/uptime && now=$(date +%s.%N) || exit
	printf '%s\n' "$proxy_known"
	printf '%s\n\n%s\n' "$times" "$sums" | LC_ALL=C awk -v now="$now" -v uptime="$uptime" -v ticks="$proxy_start" '
	BEGIN { start = now - uptime + ticks / 100 }
	!NF { sums = 1; next }
	!sums { changed[$3] = $1; written[$3] = $2; if ($1 <= start && $2 > start - 60) reloaded = 1; next }
	changed[$2] <= start || changed[$2] > now + 1 { print; next }
	reloaded && written[$2] <= start && changed[$2] < start + 60'
)

# proxy_compare prints the record, and after the line "now" the present digests.
proxy_compare() {
	[ -f "$proxy_config" ] && proxy_worker || return 0
	proxy_known=
	if [ -s "$proxy_record" ]; then
		while IFS= read -r proxy_line; do proxy_known="${proxy_known:+$proxy_known
}$proxy_line"; done <"$proxy_record"
	else
		proxy_known=$(proxy_deduce) || return
	fi
	printf '%s\nnow\n' "$proxy_known"
	proxy_each sha256sum
}

# proxy_save [next] writes the worker's record, unless it has one. With "next", it first gives a
# reload five seconds to start another.
proxy_save() {
	tries=0
	while [ "$1" = next ] && [ $((tries += 1)) -le 50 ] && { ! proxy_worker || [ -s "$proxy_record" ]; }; do sleep 0.1; done
	proxy_worker && [ ! -s "$proxy_record" ] || return 0
	umask 077
	mkdir -p "$proxy_records" && proxy_deduce >"$proxy_record.$$" && mv "$proxy_record.$$" "$proxy_record" || return
	for record in "$proxy_records"/*; do
		name=${record##*/}
		[ -e "/proc/${name%%.*}" ] || rm -f "$record"
	done
}
