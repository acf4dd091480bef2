{ if systemctl -q is-active corosync; then ran=yes; else ran=; fi
stale=$(systemctl show --value -p NeedDaemonReload corosync) || exit
if [ "$stale" = yes ]; then systemctl daemon-reload || exit; fi

} &&
{ if [ -z "$ran" ] && [ "$(systemctl show --value -p LoadState corosync)" = not-found ]; then
echo 'there is no unit corosync.service: install it, or correct the handler' >&2
exit 1
fi
} &&
{ if true; then
[ -z "$ran" ] || ( said=$(systemd-analyze condition '--unit=corosync.service' 2>&1) && exit 0
unmet=$(printf '%s\n' "$said" | sed -n '/=.* failed\.$/p')
case $unmet in
''|*=*/run/*|*=*/dev/*|*=*/sys/*|*=*/proc/*) exit 0 ;;
*=*/*) case $(systemctl is-active -- $(systemctl show --value -p Requires,Wants corosync) 2>/dev/null) in *inactive*|*failed*) exit 0 ;; esac ;;
esac
printf 'systemd would not start it, because a condition in its unit file is not met: %s\n' "$unmet" >&2
exit 1
) || exit
systemctl reset-failed corosync >/dev/null 2>&1 || :
fi
} &&
{ s=$(systemctl show -p Id,ConsistsOf corosync) || exit
parts=
case $s in *[[:cntrl:]]ConsistsOf=*)
	rest=${s#*[[:cntrl:]]ConsistsOf=}
	parts=${rest%%[[:cntrl:]]*}
	s=${s%%[[:cntrl:]]ConsistsOf=*}${rest#"$parts"} ;;
esac
watched=
for listed in $parts; do
	case $listed in \"*) eval "part=$listed" ;; *) part=$listed ;; esac
	facts=$(systemctl show -p LoadState,Type,ActiveState,SubState,Result,ActiveEnterTimestampMonotonic,ConditionTimestampMonotonic,ConditionResult,AssertResult -- "$part") || exit 2
	case $facts in *LoadState=loaded*) ;; *) continue ;; esac
	case $facts in *ActiveState=active*|*ActiveState=reloading*) ;; *) {
		outage=${facts#*ActiveEnterTimestampMonotonic=}
		outage=${outage%%[[:cntrl:]]*}
		case $facts in *ActiveState=failed*) ;; *ActiveState=inactive*) outage="stopped $outage" ;; *Result=success*) false ;; *SubState=auto-restart*) ;; *) false ;; esac
	} && [ -f "$hrun_state/failed-part-1-$part" ] && read -r noted <"$hrun_state/failed-part-1-$part" && [ "$noted" = "$outage" ] || continue ;; esac
	attempt=${facts#*ConditionTimestampMonotonic=} && attempt=${attempt%%[!0-9]*}
	watched="$watched $attempt/$part"
done
} &&
{ began=$(date +%s)
{ systemctl restart corosync
} || {
rc=$?
{ systemctl show -p ActiveState,SubState,Result,ExecMainStatus corosync
journalctl -u corosync -n 20 --no-pager -o cat --since "@$began"; } >&2
exit $rc
}
} &&
{ if [ -n "$ran" ]; then
shown=$(systemctl show -p ActiveState,ConditionResult,ConditionTimestampMonotonic corosync)
case $shown in *ActiveState=inactive*)
	journalctl --sync >/dev/null 2>&1
	why=$(journalctl -u corosync --no-pager -o cat --since "@$began" 2>/dev/null | grep -E 'was skipped|being skipped' | tail -n 1)
	case $shown in *ConditionTimestampMonotonic=0*) ;; *ConditionResult=no*) : "${why:=see systemctl status}" ;; esac
	[ -z "$why" ] || { printf '%s\n' "systemd did not start it, because a condition in its unit file is not met: $why" >&2; exit 1; } ;;
esac
fi
} &&
{ n=0 unsure= down=
for entry in $watched; do
	part=${entry#*/}
	while [ $n -lt 600 ] && job=$(systemctl show --value -p Job -- "$part") && [ -n "$job" ]; do
		sleep 0.2; n=$((n+1))
	done
	case $(systemctl show --value -p Type -- "$part") in simple|exec|idle) unsure=yes ;; esac
done
[ -z "$unsure" ] || sleep 1
ended() {
	case $outage in stopped*) ;; *) return 1 ;; esac
	case $attempt in 0 | "${entry%%/*}") return 1 ;; esac
	case $facts in *ConditionResult=no* | *AssertResult=yes*) ;; *) return 1 ;; esac
}
for entry in $watched; do
	part=${entry#*/}
	facts=$(systemctl show -p LoadState,Type,ActiveState,SubState,Result,ActiveEnterTimestampMonotonic,ConditionTimestampMonotonic,ConditionResult,AssertResult -- "$part") || exit 2
	attempt=${facts#*ConditionTimestampMonotonic=} && attempt=${attempt%%[!0-9]*}
	if {
		outage=${facts#*ActiveEnterTimestampMonotonic=}
		outage=${outage%%[[:cntrl:]]*}
		case $facts in *ActiveState=failed*) ;; *ActiveState=inactive*) outage="stopped $outage" ;; *Result=success*) false ;; *SubState=auto-restart*) ;; *) false ;; esac
	} && ! ended; then
		down=yes
		case $outage in
		stopped*) problem="has stopped; start it, or accept that by removing ""$hrun_state/failed-part-1-$part" ;;
		*) problem='has failed; repair and start it, or accept that with systemctl reset-failed' ;;
		esac
		printf '%s, which is part of %s, %s\n' "$part" corosync.service "$problem" >&2
		journalctl --sync >/dev/null 2>&1
		journalctl -u "$part" -n 20 --no-pager -o cat --since "@$began" >&2
		mkdir -p "${hrun_state:?}" && echo "$outage" >"$hrun_state/failed-part-1-$part"
	elif [ -f "$hrun_state/failed-part-1-$part" ]; then rm "$hrun_state/failed-part-1-$part"
	fi
done
[ -z "$down" ]
} &&
{ others=$(systemctl show --value -p RequiredBy corosync) || exit
n=0
for other in $others; do
	while [ $n -lt 600 ] && job=$(systemctl show --value -p Job "$other") && [ -n "$job" ]; do
		sleep 0.2; n=$((n+1))
	done
done
}
