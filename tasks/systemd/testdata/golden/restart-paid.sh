boot=$(cat /proc/sys/kernel/random/boot_id) || exit 2
s=$(systemctl show -p Id,LoadState,ActiveState,InactiveExitTimestampMonotonic,ConsistsOf corosync) || exit 2
parts=
case $s in *[[:cntrl:]]ConsistsOf=*)
	rest=${s#*[[:cntrl:]]ConsistsOf=}
	parts=${rest%%[[:cntrl:]]*}
	s=${s%%[[:cntrl:]]ConsistsOf=*}${rest#"$parts"} ;;
esac
load= state= began=
for line in $s; do
	case $line in
	LoadState=*) load=${line#*=} ;;
	ActiveState=*) state=${line#*=} ;;
	InactiveExitTimestampMonotonic=*) began=${line#*=} ;;
	esac
done
case $state in
active|reloading) ;;
inactive|failed) [ "$load" != not-found ] || exit 1; exit 1 ;;
'') echo "systemctl printed no ActiveState" >&2; exit 2 ;;
*) exit 1 ;;
esac
for listed in $parts; do
	case $listed in \"*) eval "part=$listed" ;; *) part=$listed ;; esac
	facts=$(systemctl show -p LoadState,Type,ActiveState,SubState,Result,ActiveEnterTimestampMonotonic,ConditionTimestampMonotonic,ConditionResult,AssertResult -- "$part") || exit 2
	case $facts in *LoadState=loaded*) ;; *) continue ;; esac
	if {
		outage=${facts#*ActiveEnterTimestampMonotonic=}
		outage=${outage%%[[:cntrl:]]*}
		case $facts in *ActiveState=failed*) ;; *ActiveState=inactive*) outage="stopped $outage" ;; *Result=success*) false ;; *SubState=auto-restart*) ;; *) false ;; esac
	} && [ -f "$hrun_state/failed-part-1-$part" ] && read -r noted <"$hrun_state/failed-part-1-$part" && [ "$noted" = "$outage" ]; then exit 1; fi
done
[ "$boot" = "$owed_boot" ] || exit 0
[ "$owed_at" != - ] || exit 1
case $began in ''|*[!0-9]*) echo "systemctl printed no InactiveExitTimestampMonotonic" >&2; exit 2 ;; esac
[ "$began" -ge $(((owed_at + 2) * 10000)) ]
