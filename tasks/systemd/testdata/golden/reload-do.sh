{ if systemctl -q is-active nginx; then ran=yes; else ran=; fi
stale=$(systemctl show --value -p NeedDaemonReload nginx) || exit
if [ "$stale" = yes ]; then systemctl daemon-reload || exit; fi

} &&
{ if [ -z "$ran" ] && [ "$(systemctl show --value -p LoadState nginx)" = not-found ]; then
echo 'there is no unit nginx.service: install it, or correct the handler' >&2
exit 1
fi
} &&
{ if [ -n "$ran" ] && [ "$(systemctl show --value -p CanReload nginx)" != yes ]; then
[ -z "$ran" ] || ( said=$(systemd-analyze condition '--unit=nginx.service' 2>&1) && exit 0
unmet=$(printf '%s\n' "$said" | sed -n '/=.* failed\.$/p')
case $unmet in
''|*=*/run/*|*=*/dev/*|*=*/sys/*|*=*/proc/*) exit 0 ;;
*=*/*) case $(systemctl is-active -- $(systemctl show --value -p Requires,Wants nginx) 2>/dev/null) in *inactive*|*failed*) exit 0 ;; esac ;;
esac
printf 'systemd would not start it, because a condition in its unit file is not met: %s\n' "$unmet" >&2
exit 1
) || exit
systemctl reset-failed nginx >/dev/null 2>&1 || :
fi
} &&
{ began=$(date +%s)
{ systemctl try-reload-or-restart nginx
} || {
rc=$?
{ systemctl show -p ActiveState,SubState,Result,ExecMainStatus nginx
journalctl -u nginx -n 20 --no-pager -o cat --since "@$began"; } >&2
exit $rc
}
} &&
{ if [ -n "$ran" ]; then
shown=$(systemctl show -p ActiveState,ConditionResult,ConditionTimestampMonotonic nginx)
case $shown in *ActiveState=inactive*)
	journalctl --sync >/dev/null 2>&1
	why=$(journalctl -u nginx --no-pager -o cat --since "@$began" 2>/dev/null | grep -E 'was skipped|being skipped' | tail -n 1)
	case $shown in *ConditionTimestampMonotonic=0*) ;; *ConditionResult=no*) : "${why:=see systemctl status}" ;; esac
	[ -z "$why" ] || { printf '%s\n' "systemd did not start it, because a condition in its unit file is not met: $why" >&2; exit 1; } ;;
esac
fi
}
