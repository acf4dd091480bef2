{ holder() {
	for file in /var/lib/dpkg/lock-frontend /var/lib/dpkg/lock /var/lib/apt/lists/lock /var/cache/apt/archives/lock; do
		[ -e "$file" ] || continue
		inode=$(stat -c %i "$file") && locks=$(cat /proc/locks /proc/locks) || return
		while read -r _ kind _ _ pid where _; do
			case $kind in POSIX|FLOCK) ;; *) continue ;; esac
			case $where in *:"$inode") ;; *) continue ;; esac
			for open in /proc/"$pid"/fd/*; do
				[ "$open" -ef "$file" ] || continue
				command=$(tr '\0\n' '  ' </proc/"$pid"/cmdline)
				echo "process $pid (${command% }), which holds $file"
				return
			done
		done <<LOCKS || return
$locks
LOCKS
	done
}
waited=0 told=
while held=$(holder) || exit; [ -n "$held" ]; do
	if [ "$waited" -ge 2 ]; then
		echo "gave up after 2 s of waiting for $held" >&2
		exit 100
	fi
	if [ "$held" != "$told" ]; then
		echo "waiting up to 2 s for $held" >&2
		told=$held
	fi
	sleep 1
	waited=$((waited + 1))
done
} &&
{ find_half_done() {
	half_done=$(dpkg-query -W -f '${binary:Package} ${db:Status-Status}\n') &&
	half_done=$(printf '%s\n' "$half_done" | awk 'NF && $2 !~ /^(installed|config-files|not-installed)$/')
}
left_by() {
	[ -n "$half_done" ] && [ -s "$1" ] || return 0
	printf '%s\n' "$half_done" | awk 'NR == FNR { before[$1]; next } !($1 in before)' "$1" -
}
mark() (
	[ -n "$hrun_state" ] && find_half_done && mkdir -p "$hrun_state"/dpkg-unfinished-1 && cd "$hrun_state"/dpkg-unfinished-1 || exit 0
	for subject; do [ -s "$subject" ] || printf '%s\n' "$half_done" >"$subject"; done
	sync ${hrun_sync--d} "$@" . .. || :
) 2>/dev/null
drop_finished() (
	[ -d "$hrun_state"/dpkg-unfinished-1 ] && find_half_done || exit 0
	set +f
	for marker in "$hrun_state"/dpkg-unfinished-1/*; do [ -n "$(left_by "$marker")" ] || rm -f "$marker"; done
	rmdir "$hrun_state"/dpkg-unfinished-1 || :
) 2>/dev/null
mark haproxy &&
{ states=$(dpkg-query -W -f '${db:Status-Status}\n') && journal=$(ls /var/lib/dpkg/updates) || exit
case $journal$states in
[0-9]*|*half-*|*unpacked*|*triggers-*)
	echo "dpkg was interrupted or left packages half done; running dpkg --configure -a" >&2
	env DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=l dpkg --force-confdef --force-confold --configure -a >&2 ||
		echo "dpkg --configure -a failed; apt-get may still succeed" >&2
	;;
esac
} &&
drop_finished
} &&
{ newline='
'
offered() {
	apt-cache policy -- haproxy | awk -v "native=$(dpkg --print-architecture)" '
function offer(version) {
	print name version
	if (name !~ /:/) print name ":" native version "\n" name ":all" version
}
/^[^ ]/ { name = substr($1, 1, length($1) - 1) }
/^  Candidate: [^(]/ { offer("") }
/^( \*\*\*|    ) [^ ]/ { sub(/^ \*\*\*/, ""); offer("=" $1) }'
}
lacking() {
	there=$newline$(offered)$newline || exit
	for spec in haproxy; do
		case $there in *"$newline$spec$newline"*) ;; *) echo "$spec" ;; esac
	done
}
if { [ ! -d /var/lib/apt/lists ] ||
	[ -z "$(find /var/lib/apt/lists -maxdepth 0 -mmin -1440)" ] ||
	[ -n "$(find /etc/apt -newer /var/lib/apt/lists '(' -name '*.list' -o -name '*.sources' -o -name sources.list.d ')')" ]; } ||
	! lacks=$(lacking) || [ -n "$lacks" ]
then
	if { apt-get -q -o APT::Update::Error-Mode=any update 2>&1 || printf '\nfailed\n'; } | awk '
/^$/ { next }
$0 == "failed" { failed = 1; next }
/^Err:|^W: Failed to fetch/ { failed = 1 }
{ print; fflush() }
END { exit failed }' >&2; then
		touch /var/lib/apt/lists
	else
		unfetched="apt-get update failed"
		echo "$unfetched; continuing with the existing package lists" >&2
	fi
	lacks=$(lacking) || exit
fi
[ -z "$lacks" ] || {
	for spec in $lacks; do
		name=${spec%%=*} others=
		[ "$spec" = "$name" ] || others=$(offered | awk -v "name=$name=" 'index($0, name) == 1' | sort -u | xargs)
		if [ -n "$others" ]; then others="there is $others"; else others=$(cache() { apt-cache -o 'Dir::Cache::pkgcache=' -o 'Dir::Cache::srcpkgcache=' -o 'Dir::Log::Planner=/dev/null' "$@"; }
provide=$(cache showpkg -- "$name" | awk '
/^Versions:/ { getline; if (NF) exit }
/^Reverse Provides:/ { provided = 1; next }
provided && !($1 in seen) { seen[$1]; printf " %s", $1 }')
if [ -n "$provide" ]; then
	echo "use a package that provides it:$provide"
elif [ -n "$(cache madison -- "$name")" ]; then
	for file in /etc/apt/preferences /etc/apt/preferences.d/*; do
		[ -f "$file" ] || continue
		policy=$(cache -o Dir::Etc::Preferences="$file" -o Dir::Etc::PreferencesParts=/dev/null policy -- "$name")
		case $policy in *'Candidate: (none)'*) echo "the pin in $file forbids it" ;; esac
	done
elif [ -z "$(apt-get indextargets)" ]; then
	echo "apt has no package sources"
fi); fi
		echo "there is no package $spec${others:+: $others}${unfetched:+ ($unfetched)}"
	done >&2
	exit 1
}
} &&
( set -- haproxy
mark "$@"
( env 'DEBIAN_FRONTEND=noninteractive' 'APT_LISTCHANGES_FRONTEND=none' 'NEEDRESTART_MODE=l' apt-get -q -y -o 'DPkg::Lock::Timeout=2' -o 'Dpkg::Options::=--force-confdef' -o 'Dpkg::Options::=--force-confold' -o 'Dpkg::Use-Pty=0' install --install-recommends -- haproxy >&2
)
status=$?
if [ "$status" = 0 ]; then (cd "$hrun_state"/dpkg-unfinished-1 && rm -f -- "$@"); else ( find_half_done && cd "$hrun_state"/dpkg-unfinished-1 || exit
sound= blamed=
for subject; do
	if printf '%s\n' "$half_done" | sed 's/[: ].*//' | grep -qxF -e "${subject%%:*}"; then blamed=1; else sound="$sound $subject"; fi
done
[ -z "$blamed" ] || rm -f -- $sound
); fi 2>/dev/null
drop_finished
exit "$status"
)
