s=$(systemctl show -p Id,Names,LoadState,ActiveState,SubState,UnitFileState,NeedDaemonReload,FragmentPath,DropInPaths,ConsistsOf,Wants,Requires haproxy) && [ -n "$s" ] || {
	rc=$?
	[ ! -d /run/systemd/system ] || exit $rc
	if [ -d /run/openrc ]; then init=OpenRC; else read -r init </proc/1/comm; fi
	echo "no systemd: ${init:-unknown}"
	exit 0
}
case $s in *LoadState=not-found*)
	dirs=$(systemctl show --value -p UnitPath)
	set --
	for dir in $dirs; do set -- "$@" "$dir"/*.service; done
	owner=$(grep -slE '^Alias=(.*[[:space:]])?haproxy\.service([[:space:]]|$)' "$@")
	[ -z "$owner" ] || owner=$(printf '%s\n' "$owner" | grep -v '@\.' | head -n 1)
	[ -z "$owner" ] || s=$(systemctl show -p Id,Names,LoadState,ActiveState,SubState,UnitFileState,NeedDaemonReload,FragmentPath,DropInPaths,ConsistsOf,Wants,Requires "${owner##*/}") || exit
	case $s in *LoadState=not-found*) ls $dirs 2>/dev/null | grep '\.service$' ;; esac ;;
esac
all_parts=
case $s in *[[:cntrl:]]ConsistsOf=*)
	rest=${s#*[[:cntrl:]]ConsistsOf=}
	all_parts=${rest%%[[:cntrl:]]*}
	s=${s%%[[:cntrl:]]ConsistsOf=*}${rest#"$all_parts"} ;;
esac
wants=
case $s in *[[:cntrl:]]Wants=*)
	rest=${s#*[[:cntrl:]]Wants=}
	wants=${rest%%[[:cntrl:]]*}
	s=${s%%[[:cntrl:]]Wants=*}${rest#"$wants"} ;;
esac
requires=
case $s in *[[:cntrl:]]Requires=*)
	rest=${s#*[[:cntrl:]]Requires=}
	requires=${rest%%[[:cntrl:]]*}
	s=${s%%[[:cntrl:]]Requires=*}${rest#"$requires"} ;;
esac
parts=
for listed in $all_parts; do
	case " $wants $requires " in *" $listed "*) parts="$parts $listed" ;; esac
done
on_disk=
case $s in *UnitFileState=generated*|*UnitFileState=transient*) ;; *UnitFileState=[a-z]*)
	set -f; IFS='
'
	id= cached=
	for property in $s; do case $property in Id=*) id=${property#Id=} ;; UnitFileState=*) cached=${property#*=} ;; esac; done
	case $on_disk in ''|alias) on_disk=$(systemctl is-enabled -- "$id" 2>&1) ;; esac
	case $on_disk in
	enabled|enabled-runtime|disabled|masked|masked-runtime|static|indirect|linked|linked-runtime) ;;
	not-found|*'No such file'*) case $cached in enabled*|masked*) on_disk=disabled ;; *) on_disk=$cached ;; esac ;;
	*) on_disk=$cached ;;
	esac
	rest=$s s=
	for property in $rest; do
		case $property in UnitFileState=*) property=UnitFileState=$on_disk ;; esac
		s=${s:+$s$IFS}$property
	done
	set +f; unset IFS ;;
esac
printf '%s\n' "$s"
case $s in *UnitFileState=generated*|*UnitFileState=indirect*) id=$(printf '%s\n' "$s" | sed -n 's/^Id=//p') ;; esac
case $s in
*UnitFileState=generated*)
	state=$(systemctl is-enabled "$id" 2>/dev/null)
	case $state in enabled|disabled) echo "UnitFileState=$state" ;; esac ;;
*UnitFileState=indirect*)
	also=$(systemctl cat "$id" | sed -n '/%/d; s/^Also=//p')
	state=enabled
	for unit in $also; do
		case $(systemctl is-enabled "$unit" 2>/dev/null) in disabled) state=disabled ;; esac
	done
	[ -n "$also" ] || state=disabled
	echo "UnitFileState=$state" ;;
esac
case $s in *UnitFileState=enabled*FragmentPath=/*|*FragmentPath=/*UnitFileState=enabled*)
	id=${s#*Id=} files=${s#*FragmentPath=} more= wants= requires=
	case $s in *DropInPaths=/*) more=${s#*DropInPaths=} ;; esac
	id=${id%%[[:cntrl:]]*} own=${files%%[[:cntrl:]]*} etc=/etc/systemd/system
	for f in "$own" ${more%%[[:cntrl:]]*}; do
		case $f in "$own"|*/"$id".d/*) [ -r "$f" ] || continue ;; *) continue ;; esac
		install=
		while IFS=' 	=' read -r key value || [ -n "$key" ]; do
			case $install$key in
			'[Install]'*|:'[Install]'*) install=: ;;
			:\[*) install= ;;
			:WantedBy) wants=${value:+$wants $value} ;;
			:RequiredBy) requires=${value:+$requires $value} ;;
			esac
		done <"$f"
	done
	linked() {
		case $1 in *[!A-Za-z0-9:_.@-]*|*@.*) return ;; esac
		for f in "$etc" /usr/lib/systemd/system /lib/systemd/system; do [ ! -L "$f/$1/$id" ] || return; done
		echo "Unlinked=$1"
	}
	for unit in $wants; do linked "$unit.wants"; done
	for unit in $requires; do linked "$unit.requires"; done ;;
esac
for listed in $parts; do
	case $listed in \"*) eval "part=$listed" ;; *) part=$listed ;; esac
	facts=$(systemctl show -p LoadState,Type,ActiveState,SubState,Result,ActiveEnterTimestampMonotonic,ConditionTimestampMonotonic,ConditionResult,AssertResult -- "$part") || exit 2
	case $facts in *LoadState=loaded*) ;; *) continue ;; esac
	case $facts in *ActiveState=failed*) printf 'FailedPart=%s\n' "$part" ;; esac
done
if [ -f "$hrun_state"/ended-haproxy.service ] && read -r by <"$hrun_state"/ended-haproxy.service && read -r run </proc/sys/kernel/random/boot_id && run=$run.$$ && [ "$by" = "$run" ]; then rm "$hrun_state"/ended-haproxy.service && echo Ended=yes; fi
d=/var/lib/pacemaker
if [ -d "$d" ]; then
	for d in "$d" "$d/cib"; do
		[ ! -d "$d" ] || [ -x "$d" ] || { echo "cannot look into $d" >&2; exit 1; }
	done
	if [ -e "$d/cib.xml" ]; then
		set --
		case $s in *Names=*) names=${s#*Names=} ;; *) names= ;; esac
		for name in ${names%%[[:cntrl:]]*}; do
			set -- "$@" -e "type=\"$name\"" -e "type=\"${name%.service}\""
		done
		{ { grep -F -e 'type="haproxy"' -e 'type="haproxy.service"' "$@" "$d/cib.xml"
}; rc=$?; case $rc in 0|1) ;; *) (exit $rc) ;; esac
}
	fi
fi
