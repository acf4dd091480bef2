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
	for file in /var/cache/dnf/*_lock.pid /var/lib/dnf/*_lock.pid; do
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
{ refresh=
newline='
'
offered() {
	found=$(dnf -y -q '--setopt=exit_on_lock=True' '--setopt=*.metadata_expire=86400' $refresh repoquery --qf '%{name} %{evr} %{arch}\n' haproxy) &&
	printf '%s\n' "$found" | awk -v 'specs= haproxy ' 'function offer(name,   i) {
	print name; print name "=" $2
	for (i in short) if (index(specs, " " name "=" short[i] " ")) print name "=" short[i]
}
NF == 3 { # a version may lack its epoch, its release, or both
	short[1] = short[2] = $2
	sub(/^[0-9]+:/, "", short[1]); sub(/-[^-]*$/, "", short[2])
	short[3] = short[1]; sub(/-[^-]*$/, "", short[3])
	offer($1); offer($1 "." $3); offer($1 ":" $3)
}'
}
lacking() {
	there=$newline$(offered)$newline || exit
	for spec in haproxy; do
		case $there in *"$newline$spec$newline"*) ;; *) echo "$spec" ;; esac
	done
}
if { {
	cached() { find /var/cache/dnf /var/cache/libdnf5 -name '*-primary.xml*' "$@" 2>/dev/null; }
	all=$(cached) new=$(cached -mmin -1440) old=
	ids=$(cat /etc/dnf/dnf.conf /etc/yum.repos.d/*.repo /etc/distro.repos.d/*.repo /usr/share/dnf5/repos.d/*.repo 2>/dev/null | awk '/^\[/ { id = substr($0, 2, index($0, "]") - 2); on[id] = 1 }
/^enabled *= *(0|[Nn]o|[Ff]alse|[Oo]ff)/ { delete on[id] }
END { delete on["main"]; for (id in on) print id }')
	[ -z "$ids" ] || { [ -n "$new" ] && [ -z "$(find /etc/yum.repos.d -name '*.repo' -newer "$(ls -t $new | head -n 1)")" ]; } || old=yes
	for id in $ids; do
		case $all in *"/$id"-????????????????/*) ;; *) continue ;; esac
		case $new in *"/$id"-????????????????/*) ;; *) old=yes ;; esac
	done
	[ -n "$old" ]
}; } ||
	! lacks=$(lacking) || [ -n "$lacks" ]
then
	refresh=--refresh
	lacks=$(lacking) || exit
fi
[ -z "$lacks" ] || {
	for spec in $lacks; do
		name=${spec%%=*} others=
		[ "$spec" = "$name" ] || others=$(offered | awk -v "name=$name=" 'index($0, name) == 1' | sort -u | xargs)
		if [ -n "$others" ]; then others="there is $others"; else others=$(others() {
	unshare -m sh -c 'mount -n -t tmpfs tmpfs /var/log && cd /var/log || exit
for dir in cache/dnf cache/libdnf5 lib/dnf; do
	[ ! -d "/var/$dir" ] || {
		mkdir -p "$dir/upper" "$dir/work" &&
		mount -n -t overlay -o "lowerdir=/var/$dir,upperdir=$dir/upper,workdir=$dir/work" overlay "/var/$dir"
	} || exit
done
ask() {
	said=$(dnf -C "$@" 2>errors) || case $said in *'\''Transaction Summary'\''*) ;; *) return 1 ;; esac
}
ask "$@" || { echo '\''lists old'\'' && ask '\''--setopt=*.skip_if_unavailable=True'\'' "$@"; } || { cat errors >&2; exit 1; }
printf '\''%s\n'\'' "$said"' sh -q repoquery --qf '%{name}\n' "--what$1" "$name" | sed '/^lists old$/d' | sort -u | xargs
}
provide=$(others provides)
case " $provide " in
*" $name "*|'  ')
	replace=$(others obsoletes)
	[ -z "$replace" ] || echo "use its replacement: $replace"
	[ -n "$(cat /etc/dnf/dnf.conf /etc/yum.repos.d/*.repo /etc/distro.repos.d/*.repo /usr/share/dnf5/repos.d/*.repo 2>/dev/null | awk '/^\[/ { id = substr($0, 2, index($0, "]") - 2); on[id] = 1 }
/^enabled *= *(0|[Nn]o|[Ff]alse|[Oo]ff)/ { delete on[id] }
END { delete on["main"]; for (id in on) print id }')" ] || echo "dnf has no enabled repository" ;;
*) echo "use a package that provides it: $provide" ;;
esac); fi
		echo "there is no package $spec${others:+: $others}${unfetched:+ ($unfetched)}"
	done >&2
	exit 1
}
} &&
{ before=$(mktemp) || exit
{ dnf -y -q '--setopt=exit_on_lock=True' '--setopt=*.metadata_expire=86400' install --best --setopt=install_weak_deps=True haproxy; printf '\nstatus %s\n' $?; } 2>&1 | awk '
BEGIN { status = 1 }
/^$/ { next }
/^status [0-9]+$/ { status = $2; next }
/^Problem repository:/ { repository = $3 }
repository == "" { print; fflush() }
END {
	if (repository != "") print "the repository " repository " has no key to verify its packages with: give it a gpgkey"
	exit status
}' >&2
status=$?
find /etc -name '*.rpmorig' -cnewer "$before" | while read -r old; do
	new=${old%.rpmorig}
	[ ! -f "$new" ] || { mv -f "$new" "$new.rpmnew" && mv "$old" "$new" && echo "kept $new; the packaged version is $new.rpmnew" >&2; }
done
rm -f "$before"
[ "$status" = 0 ] || exit "$status"
} &&
{ for name in haproxy; do
	rpm -q "$name" >/dev/null || {
		echo "dnf does not install $name, because another package has replaced it: name $(rpm -q --qf '%{NAME}\n' --whatobsoletes "$name" | xargs) instead" >&2
		exit 1
	}
done
}
