{ holder() {
	for file in /lib/apk/db/lock; do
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
{ newline='
'
offered() {
	apk policy haproxy | awk '
/^[^ ].* policy:$/ { name = $1 }
/^  [^ ].*:$/ { sub(/:$/, "", $1); print name; print name "=" $1 }'
}
lacking() {
	there=$newline$(offered)$newline || exit
	for spec in haproxy; do
		case $there in *"$newline$spec$newline"*) ;; *) echo "$spec" ;; esac
	done
}
if { grep -qs '^[^#]*://' /etc/apk/repositories /etc/apk/repositories.d/*.list && [ -z "$(find -L /etc/apk /var/cache/apk -name 'APKINDEX.*' -mmin -1440)" ]; } ||
	! lacks=$(lacking) || [ -n "$lacks" ]
then
	apk update --wait 2 >&2 || {
		unfetched="apk update failed"
		echo "$unfetched; continuing with the existing package lists" >&2
	}
	lacks=$(lacking) || exit
fi
[ -z "$lacks" ] || {
	for spec in $lacks; do
		name=${spec%%=*} others=
		[ "$spec" = "$name" ] || others=$(offered | awk -v "name=$name=" 'index($0, name) == 1' | sort -u | xargs)
		if [ -n "$others" ]; then others="there is $others"; else others=$(apk search --quiet --exact "$name" | sort -u | xargs | awk -v "name=$name" '
NF && index(" " $0 " ", " " name " ") == 0 { print "use a package that provides it: " $0 }'); fi
		echo "there is no package $spec${others:+: $others}${unfetched:+ ($unfetched)}"
	done >&2
	exit 1
}
} &&
apk add --wait 2 --cache-max-age 1440 haproxy >&2
