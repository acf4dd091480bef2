s=$(systemctl show -p Id,Names,LoadState,ActiveState,SubState,UnitFileState,NeedDaemonReload haproxy) && [ -n "$s" ] || {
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
	[ -z "$owner" ] || s=$(systemctl show -p Id,Names,LoadState,ActiveState,SubState,UnitFileState,NeedDaemonReload "${owner##*/}") || exit
	case $s in *LoadState=not-found*) ls $dirs 2>/dev/null | grep '\.service$' ;; esac ;;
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
