{ found= gid= home=
while IFS=: read -r name _ uid group comment dir shell || [ -n "$name" ]; do
	if [ "$name" = deploy ]; then found=$name:$uid:$group:$comment:$dir:$shell gid=$group home=$dir; break; fi
done </etc/passwd || exit
if [ -n "$found" ]; then
	printf 'user %s\n' "$found"
else
	if command -v getent >/dev/null; then getent passwd deploy >/dev/null; else (exit 2); fi
	rc=$?
	case $rc in 0) echo foreign ;; 2) echo absent ;; *) exit $rc ;; esac
fi
} &&
{ primary= member= known=
while IFS=: read -r name _ id users || [ -n "$name" ]; do
	if [ "$id" = "$gid" ]; then primary=${primary:-$name}; fi
	case ,$users, in *,deploy,*) member="$member $name" ;; esac
	case ' deploy users adm sudo ' in *" $name "*) known="$known $name" ;; esac
done </etc/group || exit
case "$known " in *' users '*) ;; *)
	if other=$(getent group users 2>/dev/null); then
		known="$known "users other=${other#*:*:}
		if [ "${other%%:*}" = "$gid" ]; then primary=users; fi
	fi ;;
esac
printf 'primary %s\nmember%s\nknown%s\n' "$primary" "$member" "$known"
} &&
if command -v useradd >/dev/null; then echo tools; else echo 'no tools'; fi &&
{ hash= day=
while IFS=: read -r name field _ _ _ _ _ expires _ || [ -n "$name" ]; do
	if [ "$name" = deploy ]; then hash=$field day=$expires; break; fi
done </etc/shadow || exit
lock=unlocked
case $hash in '!'*) lock=locked hash=${hash#!} ;; esac
case $hash in ''|'*'|'!'|x) hash=none ;; *) hash=$(printf %s "$hash" | sha256sum) || exit; hash=${hash%% *} ;; esac
printf 'shadow %s %s %s\n' "$lock" "$hash" "${day:-never}"
} &&
{ p='/home/it'\''s $x'
if [ -d "$p" ]; then
	echo home directory
elif [ -n "$found" ] && [ ! -e "${p%/*}/" ]; then
	echo home below nothing
elif [ -e "$p" ] || [ -L "$p" ]; then
	echo home other
else
	while [ ! -e "$p" ]; do p=${p%/*} p=${p:-/}; done
	[ ! -d "$p" ] || [ -x "$p" ] || { printf 'cannot look into %s\n' "$p" >&2; exit 1; }
	q="$p"
until [ -L "$q" ] || [ -z "$q" ]; do case $q in */*) q=${q%/*} ;; *) q= ;; esac; done
if [ -n "$q" ] && [ -e "$p" ]; then
	way() {
		[ -n "$1" ] || return 0
		way "${1%/*}"
		[ -L "$1" ] || return 0
		case $(stat -c %u "$1") in 0|"${SUDO_UID:-0}"|"$(id -u)") ;; *) printf '%s\n' "$1 is a link that $(stat -c %U "$1") created, and is not followed: run as that user, or create the link as root" >&2; exit 2 ;; esac
		q=$(readlink "$1")
		case $q in /*) way "$q" ;; *) way "${1%/*}/$q" ;; esac
	}
	way "$p"
fi
	echo home absent
fi
} &&
{ while IFS=: read -r name _ id _ || [ -n "$name" ]; do
	if [ "$id" = 1234 ] && [ "$name" != deploy ]; then printf 'taken %s\n' "$name"; break; fi
done </etc/passwd || exit
} &&
{ former_uid=
if [ -e "${hrun_state:-/var/lib/hrun}"/user-1/deploy.uid ]; then former_uid=$(
uid= gid= home=
while IFS=: read -r name _ id group _ dir _ || [ -n "$name" ]; do
	if [ "$name" = deploy ]; then uid=$id gid=$group home=$dir; break; fi
done </etc/passwd || exit
former=
while read -r id dir; do
	if [ "$dir" = "$home" ] && [ "$id" != "$uid" ]; then former="$former $id"; fi
done <"${hrun_state:-/var/lib/hrun}"/user-1/deploy.uid || exit
[ -z "$former" ] || echo "former uid $uid$former"
) || exit; fi
[ -z "$former_uid" ] || echo "$former_uid"
} &&
{ former_group=
if [ -e "${hrun_state:-/var/lib/hrun}"/user-1/deploy.group ]; then former_group=$(
uid= gid= home=
while IFS=: read -r name _ id group _ dir _ || [ -n "$name" ]; do
	if [ "$name" = deploy ]; then uid=$id gid=$group home=$dir; break; fi
done </etc/passwd || exit
former=
while read -r id dir; do
	if [ "$dir" = "$home" ] && [ "$id" != "$gid" ]; then former="$former $id"; fi
done <"${hrun_state:-/var/lib/hrun}"/user-1/deploy.group || exit
[ -z "$former" ] || echo "former group $gid$former"
) || exit; fi
[ -z "$former_group" ] || echo "$former_group"
} &&
if [ -e "${hrun_state:-/var/lib/hrun}"/user-1/deploy.creation ]; then (
uid= gid= home=
while IFS=: read -r name _ id group _ dir _ || [ -n "$name" ]; do
	if [ "$name" = deploy ]; then uid=$id gid=$group home=$dir; break; fi
done </etc/passwd || exit
printf 'begun %s\n' "${hrun_state:-/var/lib/hrun}"/user-1/deploy.creation
if [ -d "$home" ] && [ "$(cat "${hrun_state:-/var/lib/hrun}"/user-1/deploy.creation)" = "$home" ]; then printf 'partial %s\n' "$home"; fi
) fi &&
if [ -n "$found" ] && { [ "$uid" != 1234 ] || [ -n "$former_uid" ] || [ "$home" != '/home/it'\''s $x' ]; }; then
r=$(stat -L -c %d:%i /) || exit
for s in $(grep -sl "^Uid:.*[[:space:]]$uid[[:space:]]" /proc/[0-9]*/status); do
	if [ "$(stat -L -c %d:%i "${s%status}root" 2>/dev/null)" = "$r" ]; then echo busy; break; fi
done
fi
