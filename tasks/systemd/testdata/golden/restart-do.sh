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
{ others=$(systemctl show --value -p RequiredBy corosync) || exit
n=0
for other in $others; do
	while [ $n -lt 600 ] && job=$(systemctl show --value -p Job "$other") && [ -n "$job" ]; do
		sleep 0.2; n=$((n+1))
	done
done
}
