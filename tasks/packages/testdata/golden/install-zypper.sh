{ holder() {
	for file in /var/lib/rpm/.rpm.lock /usr/lib/sysimage/rpm/.rpm.lock; do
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
	for file in /run/zypp.pid; do
		[ -s "$file" ] && pid=$(cat "$file") && [ -d "/proc/$pid" ] || continue
		command=$(tr '\0\n' '  ' </proc/"$pid"/cmdline)
		echo "process $pid (${command% }), which holds $file"
		return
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
export ZYPP_LOCK_TIMEOUT=2 &&
{ newline='
'
offered() {
	found=$({ { zypper --quiet --non-interactive --no-refresh --xmlout search --match-exact --case-sensitive --details --type package -- haproxy
}; rc=$?; case $rc in 104|0|102|103|106) ;; *) (exit $rc) ;; esac
}) &&
	printf '%s\n' "$found" | awk 'BEGIN { RS = "<" }
function attribute(name,   value) { value = $0; sub(".* " name "=\"", "", value); sub(/".*/, "", value); return value }
/^solvable / {
	name = attribute("name"); version = "=" attribute("edition"); arch = attribute("arch")
	print name; print name version
	print name ":" arch; print name ":" arch version
	print name "." arch; print name "." arch version
}'
}
lacking() {
	there=$newline$(offered)$newline || exit
	for spec in haproxy; do
		case $there in *"$newline$spec$newline"*) ;; *) echo "$spec" ;; esac
	done
}
if { [ -n "$(cat /etc/zypp/repos.d/*.repo 2>/dev/null | awk '/^\[/ { id = substr($0, 2, index($0, "]") - 2); on[id] = 1 }
/^enabled *= *(0|[Nn]o|[Ff]alse|[Oo]ff)/ { delete on[id] }
END { delete on["main"]; for (id in on) print id }')" ] && {
	lists=$(find /var/cache/zypp/raw -name repomd.xml 2>/dev/null)
	[ -z "$lists" ] || [ -n "$(find $lists ! -mmin -1440)" ] ||
	[ -n "$(find /etc/zypp/repos.d -newer "$(ls -t $lists | head -n 1)")" ]
}; } ||
	! lacks=$(lacking) || [ -n "$lacks" ]
then
	if zypper --quiet --non-interactive refresh >&2; then
		find /var/cache/zypp/raw -name repomd.xml -exec touch {} +
	else
		unfetched="zypper refresh failed"
		echo "$unfetched; continuing with the existing package lists" >&2
	fi
	lacks=$(lacking) || exit
fi
[ -z "$lacks" ] || {
	for spec in $lacks; do
		name=${spec%%=*} others=
		[ "$spec" = "$name" ] || others=$(offered | awk -v "name=$name=" 'index($0, name) == 1' | sort -u | xargs)
		if [ -n "$others" ]; then others="there is $others"; else others=$(others() {
	{ { unshare -m -n sh -c 'mount -n -t tmpfs tmpfs /var/lib/zypp && mount -n -t tmpfs tmpfs /var/tmp && mkdir /var/tmp/upper /var/tmp/work &&
mount -n -t overlay -o lowerdir=/var/cache,upperdir=/var/tmp/upper,workdir=/var/tmp/work overlay /var/cache &&
export ZYPP_READONLY_HACK=1 ZYPP_LOGFILE=/dev/null && exec zypper --quiet --non-interactive --no-refresh --xmlout "$@"' sh search --match-exact --type package "--$1" -- "$name"
}; rc=$?; case $rc in 0|102|103|106) ;; *) (exit $rc) ;; esac
} |
	awk 'BEGIN { RS = "<" }
function attribute(name,   value) { value = $0; sub(".* " name "=\"", "", value); sub(/".*/, "", value); return value }
/^solvable / { print attribute("name") }' | sort -u | xargs
}
provide=$(others provides)
case " $provide " in
'  ')
	replace=$(others obsoletes)
	[ -z "$replace" ] || echo "use its replacement: $replace"
	[ -n "$(cat /etc/zypp/repos.d/*.repo 2>/dev/null | awk '/^\[/ { id = substr($0, 2, index($0, "]") - 2); on[id] = 1 }
/^enabled *= *(0|[Nn]o|[Ff]alse|[Oo]ff)/ { delete on[id] }
END { delete on["main"]; for (id in on) print id }')" ] || echo "zypper has no enabled repository" ;;
*" $name "*) ;;
*) echo "use a package that provides it: $provide" ;;
esac); fi
		echo "there is no package $spec${others:+: $others}${unfetched:+ ($unfetched)}"
	done >&2
	exit 1
}
} &&
{ before=$(mktemp) || exit
{ { zypper --quiet --non-interactive --no-refresh install --auto-agree-with-licenses --recommends --name -- haproxy >&2
}; rc=$?; case $rc in 0|102|103|106) ;; *) (exit $rc) ;; esac
}
status=$?
find /etc -name '*.rpmorig' -cnewer "$before" | while read -r old; do
	new=${old%.rpmorig}
	[ ! -f "$new" ] || { mv -f "$new" "$new.rpmnew" && mv "$old" "$new" && echo "kept $new; the packaged version is $new.rpmnew" >&2; }
done
rm -f "$before"
[ "$status" = 0 ] || exit "$status"
}
