s=$(systemctl show -p Id,Names,LoadState,ActiveState,SubState,UnitFileState,NeedDaemonReload,FragmentPath,DropInPaths,ConsistsOf,Wants,Requires,TriggeredBy haproxy) && [ -n "$s" ] || {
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
	[ -z "$owner" ] || s=$(systemctl show -p Id,Names,LoadState,ActiveState,SubState,UnitFileState,NeedDaemonReload,FragmentPath,DropInPaths,ConsistsOf,Wants,Requires,TriggeredBy "${owner##*/}") || exit ;;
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
	state=disabled
	for unit in $also; do
		case $(systemctl is-enabled "$unit" 2>/dev/null) in enabled) state=enabled ;; esac
	done
	[ -n "$also" ] || state=disabled
	echo "UnitFileState=$state" ;;
esac
case $s in *TriggeredBy=[![:space:]]*)
	for unit in $(printf '%s\n' "$s" | sed -n 's/^TriggeredBy=//p'); do
		if systemctl -q is-active "$unit"; then echo "Trigger=$unit"; fi
	done ;;
esac
