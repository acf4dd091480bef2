said=$(
{ systemctl is-active --quiet keepalived
case $? in 0) ;; 3|4) echo 'keepalived does not run'; exit 1 ;; *) exit 2 ;; esac
for process in /proc/[0-9]*; do
	{ read -r id called how rest <"$process/stat"; } 2>/dev/null || continue
	case $called,$how in '(keepalived),T') echo 'keepalived has been stopped by a signal: it receives no advertisements and cannot release the VIP'; exit 1 ;; esac
done
invocation=$(systemctl show --property=InvocationID --value keepalived) || exit 2
log=$(journalctl --quiet --output=cat "_SYSTEMD_INVOCATION_ID=$invocation") || exit 2
printf '%s\n' "$log" | awk -v 'instance=(VI_1)' 'index($0, instance) == 1 && tolower($2 " " $4) == "entering state" { state = $3 }
$1 == "Reloading" { split("", fails) }
/^VRRP_Script[(]/ && $2 ~ /^(failed|timed_out|succeeded|considered)$/ {
	script = substr($1, 13, length($1) - 13)
	if (!seen[script]++) scripts[++count] = script
	fails[script] = $2 != "succeeded" && $3 != "successful"
}
END {
	for (i = 1; i <= count; i++) if (fails[scripts[i]]) failed = failed scripts[i] " "
	if (failed != "") failed = ": the script " failed "fails"
	if (state == "FAULT") print "keepalived is in the state FAULT and will not claim the VIP" failed
	else if (failed != "") print "keepalived considers this node unhealthy" failed
	else { print (state == "" ? "its journal does not show its state" : state); exit 0 }
	exit 1
}'
}
)
case $? in
0) printf 'well %s\n' "$said" ;;
1) printf 'wrong %s\n' "$said" ;;
*) printf '%s\n' "$said" >&2; exit 2 ;;
esac
