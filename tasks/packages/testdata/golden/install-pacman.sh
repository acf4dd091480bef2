{ lock=/var/lib/pacman/db.lck
holder() {
	[ -e "$lock" ] || return 0
	for open in /proc/[0-9]*/fd/*; do
		[ "$open" -ef "$lock" ] || continue
		pid=${open#/proc/} pid=${pid%%/*}
		command=$(tr '\0\n' '  ' </proc/"$pid"/cmdline)
		echo "process $pid (${command% }), which holds $lock"
		return
	done
	echo "$lock, which no process has open: remove it if pacman is not running"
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
{ newline='
'
offered() {
	found=$(pacman --sync --list) &&
	printf '%s\n' "$found" | awk '{ print $2; print $2 "=" $3 }'
}
lacking() {
	there=$newline$(offered)$newline || exit
	for spec in haproxy; do
		case $there in *"$newline$spec$newline"*) ;; *) echo "$spec" ;; esac
	done
}
if { [ ! -d /var/lib/pacman/sync ] ||
	[ -z "$(find /var/lib/pacman/sync -maxdepth 0 -mmin -1440)" ] ||
	[ -n "$(find /etc/pacman.conf /etc/pacman.d -name gnupg -prune -o -type f -newer /var/lib/pacman/sync -print)" ]; } ||
	! lacks=$(lacking) || [ -n "$lacks" ]
then
	if ! pacman --sync --refresh --noconfirm >&2; then
		touch -c -t 197001010000 /var/lib/pacman/sync
		unfetched="pacman --sync --refresh failed"
		echo "$unfetched; continuing with the existing package lists" >&2
	fi
	lacks=$(lacking) || exit
fi
[ -z "$lacks" ] || {
	for spec in $lacks; do
		name=${spec%%=*} others=
		[ "$spec" = "$name" ] || others=$(offered | awk -v "name=$name=" 'index($0, name) == 1' | sort -u | xargs)
		if [ -n "$others" ]; then others="there is $others"; else others=$(pacman --sync --info | awk -v "name=$name" '
$1 == "Name" { package = $3; there = there || package == name }
/^(Provides|Replaces|Groups) / {
	for (i = 3; i <= NF; i++) {
		other = $i
		sub(/[<>=].*/, "", other)
		if (other == name) others[$1] = others[$1] " " package
	}
}
END {
	if (there) exit
	if ("Provides" in others) print "use a package that provides it:" others["Provides"]
	else if ("Replaces" in others) print "use its replacement:" others["Replaces"]
	else if ("Groups" in others) print "list the packages of that group:" others["Groups"]
}'); fi
		echo "there is no package $spec${others:+: $others}${unfetched:+ ($unfetched)}"
	done >&2
	exit 1
}
} &&
pacman --sync --needed --noconfirm -- haproxy >&2
